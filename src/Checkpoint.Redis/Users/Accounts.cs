using System.Net;
using System.Security.Cryptography;

namespace Checkpoint.Redis;

/// <summary>A user of the file, for as long as that line stays the same.</summary>
internal sealed class Account(RedisUser user, ScriptCache scripts)
{
    public RedisUser User => user;

    public ScriptCache Scripts => scripts;

    /// <summary>A fast hash of the password once it was verified. PHP logs in for each request.</summary>
    public byte[]? Verified { get; set; }

    public bool IsRevoked { get; set; }
}

/// <summary>The users of the file, and their logins. Thread-safe.</summary>
internal sealed class Accounts(string path, IRedisHost host, InterpreterPool interpreters, RedisCounters counters) : IDisposable
{
    /// <summary>For one user from one address within <see cref="FailureWindow"/>. Then even the right password is refused.</summary>
    private const int FailuresMax = 20;

    /// <summary>Further addresses count as one.</summary>
    private const int AddressesMax = 10_000;

    private static readonly TimeSpan FailureWindow = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Lock _reading = new();
    private readonly SemaphoreSlim _hashing = new(1);
    private readonly byte[] _key = RandomNumberGenerator.GetBytes(32);
    private readonly Dictionary<(IPAddress Address, Account? Account), int> _failures = [];
    private volatile Dictionary<string, Account> _accounts = [];
    private long _windowBeganAt;
    private string? _problem;

    public IEnumerable<RedisGrant> Grants => _accounts.Values.SelectMany(account => account.User.Grants);

    /// <summary>A file that cannot be used changes nothing.</summary>
    public void Reload()
    {
        lock (_reading)
        {
            try
            {
                var old = _accounts;
                _accounts = UsersFile.Read(path).ToDictionary(
                    user => user.Name,
                    user => old.GetValueOrDefault(user.Name) is { } known && known.User.Line == user.Line
                        ? known
                        : new(user, new(interpreters)));
                foreach (var account in old.Values.Except(_accounts.Values))
                    account.IsRevoked = true;
                _problem = null;
            }
            catch (Exception unusable) when (UsersFile.IsUnusable(unusable))
            {
                if (_problem != unusable.Message)
                    host.Warn($"checkpoint.redis.users-file cannot be used, so the users stay as they were: {unusable.Message}");
                _problem = unusable.Message;
            }

            counters.IsUsersFileBroken = _problem is not null;
        }
    }

    /// <exception cref="ReplyException">The login is refused.</exception>
    public async Task<Account> LoginAsync(string name, byte[] password, IPAddress address)
    {
        var digest = HMACSHA256.HashData(_key, password);
        if (Find(name, address) is { } known && CryptographicOperations.FixedTimeEquals(known.Verified, digest))
            return known;
        await _hashing.WaitAsync(); // One at a time, so that guessing takes one core at most.
        try
        {
            Reload();
            var account = Find(name, address);
            if (account is not null && (CryptographicOperations.FixedTimeEquals(account.Verified, digest) || Verify(account, password)))
            {
                account.Verified = digest;
                return account;
            }

            lock (_gate)
                _failures[SourceOf(address, account)] = _failures.GetValueOrDefault(SourceOf(address, account)) + 1;
            throw Refusal("WRONGPASS invalid username-password pair or user is disabled.");
        }
        finally
        {
            _hashing.Release();
        }
    }

    public void Dispose() => _hashing.Dispose();

    private bool Verify(Account account, byte[] password)
    {
        if (account.Verified is not null || !account.User.HasPassword(password))
            return false;
        if (!host.IsSecret(password))
            return true;
        host.Warn($"the Redis user {account.User.Name} is refused, because the password is the cluster's secret: set another one");
        return false;
    }

    private Account? Find(string name, IPAddress address)
    {
        var account = _accounts.GetValueOrDefault(name);
        lock (_gate)
        {
            if (_failures.Count == 0 || host.Clock.GetElapsedTime(_windowBeganAt) > FailureWindow)
            {
                _failures.Clear();
                _windowBeganAt = host.Clock.GetTimestamp();
            }

            return _failures.GetValueOrDefault(SourceOf(address, account)) < FailuresMax
                ? account
                : throw Refusal($"ERR too many failed logins from this address; try again in {FailureWindow.TotalSeconds} s");
        }
    }

    private (IPAddress, Account?) SourceOf(IPAddress address, Account? account) =>
        (_failures.Count < AddressesMax || _failures.ContainsKey((address, account)) ? address : IPAddress.Any, account);

    private ReplyException Refusal(string error)
    {
        counters.Add(RedisCount.FailedLogins);
        return new(error);
    }
}
