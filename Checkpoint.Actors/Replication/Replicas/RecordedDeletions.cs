using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// M3: the saved checkpoints that this host has seen unlinked or deleted. A mirror that was away exports any other one that is gone,
/// because it may be lost. So forgetting a deletion costs only an export.
/// </summary>
internal sealed class RecordedDeletions(Replicas replicas)
{
    /// <summary>They take about 6 MiB.</summary>
    private const int CountMax = 100_000;

    private readonly HashSet<IncarnationId> _ids = [];
    private readonly Queue<IncarnationId> _byAge = new();

    public bool Contains(IncarnationId id) => _ids.Contains(id) || (replicas.Peek(id) is { } replica && IsDeletion(replica));

    public void OnGone(Replica replica)
    {
        var hasMirror = replicas.Linked(MirrorReport.Checkpoint) is not null;
        if (!hasMirror || !replica.IsSaved || !IsDeletion(replica) || !_ids.Add(replica.Id))
            return;
        _byAge.Enqueue(replica.Id);
        if (_byAge.Count > CountMax)
            _ids.Remove(_byAge.Dequeue());
    }

    /// <summary>The content of a quarantined replica was lost before anybody deleted it.</summary>
    private static bool IsDeletion(Replica replica) => (replica.IsDeleted || replica.State.Unlinked) && !replica.IsSetAside;
}
