using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>How slow hosts are found and treated. Times are nanoseconds, and checkpoint.reference.conf explains the settings.</summary>
public sealed record HealthOptions(long DelayMax, bool LeavesWhenSlow, long Probation)
{
    /// <summary>For a machine without a configuration: no link is too slow, and no host leaves or waits.</summary>
    public static readonly HealthOptions Off = new(long.MaxValue, LeavesWhenSlow: false, Probation: 0);

    /// <summary>Hosts report and judge their delays once in each period. The other times of these rules are multiples of it.</summary>
    public long Period { get; init; } = AisTime.NanosecondsPerSecond;

    /// <summary>A delay is the mean over this time.</summary>
    public long Window => 5 * Period;

    /// <summary>An older report or verdict does not count.</summary>
    public long AgeMax => 3 * Period;

    /// <summary>What the earlier runs of this host have recorded.</summary>
    public Departures Departures { get; init; } = Departures.None;

    /// <summary>The least time that this run spends on probation.</summary>
    public long Wait => Departures.Factor * Probation;
}
