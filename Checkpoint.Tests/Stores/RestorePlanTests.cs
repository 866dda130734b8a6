using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Stores;

/// <summary>View 9 has the hosts a and b. View 5 was the last that served.</summary>
public sealed class RestorePlanTests
{
    private static readonly HostId A = new("a", 1), B = new("b", 2);
    private static readonly IncarnationState State = IncarnationState.Of(new(Guid.NewGuid()), "x", new(CreationFlags.WriteAllReplicas, 0, 0, 2, 2, 2), A, 0);

    [Theory(DisplayName = "The highest sequence wins, and equal copies all count")]
    [InlineData(7, 8, "b")]
    [InlineData(8, 8, "a b")]
    public void Highest(long ofA, long ofB, string full)
    {
        var item = Assert.Single(Plan(Offer("a", 5, ofA), Offer("b", 5, ofB)).Items);

        Assert.Equal((full, 9L << 40, 77), (string.Join(' ', item.Full.Select(one => one.Host.Address)), item.LogEnd, item.State.RestoredAt));
    }

    [Theory(DisplayName = "A keeper is waited for unless a store was complete in a later view than its last")]
    [InlineData(5, 1)]
    [InlineData(4, 0)]
    public void Waits(long lastView, int missing)
    {
        var start = Plan(Offer("a", 5, 7), Offer("b", 5, 7), new Keeper(Guid.NewGuid(), "c", new("c", 3), lastView, lastView));

        Assert.Equal((missing, 1 - missing), (start.Missing.Length, start.Items.Count));
    }

    [Theory(DisplayName = "A damaged store is given up only if another was complete in its last view")]
    [InlineData(5, 0)]
    [InlineData(4, 1)]
    public void Damaged(long completeIn, int missing)
    {
        var successor = new StoreOffer(new(Guid.NewGuid(), "b", 0, 0, IsSuccessor: true), []);

        Assert.Equal(missing, Plan(Offer("a", completeIn, 7), successor, new Keeper(Guid.NewGuid(), "b", new("b", 1), 5, 5)).Missing.Length);
    }

    [Theory(DisplayName = "D7: what only an old store has was deleted; what a store of the last view has may be new")]
    [InlineData(4, 0)]
    [InlineData(5, 1)]
    public void Old_store(long viewOfB, int restored) => Assert.Equal(restored, Plan(Offer("a", 5, null), Offer("b", viewOfB, 7)).Items.Count);

    [Fact(DisplayName = "D2: a copy of the last view counts, however long ago its store was complete")]
    public void New_copy_in_a_lagging_store() =>
        Assert.Single(Plan(Offer("a", 5, null), Offer("b", 2, null) with { Copies = [new(State, 7, Written: 5)] }).Items);

    [Fact(DisplayName = "D2: a copy that has not changed for long counts if its store is complete")]
    public void Old_copy_in_a_complete_store() =>
        Assert.Single(Plan(Offer("a", 5, null), Offer("b", 5, null) with { Copies = [new(State, 7, Written: 2)] }).Items);

    private static StoreOffer Offer(string node, long view, long? sequence) =>
        new(new(Guid.NewGuid(), node, view, view, IsSuccessor: false), sequence is { } last ? [new(State, last, view)] : []);

    private static HostMessage.Start Plan(StoreOffer a, StoreOffer b, params Keeper[] others) => RestorePlan.Add(
        new(9, [], []),
        new View(9, [A, B], [8, 9], [A], [], A) { Keepers = [new(a.Store.Id, "a", A, 9, 0), new(b.Store.Id, "b", B, 9, 0), .. others] },
        new Dictionary<HostId, HostMessage.Logs> { [A] = new(9, [], []) { Offer = a }, [B] = new(9, [], []) { Offer = b } },
        wall: 77);
}
