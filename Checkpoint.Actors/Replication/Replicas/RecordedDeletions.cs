using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// M3: the saved checkpoints that this host has seen unlinked or deleted. A mirror that was away exports any other one that is gone,
/// because it may be lost. So forgetting a deletion costs only an export.
/// </summary>
internal sealed class RecordedDeletions(Replicas replicas)
{
    /// <summary>Up to twice as many are kept, which take about 3 MiB.</summary>
    private const int CountMin = 50_000;

    private readonly RecentMap<IncarnationId, ValueTuple> _ids = new(CountMin);

    public bool Contains(IncarnationId id) => _ids.TryGet(id, out _) || (replicas.Peek(id) is { } replica && IsDeletion(replica));

    public void OnGone(Replica replica)
    {
        var hasMirror = replicas.Linked(MirrorReport.Checkpoint) is not null;
        if (hasMirror && replica.IsSaved && IsDeletion(replica))
            _ids.Set(replica.Id, default);
    }

    /// <summary>The content of a quarantined replica was lost before anybody deleted it.</summary>
    private static bool IsDeletion(Replica replica) => (replica.IsDeleted || replica.State.Unlinked) && !replica.IsSetAside;
}
