namespace Checkpoint.Redis;

public enum RedisCount
{
    /// <summary>Open now. All other counts only rise.</summary>
    Connections,
    Commands,
    Errors,
    Conflicts,
    UnknownOutcomes,
    FailedLogins,

    /// <summary>Connections that were refused or closed at a limit.</summary>
    Dropped,
}

/// <summary>For metrics. Thread-safe.</summary>
public sealed class RedisCounters
{
    private readonly long[] _counts = new long[Enum.GetValues<RedisCount>().Length];

    /// <summary>The file cannot be used now, so the users are those that it had before.</summary>
    public bool IsUsersFileBroken { get; internal set; }

    public long this[RedisCount count] => Volatile.Read(ref _counts[(int)count]);

    internal void Add(RedisCount count, int amount = 1) => Interlocked.Add(ref _counts[(int)count], amount);
}
