namespace Checkpoint.Redis;

internal enum UserCount
{
    Logins,
    RefusedConnections,
    Commands,
    Errors,
    Hits,
    Misses,

    /// <summary>This count and the next also fall.</summary>
    SubscribedBytes,
    BlockedBytes,
}

/// <summary>What one user has done on this host. Thread-safe.</summary>
internal sealed class UserActivity
{
    private readonly long[] _counts = new long[Enum.GetValues<UserCount>().Length];

    public SlowLog SlowLog { get; } = new();

    public Refusals Refusals { get; } = new();

    /// <summary>The most memory that the user's databases have taken at one of the server's checks.</summary>
    public long PeakBytes { get; set; }

    public long this[UserCount count] => Volatile.Read(ref _counts[(int)count]);

    public void Add(UserCount count, long amount = 1)
    {
        if (amount != 0)
            Interlocked.Add(ref _counts[(int)count], amount);
    }
}
