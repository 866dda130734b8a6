using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointEvents;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// The history in a name's journal rows, beyond its current state. A database failover can lose rows, so a missing row does not prove a
/// deletion: a replica with content is deleted only if a row says so. Anything else that the replicas know and the journal lacks is written
/// again.
/// </summary>
internal sealed class RowHistory
{
    private readonly Dictionary<IncarnationId, DeletionReason> _deleted = [];
    private readonly HashSet<IncarnationId> _lost = [];
    private readonly HashSet<IncarnationId> _mentioned = [];
    private readonly HashSet<(IncarnationId Incarnation, long Duration)> _retentions = [];

    public bool AnyDeleted => _deleted.Count + _lost.Count > 0;

    /// <summary>The newest incarnation that a row created, even if it is deleted by now, and its creation time.</summary>
    public (IncarnationId Incarnation, long CreationTime)? LastCreated { get; private set; }

    public Handled Add(Event row) => row switch
    {
        Created created => AddCreated(created),
        Kept kept => AddKept(kept),
        RetentionSet set => AddRetentionSet(set),
        Deleted { Reason: DeletionReason.Lost } lost => AddLost(lost),
        Deleted deleted => AddDeleted(deleted),
        TermStarted or OpenedFirst or ClosedLast or ActiveNamed or Unlinked => Handled.Yes,
    };

    private Handled AddCreated(Created created)
    {
        Note(created.Incarnation, created.CreationTime, created.Attributes.RetentionDuration);
        return Handled.Yes;
    }

    private Handled AddKept(Kept kept)
    {
        foreach (var life in kept.Incarnations)
            Note(life.Incarnation, life.CreationTime, life.RetentionDuration);
        return Handled.Yes;
    }

    private Handled AddRetentionSet(RetentionSet set)
    {
        _retentions.Add((set.Incarnation, set.Duration));
        return Handled.Yes;
    }

    private Handled AddLost(Deleted lost)
    {
        _lost.Add(lost.Incarnation);
        return Handled.Yes;
    }

    private Handled AddDeleted(Deleted deleted)
    {
        _deleted[deleted.Incarnation] = deleted.Reason;
        return Handled.Yes;
    }

    /// <summary>Call this when the rows are deleted. Deletions that the replicas have not applied yet must stay in the journal.</summary>
    /// <returns>The rows of those deletions.</returns>
    public IReadOnlyList<Event> Forget(IEnumerable<IncarnationId> beingDeleted)
    {
        Event[] kept = [.. beingDeleted.Select(id => new Deleted(id, _deleted.GetValueOrDefault(id, DeletionReason.Unknown)))];
        _deleted.Clear();
        _lost.Clear();
        _mentioned.Clear();
        _retentions.Clear();
        return kept;
    }

    /// <summary>The rows that the journal has lost, as far as they can be derived from the replicas.</summary>
    /// <param name="beingDeleted">Incarnations whose deletion this run has requested.</param>
    public IReadOnlyList<Event> Missing(
        CheckpointState state, IReadOnlyList<ReplicaAgentProtocol.HeldIncarnation> held, IReadOnlySet<IncarnationId> beingDeleted)
    {
        var living = held
            .Where(one => state.Lives.ContainsKey(one.State.Incarnation) || (!beingDeleted.Contains(one.State.Incarnation) && ShouldAdopt(one)))
            .Select(one => one.State).OrderBy(replica => replica.CreationTime).ToList();
        var linked = living.LastOrDefault(replica => !replica.Unlinked && state.Lives.GetValueOrDefault(replica.Incarnation)?.Unlinked != true);
        return [.. living.SelectMany(replica => Missing(state.Lives.GetValueOrDefault(replica.Incarnation), replica, ReferenceEquals(replica, linked)))];
    }

    /// <summary>
    /// Whether to adopt a replica that the journal does not list. An empty one may come from an abandoned creation that reached the
    /// replicas late. The same holds for one that is recorded as lost, unless this host sees its content: then that row was written by
    /// other hosts that used the journal for a while and did not know these replicas.
    /// </summary>
    private bool ShouldAdopt(ReplicaAgentProtocol.HeldIncarnation one)
    {
        var id = one.State.Incarnation;
        return !_deleted.ContainsKey(id) && (_lost.Contains(id) ? one is { IsEmpty: false, IsCatchingUp: false } : (!one.IsEmpty || _mentioned.Contains(id)));
    }

    private IEnumerable<Event> Missing(CheckpointLife? life, IncarnationState replica, bool isLinked)
    {
        var id = replica.Incarnation;
        if (life is null)
            yield return new Created(id, replica.Attributes, replica.CreationTime);

        // The journal is written before the replicas. If an earlier row has the replica's duration, the replica is only lagging.
        if (replica.RetentionDuration != replica.Attributes.RetentionDuration && (life is null || !_retentions.Contains((id, replica.RetentionDuration))))
            yield return new RetentionSet(id, replica.RetentionDuration);
        if (life is null && replica.Active is { } active)
            yield return new ActiveNamed(id, active);
        if (!isLinked && life?.Unlinked != true)
            yield return new Unlinked(id);
    }

    private void Note(IncarnationId incarnation, long creationTime, long retention)
    {
        LastCreated = (incarnation, creationTime);
        _mentioned.Add(incarnation);
        _retentions.Add((incarnation, retention));
    }
}
