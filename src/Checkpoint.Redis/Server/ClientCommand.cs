using System.Collections.Frozen;

namespace Checkpoint.Redis;

/// <summary>A command that needs the connection. It runs when the commands before it are done.</summary>
/// <param name="Arity">As in <see cref="KeyCommand"/>.</param>
internal sealed record ClientCommand(string Name, int Arity, Func<Client, byte[][], Task<Reply>> Body)
{
    private static readonly KeyCommand Fence = new("checkpoint.fence", -2, Effect.Reads, GenericCommands.Fence);
    private static readonly Reply NoCluster = new Reply.Error("ERR This instance has cluster support disabled");

    public static readonly FrozenDictionary<string, ClientCommand> All = new ClientCommand[]
    {
        new("hello", -1, ConnectionCommands.HelloAsync),
        new("auth", -2, ConnectionCommands.AuthAsync),
        Of("ping", -1, ConnectionCommands.Ping),
        Of("echo", 2, (_, arguments) => new Reply.Bulk(arguments[1])),
        Of("quit", -1, (client, _) => ConnectionCommands.Quit(client)),
        Of("reset", 1, (client, _) => client.Reset()),
        Of("cluster", -2, (_, _) => NoCluster),
        Of("readonly", 1, (_, _) => NoCluster),
        Of("readwrite", 1, (_, _) => NoCluster),
        Of("wait", 3, ServerCommands.Wait),
        Of("select", 2, (client, arguments) => client.Selection.Select(client.Account!, arguments[1])),
        Of("client|id", 2, (client, _) => client.Id),
        Of("client|getname", 2, (client, _) => client.Name.Length > 0 ? client.Name : Reply.Nil),
        Of("client|setname", 3, (client, arguments) => ConnectionCommands.SetName(client, arguments[2])),
        Of("client|setinfo", 4, ConnectionCommands.SetInfo),
        Of("client|info", 2, (client, _) => ClientList.Info(client)),
        Of("client|list", -2, ClientList.List),
        Of("client|kill", -3, ClientList.Kill),
        Of("slowlog|get", -2, (client, arguments) => client.Account!.Activity.SlowLog.Get(arguments)),
        Of("slowlog|len", 2, (client, _) => client.Account!.Activity.SlowLog.Count),
        Of("slowlog|reset", 2, (client, _) => client.Account!.Activity.SlowLog.Reset()),

        // Redis answers the same while its latency monitor is off.
        Of("latency|latest", 2, (_, _) => new Reply.List([])),
        Of("info", -1, ServerCommands.Info),
        Of("role", 1, (_, _) => new Reply.List(["master", 0, new Reply.List([])])),
        Of("config|get", -3, ServerCommands.Configuration),
        new("config|set", -4, ServerCommands.ConfigureAsync),
        Of("command", -1, (_, arguments) => ServerCommands.Commands(arguments)),
        Of("command|info", -2, (_, arguments) => ServerCommands.Commands(arguments)),
        Of("command|count", 2, (_, arguments) => ServerCommands.Commands(arguments).Items.Count),
        Of("multi", 1, (client, _) => client.Multi.Begin()),
        Of("discard", 1, (client, _) => client.Multi.Discard()),
        Of("unwatch", 1, (client, _) => client.Multi.Reset()),
        new("watch", -2, (client, arguments) => client.Multi.WatchAsync(arguments)),
        new("exec", 1, (client, _) => client.Multi.ExecuteAsync()),
        new("dbsize", 1, (client, _) => WholeDatabaseCommands.CountAsync(client)),
        new("flushdb", -1, (client, arguments) => WholeDatabaseCommands.FlushAsync(client, arguments, isAll: false)),
        new("flushall", -1, (client, arguments) => WholeDatabaseCommands.FlushAsync(client, arguments, isAll: true)),
        new(Fence.Name, Fence.Arity, (client, arguments) => client.Runner.RunAsync(Fence, arguments)),
        new("subscribe", -2, (client, arguments) => SubscriberCommands.SubscribeAsync(client, arguments, isPattern: false)),
        new("psubscribe", -2, (client, arguments) => SubscriberCommands.SubscribeAsync(client, arguments, isPattern: true)),
        Of("unsubscribe", -1, (client, arguments) => SubscriberCommands.Unsubscribe(client, arguments, isPattern: false)),
        Of("punsubscribe", -1, (client, arguments) => SubscriberCommands.Unsubscribe(client, arguments, isPattern: true)),
        Of("pubsub|channels", -2, SubscriberCommands.Channels),
        Of("pubsub|numsub", -2, SubscriberCommands.CountSubscribers),
        Of("pubsub|numpat", 2, (client, _) => SubscriberCommands.CountPatterns(client)),
        Of("sentinel|masters", 2, (client, _) => client.Server.Sentinel.Masters()),
        Of("sentinel|master", 3, (client, arguments) => client.Server.Sentinel.Master(arguments[2])),
        Of("sentinel|get-master-addr-by-name", 3, (client, arguments) => client.Server.Sentinel.Address(arguments[2])),
        Of("sentinel|sentinels", 3, (client, arguments) => client.Server.Sentinel.Sentinels(arguments[2])),
        Of("sentinel|replicas", 3, (_, arguments) => Sentinel.Replicas(arguments[2])),
        Of("sentinel|slaves", 3, (_, arguments) => Sentinel.Replicas(arguments[2])),
    }.ToFrozenDictionary(command => command.Name);

    /// <summary>It may run on the event loop.</summary>
    public bool IsQuick { get; } = Name is "ping" or "echo" or "multi" or "exec" or "discard" or "watch" or "unwatch";

    /// <summary>In lower case; a subcommand follows a bar.</summary>
    public static string NameOf(byte[][] arguments)
    {
        var name = arguments[0].Keyword().Replace('|', ' ');
        return arguments.Length > 1 && HasSubcommands(name) ? $"{name}|{arguments[1].Keyword()}" : name;
    }

    public static ReplyException Unknown(byte[][] arguments)
    {
        if (arguments[0].Keyword() is var name && HasSubcommands(name))
            return arguments.Length == 1 ? ReplyException.Arity(name) : UnknownSubcommand(name, arguments[1]);
        var quoted = "";
        for (var index = 1; index < arguments.Length && quoted.Length < Argument.QuotedMax; index++)
            quoted += $"'{arguments[index].Quoted(Argument.QuotedMax - quoted.Length).Split('\0')[0]}' ";
        return Unknown($"ERR unknown command '{arguments[0].Quoted()}', with args beginning with: {quoted}");
    }

    private static ReplyException UnknownSubcommand(string command, byte[] subcommand) =>
        Unknown($"ERR unknown subcommand '{subcommand.Quoted()}'. Try {command.ToUpperInvariant()} HELP.");

    private static ReplyException Unknown(string error) => new(new Reply.Error(error, ErrorKind.UnknownCommand));

    private static bool HasSubcommands(string name) =>
        name is "acl" or "client" or "command" or "config" or "function" or "latency" or "memory" or "module" or "object" or "pubsub"
            or "script" or "sentinel" or "slowlog" or "xgroup" or "xinfo";

    private static ClientCommand Of(string name, int arity, Func<Client, byte[][], Reply> body) =>
        new(name, arity, (client, arguments) => Task.FromResult(body(client, arguments)));
}
