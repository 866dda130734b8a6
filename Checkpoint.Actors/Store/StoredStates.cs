using Checkpoint.Protocol;

namespace Checkpoint.Actors.Store;

/// <summary>The part of a checkpoint's state that a store keeps.</summary>
internal static class StoredStates
{
    /// <returns>The state after this update; null if the update is of a kind that changes nothing of the stored state.</returns>
    public static IncarnationState? WithStored(this IncarnationState state, LogBody update) => update switch
    {
        LogBody.Retention retention => state with { RetentionDuration = retention.Duration },
        LogBody.Raised raised => state with { Raised = state.Limits.Max(raised.Limits) },
        LogBody.Unlinked => state with { Unlinked = true },
        LogBody.Content or LogBody.Created or LogBody.Deleted or LogBody.Noted or LogBody.Compare => null,
        LogBody.ReplicaAdded or LogBody.RemoteActive or LogBody.Full or LogBody.HandOver => null,
    };

    /// <summary>No host process survives until a restore.</summary>
    public static IncarnationState WithoutHosts(this IncarnationState state) =>
        state with { NamedOrderer = new HostId("", 0), Active = null, Replicas = [] };
}
