using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace Checkpoint.Redis;

/// <summary>A user of the file, for as long as the user's rights stay the same. Thread-safe.</summary>
/// <param name="hashing">Lets one login of this user at a time wait for its password to be hashed.</param>
internal sealed class Account(RedisUser user, ScriptCache scripts, UserActivity activity, SemaphoreSlim hashing)
{
    private volatile Password[] _passwords = [];

    public string Name { get; } = user.Name;

    public IReadOnlyList<RedisGrant> Grants { get; } = user.Grants;

    public ScriptCache Scripts => scripts;

    public UserActivity Activity => activity;

    public SemaphoreSlim Hashing => hashing;

    public IReadOnlyList<Password> Passwords => _passwords;

    /// <summary>Revokes all other passwords, which ends the connections that have logged in with them.</summary>
    public void SetPasswords(IReadOnlyList<string> hashes)
    {
        var old = _passwords;
        _passwords = [.. hashes.Select(hash => Array.Find(old, known => known.Hash == hash) ?? new Password(this, hash))];
        foreach (var password in old.Except(_passwords))
            password.IsRevoked = true;
    }
}

/// <summary>
/// One password of a user. Its hash is slow on purpose, and PHP logs in for each request, so it remembers a fast digest of what was tried.
/// Thread-safe.
/// </summary>
internal sealed class Password(Account account, string hash)
{
    private const int WrongOnesMax = 64;

    private readonly ConcurrentDictionary<string, bool> _wrongOnes = new();
    private volatile byte[]? _digest;

    public Account Account => account;

    public string Hash => hash;

    public bool IsRevoked { get; set; }

    public bool IsKnownAs(byte[] digest) => CryptographicOperations.FixedTimeEquals(_digest, digest);

    /// <summary>Only the slow hash can tell whether this is the password.</summary>
    public bool MayBe(byte[] digest) => _digest is null && !_wrongOnes.ContainsKey(Convert.ToHexString(digest));

    public void Learn(byte[] digest, bool isRight)
    {
        if (_wrongOnes.Count >= WrongOnesMax)
            _wrongOnes.Clear();
        if (isRight)
            _digest = digest;
        else
            _wrongOnes[Convert.ToHexString(digest)] = true;
    }
}
