using Checkpoint.Client;
using Checkpoint.Protocol;
using static Checkpoint.Tests.Cluster.Samples;

namespace Checkpoint.Tests.Cluster;

[Collection(SharedClusterCollection.Name)]
[Trait("Category", "Long")]
public sealed class TrackingSpec(SharedCluster cluster)
{
    private static readonly SectionId Last = new("last");

    [Fact(DisplayName = "From the moment when ChangesAsync has answered, each change is told, whoever reads on and after whatever pause; disposing ends it")]
    public async Task Told_from_the_answer_on()
    {
        await using var writer = await cluster.A.OpenAsync(Name("subscribed"), Attributes());
        await using var tracker = await cluster.B.OpenAsync(writer.Name);
        for (var round = 0; round < 20; round++)
        {
            await using var changes = await tracker.ChangesAsync();
            await writer.SetAsync(Section(round), Bytes("a"));
            await writer.WriteAsync([new WriteElement(Section(round), 1, Bytes("b")), new WriteElement(Section(round), 2, Bytes("c"))]);
            await Assert.ThrowsAsync<InvalidOperationException>(() => tracker.ChangesAsync().AsTask());

            // One enumeration for each change: the next one goes on inside the same update.
            List<(SectionChangeKind?, long)> told = [];
            while (told.Count < 3)
            {
                await foreach (var change in changes)
                {
                    if (change.Section == Section(round))
                        told.Add((change.Kind, change.Offset));
                    break;
                }
            }

            Assert.Equal([(SectionChangeKind.Created, 0L), (SectionChangeKind.Written, 1L), (SectionChangeKind.Written, 2L)], told);
            var end = changes.GetAsyncEnumerator();
            var more = end.MoveNextAsync().AsTask();
            await changes.DisposeAsync();
            Assert.False(await more.WaitAsync(TestCluster.Patience));
        }
    }

    [Fact(DisplayName = "A tracker is told each change once, in the checkpoint's order, with what it touched and its position")]
    public async Task Each_change_once()
    {
        var name = Name("tracked");
        await using var one = await cluster.A.OpenAsync(name, Attributes());
        await using var two = await cluster.B.OpenAsync(name);
        await using var tracker = await cluster.C.OpenAsync(name);
        await one.CreateSectionAsync(Section(1));
        await one.CreateSectionAsync(Section(2));
        await using var subscription = await tracker.ChangesAsync();
        await using var changes = subscription.GetAsyncEnumerator();

        // What was done shortly before the subscription may be told too; it is over when this is told.
        await one.CreateSectionAsync("started");
        await UntilCreatedAsync(changes, "started");

        await Task.WhenAll(WriteAsync(one, Section(1)), WriteAsync(two, Section(2)));
        await one.WriteAsync([new WriteElement(Section(1), 7, Bytes("a")), new WriteElement(Section(2), 9, Bytes("bcd"))]);
        await two.DeleteSectionAsync(Section(1));
        await one.CreateSectionAsync(Last);

        var seen = await UntilCreatedAsync(changes, Last);
        Assert.DoesNotContain(seen, change => change.IsGap);
        Assert.Equal(seen.Select(change => change.Position).Order(), seen.Select(change => change.Position));
        foreach (var section in new[] { Section(1), Section(2) })
            Assert.Equal(Enumerable.Range(0, 100).Select(index => 100L + index), seen.Where(change => change.Section == section && change.Size == 2).Select(change => change.Offset));
        var vector = seen.Where(change => change.Size is 1 or 3).ToList();
        Assert.Equal([(Section(1), 7L, 1L), (Section(2), 9L, 3L)], vector.Select(change => (change.Section, change.Offset, change.Size)));
        Assert.Single(vector.Select(change => change.Position).Distinct());
        Assert.Single(seen, change => change.Kind == SectionChangeKind.Deleted && change.Section == Section(1));
        Assert.Equal(200 + 2 + 1 + 1, seen.Count);
    }

    [Fact(DisplayName = "A reader too slow for what is written is told one gap where changes are missing, and everything after it")]
    public async Task Slow_reader()
    {
        const int writes = 8_000;
        var name = Name("slow");
        await using var writer = await cluster.A.OpenAsync(name, Attributes());
        await using var tracker = await cluster.B.OpenAsync(name);
        await writer.CreateSectionAsync(Section(1));
        await using var subscription = await tracker.ChangesAsync();
        await using var changes = subscription.GetAsyncEnumerator();

        for (var written = 0; written < writes; written += 100)
            await Task.WhenAll(Enumerable.Range(written, 100).Select(index => writer.WriteAsync(Section(1), index % 1_000, Bytes("x")).AsTask()));

        await tracker.ReadAsync(Section(1)); // B has applied it all by now, and the tracker's Session was told before this answer.

        List<CheckpointChange> seen = [];
        while (seen.Count == 0 || !seen[^1].IsGap)
            seen.Add(await NextAsync(changes));
        await writer.CreateSectionAsync(Last);
        seen.AddRange(await UntilCreatedAsync(changes, Last));

        Assert.InRange(seen.Count, 2, writes);
        Assert.Single(seen, change => change.IsGap);
        var positions = seen.Select(change => change.Position).ToList();
        Assert.Equal(positions.Distinct().Order(), positions);
    }

    private static async Task WriteAsync(ICheckpoint handle, SectionId section)
    {
        for (var index = 0; index < 100; index++)
            await handle.WriteAsync(section, 100 + index, Bytes("ab"));
    }

    private static async Task<List<CheckpointChange>> UntilCreatedAsync(IAsyncEnumerator<CheckpointChange> changes, SectionId section)
    {
        List<CheckpointChange> seen = [];
        while (seen.Count == 0 || seen[^1] is not { Kind: SectionChangeKind.Created } last || last.Section != section)
            seen.Add(await NextAsync(changes));
        return seen;
    }

    private static async Task<CheckpointChange> NextAsync(IAsyncEnumerator<CheckpointChange> changes)
    {
        Assert.True(await changes.MoveNextAsync().AsTask().WaitAsync(TestCluster.Patience), "the changes ended");
        return changes.Current;
    }
}
