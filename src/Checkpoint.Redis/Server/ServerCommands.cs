using System.Globalization;
using System.Text;

namespace Checkpoint.Redis;

/// <summary>What libraries and monitoring ask about the server. Its figures are those of the caller's user alone.</summary>
internal static class ServerCommands
{
    /// <summary>Libraries choose their commands by it.</summary>
    public const string Version = "7.2.0";

    public static Reply Info(Client client, byte[][] arguments)
    {
        var server = client.Server;
        var account = client.Account!;
        var activity = account.Activity;
        var uptime = server.Host.Clock.GetElapsedTime(server.StartedAt);
        var databases = server.DatabasesOf(account).ToList();
        var distinct = databases.DistinctBy(database => database.Name).ToList();
        var used = distinct.Sum(database => database.Usage.Bytes);
        var most = MaxMemoryOf(client);
        var peak = Math.Max(used, activity.PeakBytes);
        var total = server.Host.MemoryMaxBytes;
        string[][] sections =
        [
            [
                "Server", $"redis_version:{Version}", "redis_mode:standalone", "server_name:checkpoint", $"run_id:{server.RunId}",
                $"tcp_port:{server.Address.Port}", $"uptime_in_seconds:{(long)uptime.TotalSeconds}", $"uptime_in_days:{uptime.Days}",
            ],
            [
                "Clients", $"connected_clients:{server.UserConnections.Of(account.Name)}", $"maxclients:{server.Options.ConnectionsMax}",
                $"blocked_clients:{server.BlockedClients().GetValueOrDefault(account.Name)}",
            ],
            [
                "Memory", $"used_memory:{used}", $"used_memory_human:{Human(used)}", $"maxmemory:{most}", $"maxmemory_human:{Human(most)}",
                $"maxmemory_policy:{PolicyOf(client)}", $"used_memory_peak:{peak}", $"used_memory_peak_human:{Human(peak)}",
                $"total_system_memory:{total}", $"total_system_memory_human:{Human(total)}",
            ],
            ["Persistence", "loading:0", "rdb_bgsave_in_progress:0", "aof_enabled:0", "aof_rewrite_in_progress:0"],
            [
                "Stats", $"total_connections_received:{activity[UserCount.Logins]}", $"total_commands_processed:{activity[UserCount.Commands]}",
                $"rejected_connections:{activity[UserCount.RefusedConnections]}", $"evicted_keys:{distinct.Sum(database => database.Evicted)}",
                $"keyspace_hits:{activity[UserCount.Hits]}", $"keyspace_misses:{activity[UserCount.Misses]}",
                $"total_error_replies:{activity[UserCount.Errors]}",
            ],
            ["Replication", "role:master", "connected_slaves:0"],
            ["Cluster", "cluster_enabled:0"],
            [
                "Keyspace",
                .. from database in databases
                   where database.Usage.Sections > 0
                   select $"db{database.Number}:keys={database.Usage.Sections},expires={database.Usage.Expiring},avg_ttl=0",
            ],
        ];
        var wanted = arguments.Skip(1).Select(Argument.Keyword).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var chosen = sections.Where(section => wanted.Count == 0 || wanted.Overlaps([section[0], "default", "all", "everything"]));
        return new Reply.Verbatim(string.Join("\r\n", chosen.Select(section => $"# {string.Join("\r\n", section)}\r\n")));
    }

    /// <summary>A write is acknowledged only when every host with a full replica has it, so there is nothing to wait for.</summary>
    public static Reply Wait(Client client, byte[][] arguments)
    {
        arguments[1].Integer();
        Timeouts.OfMilliseconds(arguments[2]);
        return client.Server.Host.CopiesOf(client.Account!.Grants.Select(grant => grant.Checkpoint));
    }

