using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.KeyManagement.Internal;

namespace Checkpoint.Caching;

/// <summary>
/// Looks a key up in the repository when the key ring does not have it. ASP.NET Core caches its key ring for a day, and does so itself only
/// in the first two minutes of a server. But after a restart of all hosts a new server makes a key and uses it at once.
/// </summary>
/// <param name="isConnected">Without a host nothing is looked up: a request with an old cookie must not wait for one.</param>
internal sealed class SharedKeyRing(IKeyRingProvider cached, IKeyManager keys, Func<bool> isConnected) : IKeyRingProvider
{
    private Ring? _ring;

    public IKeyRing GetCurrentKeyRing()
    {
        var current = cached.GetCurrentKeyRing();
        return _ring is { } ring && ring.Cached == current ? ring : _ring = new Ring(current, keys, isConnected);
    }

    /// <summary>Looked-up keys are dropped with the cached ring, so a revocation takes effect as soon as for any other key.</summary>
    private sealed class Ring(IKeyRing cached, IKeyManager keys, Func<bool> isConnected) : IKeyRing
    {
        private volatile IReadOnlyCollection<IKey> _lookedUp = [];
        private readonly Lock _gate = new();
        private long _lookups;

        public IKeyRing Cached => cached;

        public IAuthenticatedEncryptor? DefaultAuthenticatedEncryptor => cached.DefaultAuthenticatedEncryptor;

        public Guid DefaultKeyId => cached.DefaultKeyId;

        public IAuthenticatedEncryptor? GetAuthenticatedEncryptorByKeyId(Guid keyId, out bool isRevoked)
        {
            if (cached.GetAuthenticatedEncryptorByKeyId(keyId, out isRevoked) is { } known)
                return known;
            var key = Find(_lookedUp) ?? Find(LookUp());
            isRevoked = key is { IsRevoked: true };
            return key?.CreateEncryptor();

            IKey? Find(IReadOnlyCollection<IKey> all) => all.FirstOrDefault(one => one.KeyId == keyId);
        }

        /// <summary>One lookup runs at a time. It serves all callers that were waiting when it began.</summary>
        private IReadOnlyCollection<IKey> LookUp()
        {
            var before = Interlocked.Read(ref _lookups);
            lock (_gate)
            {
                if (_lookups != before || !isConnected())
                    return _lookedUp;
                Interlocked.Increment(ref _lookups);
                return _lookedUp = keys.GetAllKeys();
            }
        }
    }
}
