namespace Checkpoint.Protocol;

/// <summary>What the live page shows of each host. The counts are those since the host started.</summary>
public sealed record HostSummary
{
    /// <summary>The host's monotonic clock in nanoseconds, from which a reader of two summaries computes rates.</summary>
    public long Time { get; init; }

    /// <summary>Null if the host is ready.</summary>
    public string? WhyNotReady { get; init; }

    /// <summary>The sessions of C and .NET programs.</summary>
    public int Programs { get; init; }

    /// <summary>The checkpoints whose primary it is.</summary>
    public int Primaries { get; init; }

    public long BytesUsed { get; init; }

    public long BytesMax { get; init; }

    /// <summary>The number of calls in each bucket of the histogram of their durations.</summary>
    public IReadOnlyList<long> Calls { get; init; } = [];

    public long FailedCalls { get; init; }

    /// <summary>The sums over all Redis users, including those that are not listed. Its name is empty.</summary>
    public UserSummary Redis { get; init; } = new("", 0, 0, 0, 0);

    /// <summary>The Redis users with the most connections.</summary>
    public IReadOnlyList<UserSummary> Users { get; init; } = [];

    /// <summary>The most recent ones. Their reasons can name a key or a checkpoint, so they need the secret.</summary>
    public IReadOnlyList<SessionProtocol.RedisRefusalRow> Refusals { get; init; } = [];

    public IReadOnlyList<AlarmSummary> Alarms { get; init; } = [];

    public IReadOnlyList<ViewChange> Views { get; init; } = [];

    public HostDetails Details { get; init; } = new(0, []);
}

/// <param name="ProcessBytes">The resident memory of the host's process.</param>
/// <param name="PrivateAlarms">
/// The whole texts of the alarms whose public text omits something. They need the secret. Their subject can be a checkpoint.
/// </param>
public sealed record HostDetails(long ProcessBytes, IReadOnlyList<AlarmSummary> PrivateAlarms);

/// <param name="Blocked">The connections that wait in a blocking command.</param>
public sealed record UserSummary(string Name, int Connections, int Blocked, long Commands, long Refused);

/// <param name="Kind">As in <see cref="Alarm"/>.</param>
/// <param name="Subject">The address of the host that is slow or on probation; null for other kinds.</param>
public sealed record AlarmSummary(string Kind, string? Subject, string Text);

/// <param name="At">When the host adopted the view, in nanoseconds since 1970 UTC.</param>
/// <param name="IsComplete">The host was in the view before and has seen the change end, so no other host knows more of its reason.</param>
/// <param name="Reason">Sentences that name hosts by their addresses.</param>
public sealed record ViewChange(long Number, long At, bool IsComplete, string Reason);
