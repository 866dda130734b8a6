using System.Net;
using System.Security.Cryptography;

namespace Checkpoint.Redis;

/// <summary>
/// Checks passwords. Wrong ones are slowed down, but lock nobody out: behind a load balancer, all clients have one address. Thread-safe.
/// </summary>
internal sealed class Logins(Accounts accounts, IRedisHost host, RedisCounters counters) : IDisposable
{
    /// <summary>For one user from one address within <see cref="FailureWindow"/>. Each further refusal waits for <see cref="Delay"/>.</summary>
    private const int PromptFailuresMax = 20;

    /// <summary>Further addresses count as one.</summary>
    private const int AddressesMax = 10_000;

    private static readonly TimeSpan FailureWindow = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _hashing = new(1);
    private readonly byte[] _key = RandomNumberGenerator.GetBytes(32);
    private readonly Dictionary<(IPAddress Address, string? User), int> _failures = [];
    private long _windowBeganAt;

    /// <exception cref="ReplyException">The login is refused.</exception>
    public async Task<Password> CheckAsync(string name, byte[] password, IPAddress address)
    {
        var digest = HMACSHA256.HashData(_key, password);
        if (KnownPassword(accounts.Find(name), digest) is { } known)
            return known;

        // The user may have been added since the last look at the file.
        accounts.Reload();
        var account = accounts.Find(name);
        if (account?.Passwords.Any(one => one.MayBe(digest)) == true)
            await HashAsync(account, password, digest);
        if (KnownPassword(account, digest) is { } verified)
            return verified;

        // An unknown name is not logged, since it may be a password.
        counters.Add(RedisCount.FailedLogins);
        var isSlowed = CountFailure(address, account?.Name) > PromptFailuresMax;
        var delay = isSlowed ? Task.Delay(Delay, host.Clock) : Task.CompletedTask;
        host.Warn($"a Redis login of {(account is null ? "an unknown user" : $"the user {account.Name}")} from {address} has failed"
            + (isSlowed ? "; wrong logins from there are slowed down" : ""));
        await delay;
        throw new ReplyException("WRONGPASS invalid username-password pair or user is disabled.");
    }

    public void Dispose() => _hashing.Dispose();

    private static Password? KnownPassword(Account? account, byte[] digest) => account?.Passwords.FirstOrDefault(one => one.IsKnownAs(digest));

    /// <summary>One at a time, so that guessing takes one core at most. Users take turns.</summary>
    private async Task HashAsync(Account account, byte[] password, byte[] digest)
    {
        await account.Hashing.WaitAsync();
        await _hashing.WaitAsync();
        try
        {
            foreach (var candidate in account.Passwords.Where(one => one.MayBe(digest)))
                candidate.Learn(digest, IsRight(candidate, password));
        }
        finally
        {
            _hashing.Release();
            account.Hashing.Release();
        }
    }

    private bool IsRight(Password candidate, byte[] password)
    {
        if (!RedisUser.IsHashOf(candidate.Hash, password))
            return false;
        if (!host.IsSecret(password))
            return true;
        host.Warn($"the Redis user {candidate.Account.Name} is refused, because the password is the cluster's secret: set another one");
        return false;
    }

    /// <returns>The failures of this user from this address in the present window.</returns>
    private int CountFailure(IPAddress address, string? user)
    {
        lock (_failures)
        {
            if (_failures.Count == 0 || host.Clock.GetElapsedTime(_windowBeganAt) > FailureWindow)
            {
                _failures.Clear();
                _windowBeganAt = host.Clock.GetTimestamp();
            }

            var source = (_failures.Count < AddressesMax || _failures.ContainsKey((address, user)) ? address : IPAddress.Any, user);
            _failures[source] = _failures.GetValueOrDefault(source) + 1;
            return _failures[source];
        }
    }
}
