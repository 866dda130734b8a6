using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Checkpoint.Redis;

/// <summary>
/// The users and limits of the file. A file that is being copied looks like one whose last lines were removed. So whole lines count at
/// once, and what is missing or unfinished counts only when the file has stayed the same for a while. Thread-safe.
/// </summary>
internal sealed class Accounts(string path, IRedisHost host, InterpreterPool interpreters, RedisCounters counters)
{
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(5);

    private readonly Lock _reading = new();
    private volatile Dictionary<string, Account> _accounts = [];
    private volatile Dictionary<string, DatabaseLimit> _limits = [];
    private string? _text;

    /// <summary>Null while the file is as the host found it at its start.</summary>
    private long? _changedAt;

    private (string Text, bool IsSettled)? _applied;
    private string? _problem;

    public IReadOnlyCollection<Account> All => _accounts.Values;

    /// <summary>It is equal for two files with the same users, passwords and rights, and is never 0.</summary>
    public ulong Digest { get; private set; } = 1;

    public Account? Find(string name) => _accounts.GetValueOrDefault(name);

    public DatabaseLimit? LimitOf(RedisGrant grant) => _limits.GetValueOrDefault(grant.Name);

    /// <summary>A file that cannot be used changes nothing.</summary>
    public void Reload()
    {
        lock (_reading)
        {
            try
            {
                OnText(UsersFile.ReadText(path));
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

    private void OnText(string text)
    {
        if (_text is not null && _text != text)
            _changedAt = host.Clock.GetTimestamp();
        _text = text;
        var isSettled = _changedAt is not { } changedAt || host.Clock.GetElapsedTime(changedAt) >= SettleTime;
        var usable = isSettled ? text : text[..(text.LastIndexOf('\n') + 1)];
        if (_applied == (usable, isSettled))
            return;

        var file = UsersFile.Parse(path, usable);
        ApplyUsers(file.Users, isSettled);
        IEnumerable<DatabaseLimit> kept = isSettled ? [] : _limits.Values;
        _limits = file.Limits.UnionBy(kept, limit => limit.Name).ToDictionary(limit => limit.Name);
        _applied = (usable, isSettled);
        var lines = string.Join('\n', file.Users.Select(user => user.Line).Order(StringComparer.Ordinal));
        Digest = BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(lines))) | 1;
        if (isSettled)
            WarnOf(file);
    }

    private void ApplyUsers(IReadOnlyList<RedisUser> users, bool isSettled)
    {
        var old = _accounts;
        Dictionary<string, Account> accounts = isSettled ? [] : new(old);
        foreach (var user in users)
        {
            var known = old.GetValueOrDefault(user.Name);
            var account = known?.Grants.SequenceEqual(user.Grants) == true ? known : new(user, new(interpreters), known?.Activity ?? new(), new(1));
            account.SetPasswords(user.PasswordHashes);
            accounts[user.Name] = account;
        }

        _accounts = accounts;
        foreach (var account in old.Values.Except(accounts.Values))
            account.SetPasswords([]);
    }

    private void WarnOf(UsersFile file)
    {
        foreach (var warning in file.Warnings)
            host.Warn(warning);
    }
}
