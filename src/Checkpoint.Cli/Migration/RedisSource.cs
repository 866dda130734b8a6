using System.Text;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Migration;

/// <summary>One database of a running Redis. It changes nothing there. Its members throw <see cref="RedisSourceException"/>.</summary>
internal sealed class RedisSource
{
    private const int KeysPerScan = 256;

    /// <summary>What a connection and its replies may take in Redis, with room to spare.</summary>
    private const long HeadroomBytes = 1 << 20;

    /// <summary>A master pings its replicas every 10 s by default. A replica reports a silent link as up for a minute.</summary>
    private const int MasterSilenceMaxSeconds = 12;

    private static readonly TimeSpan ReplicaPollInterval = TimeSpan.FromMilliseconds(100);

    private readonly RedisConnection _redis;
    private readonly int _database;
    private readonly KeyReader _reader;
    private readonly Dictionary<string, string>? _infoAtStart;

    /// <summary>Logs in, selects the database, and checks that its keys can be listed.</summary>
    /// <exception cref="CliFailure">The server has only a part of the keys, or none.</exception>
    public RedisSource(RedisConnection redis, RedisAddress address, TargetLimits limits, TimeProvider clock)
    {
        _redis = redis;
        _database = address.Database;
        if (address.Login.Length > 0)
            LogIn(address.Login);
        _infoAtStart = ReadInfo();
        var mode = AskHello("mode", "redis_mode");
        if (mode is "cluster" or "sentinel")
            throw new CliFailure(ExitCode.Usage, "URL names a Sentinel or a Redis Cluster", "name one Redis that has all keys");
        CheckReplica();
        if (_database != 0)
            Require($"database {_database} cannot be selected", "SELECT", _database);
        Require("its keys cannot be listed", "SCAN", 0, "COUNT", 1);
        if (IsNearlyFull(_infoAtStart))
            Notes.Add("Redis was within 1 MiB of its maxmemory, so even connecting to it may have evicted keys");
        _reader = new(redis, limits, clock);
    }

    /// <summary>What the user should know, though it makes no copy wrong.</summary>
    public List<string> Notes { get; } = [];

    /// <inheritdoc cref="KeyReader.ExpirationError"/>
    public long ExpirationError => _reader.ExpirationError;

    /// <summary>The server is a host of Checkpoint.</summary>
    public bool IsCheckpoint => _infoAtStart?.GetValueOrDefault("server_name") == "checkpoint";

    public bool LacksAppendOnlyFile => _infoAtStart?.GetValueOrDefault("aof_enabled") == "0";

    /// <summary>By which it evicts keys when its memory is full; null if it refuses writes instead, or does not tell.</summary>
    public string? EvictionPolicy => MayEvict(_infoAtStart) ? _infoAtStart!["maxmemory_policy"] : null;

    public bool IsReplica => AskHello("role", "role") is "replica" or "slave";

    /// <summary>The other databases that have keys, by their numbers. Null if Redis refuses INFO.</summary>
    public List<string>? OtherDatabases => _infoAtStart?
        .Where(line => line.Key.StartsWith("db", StringComparison.Ordinal) && line.Value.StartsWith("keys=", StringComparison.Ordinal))
        .Select(line => line.Key["db".Length..])
        .Where(number => number != $"{_database}")
        .ToList();

    /// <summary>Keys that are deleted or expire meanwhile are left out. A key can come twice, as in SCAN.</summary>
    public IEnumerable<SourceKey> ReadAll()
    {
        var cursor = "0";
        do
        {
            var page = _redis.Call("SCAN", cursor, "COUNT", KeysPerScan);
            cursor = page.Cursor;
            foreach (var key in _reader.Read(page.Items[1].Strings))
                yield return key;
        }
        while (cursor != "0");
    }

    /// <summary>Since this was opened, in all databases. Null if Redis does not tell.</summary>
    public long? CountEvictedKeys() => _infoAtStart is null ? null : NumberOf(ReadInfo(), "evicted_keys") - NumberOf(_infoAtStart, "evicted_keys");

    public bool HasKeys()
    {
        var cursor = "0";
        do
        {
            var page = _redis.Call("SCAN", cursor, "COUNT", KeysPerScan);
            cursor = page.Cursor;
            if (page.Items[1].Items.Count > 0)
                return true;
        }
        while (cursor != "0");
        return false;
    }

    /// <returns>Why this server may lack writes of its master; null for a master, and for a replica that seems to follow.</returns>
    public string? WhyStale() => IsReplica ? WhyStale(ReadInfo()) : null;

    /// <summary>As <see cref="WhyStale()"/>, but a replica must get data from its master first, as a link may have just been cut.</summary>
    public async Task<string?> AwaitMasterAsync(TimeProvider clock, CancellationToken cancel)
    {
        const string Offset = "slave_repl_offset";
        if (!IsReplica)
            return null;
        for (var began = clock.GetTimestamp(); ; await Task.Delay(ReplicaPollInterval, clock, cancel))
        {
            var info = ReadInfo();
            if (WhyStale(info) is { } reason)
                return reason;
            if (NumberOf(info, Offset) != NumberOf(_infoAtStart, Offset))
                return null;
            if (clock.GetElapsedTime(began).TotalSeconds > MasterSilenceMaxSeconds)
                return $"Redis is a replica that has got nothing from its master for {MasterSilenceMaxSeconds} s, so it may lack writes";
        }
    }

    public long CountKeys() => _redis.Call("DBSIZE").Number;