    public static Reply Configuration(Client client, byte[][] arguments)
    {
        var events = client.Server.Subscribers.EventSettings.GetValueOrDefault(client.Account!.Name);
        (string Name, string Value)[] settings =
        [
            ("databases", $"{client.Account!.Grants.Count}"),
            ("maxclients", $"{client.Server.Options.ConnectionsMax}"),
            ("proto-max-bulk-len", $"{client.Server.Options.RequestMaxBytes}"),
            ("maxmemory", $"{MaxMemoryOf(client)}"),
            ("maxmemory-policy", PolicyOf(client)),
            ("slowlog-log-slower-than", $"{(long)SlowLog.Threshold.TotalMicroseconds}"),
            ("slowlog-max-len", $"{SlowLog.EntriesMax}"),
            ("notify-keyspace-events", events?.Flags ?? EventSetting.DefaultFlags),
            ("timeout", "0"),
            ("save", ""),
            ("appendonly", "no"),
        ];
        var patterns = arguments.Skip(2).Select(pattern => Encoding.Latin1.GetBytes(pattern.Keyword())).ToList();
        var chosen = settings.Where(setting => patterns.Exists(pattern => Glob.Matches(pattern, Encoding.ASCII.GetBytes(setting.Name))));
        return new Reply.Map([.. chosen.SelectMany(setting => (Reply[])[setting.Name, setting.Value])]);
    }

    /// <summary>Chooses the keyspace events of the caller's user. It ends when all hosts that can be reached know them.</summary>
    public static async Task<Reply> ConfigureAsync(Client client, byte[][] arguments)
    {
        if (arguments.Length != 4 || arguments[2].Keyword() != "notify-keyspace-events")
            throw ReplyException.Refusal("CONFIG SET knows only notify-keyspace-events: a host's settings are in its file");
        var flags = EventSetting.TryNormalize(arguments[3].Text()) ?? throw new ReplyException(KeyEvents.OnlyThese);
        var told = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        client.Server.Subscribers.SetEventFlags(client.Account!.Name, flags);
        client.Server.Subscribers.Tell(told);
        await told.Task;
        return Reply.Ok;
    }

    /// <summary>Without the positions of keys, which only clients of a Redis Cluster need.</summary>
    public static Reply.List Commands(byte[][] arguments)
    {
        var none = new Reply.List([]);
        var all = KeyCommand.All.Values.Select(command => (command.Name, command.Arity))
            .Concat(ClientCommand.All.Values.Select(command => (command.Name, command.Arity)))
            .Select(command => command.Name.Split('|') is [var group, _] ? (Name: group, Arity: group == "command" ? -1 : -2) : command)
            .DistinctBy(command => command.Name)
            .ToDictionary(one => one.Name, Reply (one) => new Reply.List([one.Name, one.Arity, none, 0, 0, 0, none, none, none, none]));
        return new(
            [.. arguments.Length > 2 ? arguments.Skip(2).Select(name => all.GetValueOrDefault(name.Keyword(), Reply.Nil)) : all.Values]);
    }

    /// <summary>The sum of the limits of the user's databases; 0 if one of them has none.</summary>
    private static long MaxMemoryOf(Client client)
    {
        var limits = client.Account!.Grants.DistinctBy(grant => grant.Name).Select(client.Server.Accounts.LimitOf).ToList();
        return limits.Contains(null) ? 0 : limits.Aggregate(0L, (sum, limit) => Saturating.Add(sum, limit!.MaxBytes));
    }

    /// <summary>Of the selected database. Later versions of Redis have this name for evicting what was least recently modified.</summary>
    private static string PolicyOf(Client client) =>
        client.Server.Accounts.LimitOf(client.Selection.Grant!) is { IsCache: true } ? "allkeys-lrm" : "noeviction";

    private static string Human(long bytes)
    {
        var power = bytes == 0 ? 0 : Math.Min(4, long.Log2(bytes) / 10);
        return power == 0
            ? $"{bytes}B"
            : string.Create(CultureInfo.InvariantCulture, $"{bytes / Math.Pow(1024, power):0.00}{"BKMGT"[(int)power]}");
    }
}
