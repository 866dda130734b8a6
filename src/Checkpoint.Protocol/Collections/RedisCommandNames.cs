using System.Collections.Frozen;

namespace Checkpoint.Protocol.Collections;

/// <summary>What the hosts and <c>checkpoint migrate</c> know about commands. Names are in lower case, and a subcommand follows a bar.</summary>
internal static class RedisCommandNames
{
    /// <summary>The command line has no Redis server in it, so a test keeps this list equal to the server's tables.</summary>
    public static readonly FrozenSet<string> Supported = SetOf("""
        append auth bitcount bitfield bitfield_ro bitop bitpos blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin
        checkpoint.fence client|getname client|id client|info client|kill client|list client|setinfo client|setname cluster command
        command|count command|info config|get config|set copy dbsize decr decrby del discard echo eval eval_ro evalsha evalsha_ro exec
        exists expire expireat expiretime flushall flushdb get getbit getdel getex getrange getset hdel hello hexists hget hgetall
        hincrby hincrbyfloat hkeys hlen hmget hmset hrandfield hscan hset hsetnx hstrlen hvals incr incrby incrbyfloat info keys
        latency|latest lindex linsert llen lmove lmpop lpop lpos lpush lpushx lrange lrem lset ltrim memory|usage mget mset msetnx multi
        persist pexpire pexpireat pexpiretime pfadd pfcount pfmerge ping psetex psubscribe pttl publish pubsub|channels pubsub|numpat
        pubsub|numsub punsubscribe quit randomkey readonly readwrite rename renamenx reset role rpop rpoplpush rpush rpushx sadd scan
        scard script|exists script|flush script|load sdiff sdiffstore select sentinel|get-master-addr-by-name sentinel|master
        sentinel|masters sentinel|replicas sentinel|sentinels sentinel|slaves set setbit setex setnx setrange sinter sintercard
        sinterstore sismember slowlog|get slowlog|len slowlog|reset smembers smismember smove spop srandmember srem sscan strlen
        subscribe substr sunion sunionstore time touch ttl type unlink unsubscribe unwatch wait watch xack xadd xautoclaim xclaim xdel
        xgroup|create xgroup|createconsumer xgroup|delconsumer xgroup|destroy xgroup|setid xinfo|consumers xinfo|groups xinfo|stream
        xlen xpending xrange xread xreadgroup xrevrange xsetid xtrim zadd zcard zcount zdiff zdiffstore zincrby zinter zintercard
        zinterstore zlexcount zmpop zmscore zpopmax zpopmin zrandmember zrange zrangebylex zrangebyscore zrangestore zrank zrem
        zremrangebylex zremrangebyrank zremrangebyscore zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan zscore zunion
        zunionstore
        """);

    private static readonly FrozenSet<string> Probes = SetOf("""
        acl|whoami client|capa client|maint_notifications client|no-evict client|no-touch commandlog command|docs ft._list function|list
        hpttl latency|histogram memory|stats module|list object|encoding
        """);

    private static readonly FrozenSet<string> Administration = SetOf("""
        acl bgrewriteaof bgsave client|pause client|unpause config debug failover lastsave latency lolwut memory module monitor psync
        replconf replicaof save script|kill shutdown slaveof sync
        """);

    private static readonly FrozenSet<string> Tools = SetOf("""
        client|getredir client|trackinginfo client|unblock dump function|dump function|stats migrate object pfdebug pfselftest restore
        restore-asking script|debug
        """);

    /// <summary>Whether tools send this command to inspect or to copy keys. Few applications do.</summary>
    public static bool IsOfTools(string name) => Covers(Tools, name);

    /// <summary>Whether common clients and tools merely try this command, and do without it after an error.</summary>
    public static bool IsProbe(string name) => Covers(Probes, name) || name.EndsWith("|help", StringComparison.Ordinal);

    /// <summary>Whether operators, replicas and Sentinels send this command, and applications do not.</summary>
    public static bool IsAdministration(string name) => Covers(Administration, name);

    /// <summary>Before version 7, Redis counts all subcommands under the name of their command.</summary>
    public static bool IsSupported(string name) =>
        Covers(Supported, name) || Supported.Any(known => known.StartsWith($"{name}|", StringComparison.Ordinal));

    private static bool Covers(FrozenSet<string> names, string name) => names.Contains(name) || names.Contains(name.Split('|')[0]);

    private static FrozenSet<string> SetOf(string names) => names.Split(' ', '\n').ToFrozenSet();
}
