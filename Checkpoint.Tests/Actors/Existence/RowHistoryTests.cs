using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointEvents;

namespace Checkpoint.Tests.Actors.Checkpoints;

public sealed class RowHistoryTests
{
    private static readonly IncarnationId Id = new(new Guid(1, 0, 0, new byte[8]));
    private static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 4096, 5, 10, 4096, 64);
    private static readonly IncarnationState Replica = IncarnationState.Of(Id, new("x"), Attributes, Some.A, 1);
    private static readonly Created Creation = new(Id, Attributes, 1);

    [Fact(DisplayName = "A retention that only the replicas know is written again")]
    public void Lost_retention() => Assert.Equal([new RetentionSet(Id, 9)], Missing(Replica with { RetentionDuration = 9 }, isEmpty: false, Creation));

    [Fact(DisplayName = "A retention that the journal has replaced does not come back from the replicas")]
    public void Replaced_retention() =>
        Assert.Empty(Missing(Replica with { RetentionDuration = 9 }, isEmpty: false, Creation, new RetentionSet(Id, 9), new RetentionSet(Id, 7)));

    [Fact(DisplayName = "A lost checkpoint is written again with its retention, its active replica and its unlink")]
    public void Lost_checkpoint() => Assert.Equal(
        [Creation, new RetentionSet(Id, 9), new ActiveNamed(Id, Some.B), new Unlinked(Id)],
        Missing(Replica with { RetentionDuration = 9, Active = Some.B, Unlinked = true }, isEmpty: false));

    [Fact(DisplayName = "An empty checkpoint that no row names is not taken over")]
    public void Late_creation() => Assert.Empty(Missing(Replica, isEmpty: true));

    [Fact(DisplayName = "Content that other hosts have recorded as lost is taken over, and an empty checkpoint is not")]
    public void Not_lost()
    {
        Assert.Equal([Creation], Missing(Replica, isEmpty: false, Creation, new Deleted(Id, DeletionReason.Lost)));
        Assert.Empty(Missing(Replica, isEmpty: true, Creation, new Deleted(Id, DeletionReason.Lost)));
    }

    [Fact(DisplayName = "A host that is still catching up does not bring back what is recorded as lost")]
    public void Lost_and_unseen()
    {
        var memory = new RowHistory();
        memory.Add(new Deleted(Id, DeletionReason.Lost));

        Assert.Empty(memory.Missing(CheckpointState.Absent, [new(Replica, IsEmpty: false, IsCatchingUp: true)], new HashSet<IncarnationId>()));
    }

    [Fact(DisplayName = "A deletion that the replicas have not confirmed outlasts the shortening of the rows")]
    public void Shortened()
    {
        var memory = new RowHistory();
        memory.Add(new Deleted(Id, DeletionReason.Unlinked));

        Assert.Equal([new Deleted(Id, DeletionReason.Unlinked)], memory.Forget([Id]));
    }

    private static IReadOnlyList<Event> Missing(IncarnationState replica, bool isEmpty, params Event[] rows)
    {
        var memory = new RowHistory();
        Array.ForEach(rows, row => memory.Add(row));
        var state = rows.Aggregate(CheckpointState.Absent, (before, row) => before.Apply(row));
        return memory.Missing(state, [new ReplicaAgentProtocol.HeldIncarnation(replica, isEmpty)], new HashSet<IncarnationId>());
    }
}
