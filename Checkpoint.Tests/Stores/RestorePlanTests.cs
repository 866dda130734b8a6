using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Stores;

/// <summary>View 9 has the hosts a and b. View 5 was the last that served.</summary>
public sealed class RestorePlanTests
{
    private static readonly HostId A = new("a", 1), B = new("b", 2);
    private static readonly IncarnationState State = IncarnationState.Of(new(Guid.NewGuid()), "x", new(CreationFlags.WriteAllReplicas, 0, 0, 2, 2, 2), A, 0);

    [Theory(DisplayName = "The highest sequence wins, and all stores that have it count")]
    [InlineData(7, 8, "b")]
    [InlineData(8, 8, "a b")]
    public void Highest(long ofA, long ofB, string full)
    {
        var item = Assert.Single(Plan(Inventory("a", 5, ofA), Inventory("b", 5, ofB)).Items);

        Assert.Equal((full, 9L << 40, 77), (string.Join(' ', item.Full.Select(one => one.Host.Address)), item.LogEnd, item.State.RestoredAt));
    }

    [Theory(DisplayName = "A required store is waited for unless a store was complete in a later view than its last")]
    [InlineData(5, 1)]
    [InlineData(4, 0)]
    public void Waits(long lastView, int missing)
    {
        var start = Plan(Inventory("a", 5, 7), Inventory("b", 5, 7), new RequiredStore(Guid.NewGuid(), "c", new("c", 3), lastView, lastView));

        Assert.Equal((missing, 1 - missing), (start.Missing.Length, start.Items.Count));
    }

    [Theory(DisplayName = "A damaged store is given up only if another was complete in its last view")]
    [InlineData(5, 0)]
    [InlineData(4, 1)]
    public void Damaged(long completeIn, int missing)
    {
        var replacement = new StoreInventory(new(Guid.NewGuid(), "b", 0, 0, ReplacesDamaged: true), []);

        Assert.Equal(missing, Plan(Inventory("a", completeIn, 7), replacement, new RequiredStore(Guid.NewGuid(), "b", new("b", 1), 5, 5)).Missing.Length);
    }

    [Theory(DisplayName = "D7: what only an old store has was deleted; what a store of the last view has may be new")]
    [InlineData(4, 0)]
    [InlineData(5, 1)]
    public void Old_store(long viewOfB, int restored) => Assert.Equal(restored, Plan(Inventory("a", 5, null), Inventory("b", viewOfB, 7)).Items.Count);

    [Fact(DisplayName = "D2: a checkpoint written in the last view counts, however long ago its store was complete")]
    public void New_checkpoint_in_a_lagging_store() =>
        Assert.Single(Plan(Inventory("a", 5, null), Inventory("b", 2, null) with { Checkpoints = [new(State, 7, WrittenInView: 5)] }).Items);

    [Fact(DisplayName = "D2: a checkpoint that has not changed for long counts if its store is complete")]
    public void Old_checkpoint_in_a_complete_store() =>
        Assert.Single(Plan(Inventory("a", 5, null), Inventory("b", 5, null) with { Checkpoints = [new(State, 7, WrittenInView: 2)] }).Items);

    private static StoreInventory Inventory(string node, long view, long? sequence) =>
        new(new(Guid.NewGuid(), node, view, view, ReplacesDamaged: false), sequence is { } last ? [new(State, last, view)] : []);

    private static HostMessage.Start Plan(StoreInventory a, StoreInventory b, params RequiredStore[] others) => RestorePlan.Add(
        new(9, [], []),
        new View(9, [A, B], [8, 9], [A], [], A) { RequiredStores = [new(a.Store.Id, "a", A, 9, 0), new(b.Store.Id, "b", B, 9, 0), .. others] },
        new Dictionary<HostId, HostMessage.Logs> { [A] = new(9, [], []) { Inventory = a }, [B] = new(9, [], []) { Inventory = b } },
        wall: 77);
}
