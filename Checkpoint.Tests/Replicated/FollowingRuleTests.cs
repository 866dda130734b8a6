using Checkpoint.Client.Following;
using static Checkpoint.Tests.Cluster.Samples;

namespace Checkpoint.Tests.Replicated;

public sealed class FollowingRuleTests
{
    [Fact(DisplayName = "A listing wants what is new, changed, set back or gone, and a round ends at the position of its beginning")]
    public void Listing()
    {
        var state = new FollowerState();
        foreach (var id in (string[])["same", "changed", "restored", "gone"])
            state.OnRead(id, 5);
        state.OnGap(now: 1);
        state.OnTold(9, now: 1);

        var round = state.BeginRound()!;
        foreach (var (id, sequence) in ((string, long)[])[("same", 5), ("changed", 8), ("restored", 3), ("new", 9)])
            state.OnListed(id, new(sequence, 0), hasData: false);
        state.EndListing();
        state.OnChanged("same", 10, size: 0, now: 2);
        state.OnTold(10, now: 2);
        Assert.Equal(1, state.BehindSince);
        state.EndRound();
        state.Verify();

        Assert.Equal(["changed", "gone", "new", "restored"], round.Wanted.Keys.Select(id => $"{id}").Order());
        Assert.Equal((9L, 2L), (state.Applied, state.BehindSince!.Value));
    }

    [Fact(DisplayName = "Data that a listing brings is taken once and not read again, even if an older page repeats its section")]
    public void Listing_with_data()
    {
        var state = new FollowerState();
        state.OnRead("same", 5);
        state.OnGap(now: 1);
        var round = state.BeginRound()!;

        Assert.False(state.OnListed("same", new(5, 0), hasData: true));
        Assert.True(state.OnListed("new", new(8, 0), hasData: true));
        Assert.False(state.OnListed("new", new(7, 0), hasData: true));
        state.EndListing();

        Assert.Empty(round.Wanted);
    }

    [Fact(DisplayName = "A reader that stalls costs a listing, and not memory for each change")]
    public void Stalled()
    {
        var state = new FollowerState();
        for (var number = 1; number <= 70_000; number++)
            state.OnChanged($"{number}", number, size: 0, now: 0);

        Assert.True(state.BeginRound() is { Lists: true, Wanted.Count: 0 });
    }

    [Fact(DisplayName = "One batch is in flight, later writes are gathered, and none follows a failed batch")]
    public void Batches()
    {
        var writes = new LeaderWrites();
        var first = writes.Add([new("a", Bytes("1"))]);
        Assert.Same(first, writes.Send());
        var second = writes.Add([new("a", Bytes("2"))]);
        Assert.Same(second, writes.Add([new("b", Bytes("1"))]));
        Assert.Null(writes.Send());

        writes.OnAcknowledged(4);
        writes.OnFollowed(4);
        Assert.Equal("2", Text(writes.Find("a")!.Value.Data!.Value));
        Assert.Same(second, writes.Send());
        var third = writes.Add([new("c", Bytes("1"))]);

        Assert.Equal([third], writes.OnFailed());
        Assert.Null(writes.Send());
        writes.Verify();
    }

    [Fact(DisplayName = "Gathered writes of one section leave the expiration that they would leave one after the other")]
    public void Expirations()
    {
        var writes = new LeaderWrites();
        var soon = SectionExpiration.At(DateTimeOffset.UnixEpoch);

        writes.Add([new("kept", Bytes("1"), soon), new("deleted", null)]);
        var batch = writes.Add([new("kept", Bytes("2")), new("deleted", Bytes("2"))]);

        Assert.Equal((soon, SectionExpiration.Never), (batch.Writes["kept"].Expiration, batch.Writes["deleted"].Expiration));
    }
}
