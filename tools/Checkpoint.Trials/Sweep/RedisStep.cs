namespace Checkpoint.Trials.Sweep;

/// <summary>Redis commands that are sent together.</summary>
/// <param name="Commands">Separated by semicolons. {n} stands for the number of a key or element, and {v} for the value.</param>
/// <param name="Waits">The peer waits for its replicas afterwards, as our hosts always do.</param>
internal sealed record RedisStep(string Commands, bool Waits)
{
    public static readonly RedisStep Get = Reading("GET key:{n}");
    public static readonly RedisStep Set = Writing("SET key:{n} {v}");
    public static readonly RedisStep SetRange = Writing("SETRANGE key:{n} 0 {v}");
    public static readonly RedisStep Expire = Writing("EXPIRE key:{n} 86400");
    public static readonly RedisStep Exists = Reading("EXISTS key:{n}");
    public static readonly RedisStep Size = Reading("DBSIZE");
    public static readonly RedisStep Wait = Writing("PING");
    public static readonly RedisStep CreateAndDelete = Writing("SET new {v}; WAIT 2 0; DEL new");
    public static readonly RedisStep Transaction = Writing("MULTI; SET key:{n} {v}; SET key:{n} {v}; EXEC");
    public static readonly RedisStep Scan = Reading("SCAN 0 COUNT 1000") with { Units = null };

    /// <summary>How many calls one step stands for; null for a listing, whose items count.</summary>
    public int? Units { get; init; } = 1;

    public static RedisStep Reading(string commands) => new(commands, Waits: false);

    public static RedisStep Writing(string commands) => new(commands, Waits: true);

    /// <summary>Nobody waits for replicas within a pipeline, so the peer does not either.</summary>
    public static RedisStep Pipeline(string command, int depth) =>
        Reading(string.Join("; ", Enumerable.Repeat(command, depth))) with { Units = depth };
}
