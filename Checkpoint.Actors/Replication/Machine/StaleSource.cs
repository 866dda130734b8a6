using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>The incarnation that a stale read of a name may read on this host, or why there is none.</summary>
/// <param name="IsEmpty">It has no section.</param>
internal sealed record StaleSource(AisStatus Status, string? Reason, IncarnationId Incarnation = default, bool IsEmpty = false)
{
    /// <param name="named">This host's replicas with that name, oldest first.</param>
    /// <param name="knowsAll">This host has had every checkpoint, so one that it lacks does not exist.</param>
    public static StaleSource Of(CheckpointName name, IReadOnlyList<Replica> named, bool knowsAll) =>
        named.LastOrDefault(replica => !replica.State.Unlinked && !replica.IsJournal) switch
        {
            null when knowsAll => new(AisStatus.NotExist, $"this host knows no checkpoint {name}"),
            null => new(AisStatus.TryAgain, "this host does not have all checkpoints yet"),
            { IsSetAside: true } => new(AisStatus.Library, $"this host's replica of {name} is quarantined; ask another host"),
            { Table: { } table } replica => new(AisStatus.Ok, null, replica.Id, table.Count == 0 && !replica.IsPublishing),
            _ => new(AisStatus.TryAgain, $"{name} is still being copied to this host"),
        };
}
