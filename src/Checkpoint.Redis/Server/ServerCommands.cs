using System.Text;

namespace Checkpoint.Redis;

/// <summary>What libraries ask about the server. Nothing here tells of other users' checkpoints.</summary>
internal static class ServerCommands
{
    /// <summary>Libraries choose their commands by it.</summary>
    public const string Version = "7.2.0";

    public static Reply Info(Client client, byte[][] arguments)
    {
        var server = client.Server;
        string[][] sections =
        [
            [
                "Server", $"redis_version:{Version}", "redis_mode:standalone", "server_name:checkpoint", $"run_id:{server.RunId}",
                $"tcp_port:{server.Address.Port}",
            ],
            ["Clients", $"connected_clients:{server.Counters[RedisCount.Connections]}", $"maxclients:{server.Options.ConnectionsMax}"],
            ["Memory", "maxmemory_policy:noeviction"],
            ["Persistence", "loading:0"],
            ["Stats", $"total_commands_processed:{server.Counters[RedisCount.Commands]}"],
            ["Replication", "role:master", "connected_slaves:0"],
            ["Cluster", "cluster_enabled:0"],
        ];
        var wanted = arguments.Skip(1).Select(Argument.Keyword).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var chosen = sections.Where(section => wanted.Count == 0 || wanted.Overlaps([section[0], "default", "all", "everything"]));
        return new Reply.Verbatim(string.Join("\r\n", chosen.Select(section => $"# {string.Join("\r\n", section)}\r\n")));
    }

    public static Reply Configuration(Client client, byte[][] arguments)
    {
        (string Name, string Value)[] settings =
        [
            ("databases", $"{client.Account!.User.Grants.Count}"),
            ("maxclients", $"{client.Server.Options.ConnectionsMax}"),
            ("proto-max-bulk-len", $"{client.Server.Options.RequestMaxBytes}"),
            ("maxmemory-policy", "noeviction"),
            ("notify-keyspace-events", ""),
            ("timeout", "0"),
            ("save", ""),
            ("appendonly", "no"),
        ];
        var patterns = arguments.Skip(2).Select(pattern => Encoding.Latin1.GetBytes(pattern.Keyword())).ToList();
        var chosen = settings.Where(setting => patterns.Exists(pattern => Glob.Matches(pattern, Encoding.ASCII.GetBytes(setting.Name))));
        return new Reply.Map([.. chosen.SelectMany(setting => (Reply[])[setting.Name, setting.Value])]);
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
}
