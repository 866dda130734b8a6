using static Checkpoint.Trials.Sweep.RedisStep;

namespace Checkpoint.Trials.Sweep;

/// <summary>The Redis commands by family. The peer gets the same ones.</summary>
internal static class RedisCalls
{
    private const int Depth = 16;

    private static readonly (string Name, RedisStep Step)[] Steps =
    [
        ("GET", Get),
        ("SET", Set),
        ("INCR", Writing("INCR counter")),
        ("SETRANGE", SetRange),
        ("EXPIRE", Expire),
        ("SCAN, per key", Scan),
        ("HGET", Reading("HGET hash {n}")),
        ("HSET", Writing("HSET hash {n} {v}")),
        ("SISMEMBER", Reading("SISMEMBER set {n}")),
        ("SADD, SREM", Writing("SADD set new; SREM set new")),
        ("ZRANK", Reading("ZRANK sorted {n}")),
        ("ZADD", Writing("ZADD sorted {n} {n}")),
        ("LINDEX", Reading("LINDEX list 0")),
        ("RPUSH, LPOP", Writing("RPUSH list {v}; LPOP list")),
        ("XADD, XREADGROUP", Writing("XADD stream MAXLEN 100 * f {v}; XREADGROUP GROUP group reader NOACK STREAMS stream >")),
        ("PFADD, PFCOUNT", Writing("PFADD visitors {n}; PFCOUNT visitors")),
        ("MULTI, EXEC", Transaction),
        ("EVAL", Writing("EVAL return_redis.call('SET',KEYS[1],ARGV[1]) 1 key:{n} {v}")),
        ("PUBLISH", Writing("PUBLISH channel {v}")),
        ("GET in a pipeline", Pipeline(Get.Commands, Depth)),
        ("SET in a pipeline", Pipeline(Set.Commands, Depth)),
        ("INCR in a pipeline", Pipeline("INCR counter:{n}", Depth)),
    ];

    public static IEnumerable<SweepCall> Of(RedisCaller caller) => Steps.Select(row => caller.Prepare(row.Name, row.Step));
}
