using System.Collections.Frozen;

namespace Checkpoint.Redis;

/// <summary>
/// The names that a log or a metric may show. What a client sends as a command can be anything, such as a pasted passphrase, so only
/// names from these lists are shown.
/// </summary>
internal static class KnownCommands
{
    public const string Other = "other";

    /// <summary>Commands of Redis that we lack. A command with subcommands stands for those that are not listed.</summary>
    private static readonly FrozenSet<string> Missing = """
        acl asking bgrewriteaof bgsave client client|caching client|getredir client|pause client|reply client|tracking
        client|trackinginfo client|unblock client|unpause command|getkeys command|getkeysandflags command|list config config|resetstat
        config|rewrite debug delex dump failover fcall fcall_ro function function|delete function|dump function|flush function|load
        function|restore function|stats geoadd geodist geohash geopos georadius georadius_ro georadiusbymember georadiusbymember_ro
        geosearch geosearchstore hexpire hexpireat hexpiretime hgetdel hgetex hpersist hpexpire hpexpireat hpexpiretime hsetex httl
        lastsave latency lcs lolwut memory memory|doctor memory|purge migrate module monitor move msetex object object|freq
        object|idletime object|refcount pfdebug pfselftest psync pubsub pubsub|shardchannels pubsub|shardnumsub replconf replicaof
        restore save script script|debug script|kill sentinel shutdown slaveof slowlog sort sort_ro spublish ssubscribe sunsubscribe
        swapdb sync waitaof xackdel xdelex xgroup xinfo
        """.Split(' ', '\n').ToFrozenSet();

    private static readonly FrozenSet<string> Modules = ["bf", "cf", "cms", "ft", "json", "tdigest", "topk", "ts"];

    /// <param name="command">In lower case; a subcommand follows a bar.</param>
    public static string ShownNameOf(string command)
    {
        if (IsKnown(command))
            return command;
        var first = command.Split('|')[0];
        if (IsKnown(first))
            return first;
        return command.Split('.') is [var module, _] && Modules.Contains(module) ? $"{module}.*" : Other;
    }

    private static bool IsKnown(string name) => RedisCommandNames.Supported.Contains(name) || Missing.Contains(name);
}
