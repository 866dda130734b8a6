using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>The host's times that remote sessions depend on, in nanoseconds.</summary>
/// <param name="Lease">With its margin.</param>
/// <param name="Grace">The value of <c>entity.reattach-grace</c>.</param>
public readonly record struct RemoteTimes(long Detection, long Lease, long Grace)
{
    /// <summary>The time between the heartbeats of a relay and its host.</summary>
    public long RelayHeartbeat => Math.Min(Detection / 4, 375 * AisTime.NanosecondsPerMillisecond);
}