    /// <summary>The commands of applications that we lack, with their calls in all databases since Redis has started.</summary>
    /// <returns>Null if Redis does not tell.</returns>
    public List<(string Name, long Calls)>? FindMissingCommands()
    {
        var missing = FindUnsupportedCommands();
        var ofTools = missing?.FindAll(command => RedisCommandNames.IsOfTools(command.Name)) ?? [];
        if (ofTools.Count > 0)
        {
            var names = string.Join(", ", ofTools.Select(command => command.Name.Replace('|', ' ').ToUpperInvariant()));
            var printable = ByteText.Of(Encoding.UTF8.GetBytes(names));
            Notes.Add($"Redis has run commands that Checkpoint lacks, and that usually come from tools: {printable}");
        }

        return missing?.Except(ofTools).ToList();
    }

    /// <summary>Whether Redis would come so close to its maxmemory that it evicts keys, which may be those of other databases.</summary>
    public bool WouldEvict(long addedBytes) => MayEvict(_infoAtStart) && IsNearlyFull(ReadInfo("memory"), addedBytes);

    private List<(string Name, long Calls)>? FindUnsupportedCommands()
    {
        const string Prefix = "cmdstat_";

        // Redis 6 counts all subcommands of CLIENT together, but each tracking client has sent this one.
        var tracking = (Name: "client|tracking", Calls: NumberOf(_infoAtStart, "tracking_clients") ?? 0);
        return ReadInfo("commandstats")?
            .Where(line => line.Key.StartsWith(Prefix, StringComparison.Ordinal))
            .Select(line => (Name: line.Key[Prefix.Length..].ToLowerInvariant(), Calls: CallsOf(line.Value)))
            .Append(tracking)
            .Where(command => command.Calls > 0 && IsMissing(command.Name))
            .DistinctBy(command => command.Name)
            .OrderBy(command => command.Name, StringComparer.Ordinal)
            .ToList();
    }

    private static string? WhyStale(Dictionary<string, string>? info)
    {
        if (info is null)
            return "Redis is a replica that refuses INFO, so it is unknown whether it has all writes";
        if (info.GetValueOrDefault("master_link_status") == "down")
            return $"Redis is a replica that lost its master {NumberOf(info, "master_link_down_since_seconds")} s ago, "
                + "so it lacks all later writes";
        return NumberOf(info, "master_last_io_seconds_ago") is > MasterSilenceMaxSeconds and var seconds
            ? $"Redis is a replica that has got nothing from its master for {seconds} s, so it may lack writes"
            : null;
    }

    private static bool IsMissing(string command) =>
        !RedisCommandNames.IsSupported(command) && !RedisCommandNames.IsProbe(command) && !RedisCommandNames.IsAdministration(command);

    private static long CallsOf(string statistics) =>
        statistics.Split('=', ',') is ["calls", var text, ..] && long.TryParse(text, out var calls) ? calls : throw RedisReply.Malformed();

    private static long? NumberOf(Dictionary<string, string>? info, string name) =>
        long.TryParse(info?.GetValueOrDefault(name), out var number) ? number : null;

    /// <summary>Some services have a limit, but leave it out of INFO.</summary>
    private static bool MayEvict(Dictionary<string, string>? info) =>
        info?.GetValueOrDefault("maxmemory_policy") is not (null or "noeviction") && NumberOf(info, "maxmemory") != 0;

    /// <summary>Redis evicts before it answers the first INFO, so no count shows those keys.</summary>
    private static bool IsNearlyFull(Dictionary<string, string>? info, long addedBytes = 0) =>
        MayEvict(info) && NumberOf(info, "maxmemory") - NumberOf(info, "used_memory") < HeadroomBytes + addedBytes;

    /// <summary>A replica whose master has died may be the last copy, but no option permits one that has never had the data.</summary>
    private void CheckReplica()
    {
        if (_infoAtStart?.GetValueOrDefault("master_link_status") != "down")
            return;
        // For such a replica, older releases count the seconds from 1970.
        var seconds = NumberOf(_infoAtStart, "master_link_down_since_seconds");
        if (seconds < 0 || seconds > NumberOf(_infoAtStart, "uptime_in_seconds"))
            throw new RedisSourceException("it is a replica that has never reached its master", "name the master, or wait until the replica has synchronized");
    }

    private void Require(string failure, params object[] command)
    {
        var reply = _redis.Call(command);
        if (reply.Error is not null)
            throw new RedisSourceException($"{failure}: {reply.Error}", "check the URL, the login and its rights");
    }

    /// <summary>The variable with the password may be meant for another Redis, so a server that needs none is read all the same.</summary>
    private void LogIn(string[] login)
    {
        var refusal = _redis.Call(["AUTH", .. login]).Error;
        if (refusal is null)
            return;
        var scan = _redis.Call("SCAN", 0, "COUNT", 1);
        if (scan.Error is not null)
            throw new RedisSourceException($"the login has failed: {refusal}", "check the user and the password");
        Notes.Add($"Redis was read without a login, because it has refused this one: {refusal}");
    }

    /// <summary>Every user may run HELLO, and releases before Redis 6 have only INFO.</summary>
    private string? AskHello(string field, string inInfo)
    {
        var hello = _redis.Call("HELLO", 2);
        if (hello.Error is not null)
            return _infoAtStart?.GetValueOrDefault(inInfo);
        return hello.Items.Chunk(2).FirstOrDefault(pair => pair[0].Text == field)?[^1].Text;
    }

    /// <returns>Null if Redis refuses.</returns>
    private Dictionary<string, string>? ReadInfo(params string[] sections)
    {
        var info = _redis.Call(["INFO", .. sections]);
        if (info.Error is not null)
            return null;
        var lines = info.Text.Split("\r\n").Select(line => line.Split(':', 2)).Where(line => line.Length == 2);
        return lines.DistinctBy(line => line[0]).ToDictionary(line => line[0], line => line[1]);
    }
}
