using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cluster;
using static Checkpoint.Tests.Cluster.Samples;

namespace Checkpoint.Tests.Testing;

/// <summary>What an application may rely on, held up to whatever says that it is the service: its hosts, and the fake for unit tests.</summary>
public abstract class ServiceContract
{
    /// <summary>What stands there, with the usual checkpoint open for both applications; a script that begins with <c>open</c> opens its own.</summary>
    private const string Usual = "a open;b open-existing;";

    public static TheoryData<string, string> Scripts => ServiceScripts.All;

    /// <summary>Two applications, if there can be at two hosts.</summary>
    protected abstract Task<(ICheckpointClient A, ICheckpointClient B)> ConnectAsync();

    /// <summary>Time passes; where it does so by itself there is nothing to do.</summary>
    protected abstract void Pass(TimeSpan time);

    [Theory(DisplayName = "Each call of a script ends as it has to")]
    [MemberData(nameof(Scripts))]
    public async Task Script(string what, string script)
    {
        var (a, b) = await ConnectAsync();
        await using var calls = new ServiceCalls(a, b, Name("contract"));
        var (expected, actual) = await calls.RunAsync(script.Contains("open", StringComparison.Ordinal) ? script : Usual + script);
        Assert.Equal($"{what}\n{expected}", $"{what}\n{actual}");
    }

    [Fact(DisplayName = "A transaction sets, deletes and expires sections in one update, and only while all its conditions hold")]
    public async Task Transaction()
    {
        var (a, b) = await ConnectAsync();
        await using var handle = await a.OpenOrCreateAsync(Name("transaction"));
        await using var other = await b.OpenAsync(handle.Name);
        await handle.CommitAsync(new CheckpointTransaction().Set("from", new byte[] { 1 }).Set("kept", default));
        var (read, later) = (await other.ReadSectionAsync("from"), NowOf().AddHours(1));
        var move = new CheckpointTransaction().IfUnchanged("from", read.Position).IfAbsent("to")
            .Delete("from").Delete("absent").Set("to", read.Data).SetExpiration("kept", later);

        Assert.Equal((true, false), (await other.TryCommitAsync(move), await handle.TryCommitAsync(move)));

        var (to, kept) = (await handle.ReadSectionAsync("to"), await handle.ReadSectionAsync("kept"));
        Assert.Equal((1, to.Position, later, null), (to.Data.Span[0], kept.Position, kept.Expiration, await handle.TryReadSectionAsync("from")));
        Assert.Equal((AisStatus.FailedOperation, 1), await RefusalAsync(one => one.IfAbsent("from").IfAbsent("to")));
        Assert.Equal((AisStatus.FailedOperation, 0), await RefusalAsync(one => one.IfUnchanged("from", new(default, 1))));
        Assert.Equal((AisStatus.NotExist, 1), await RefusalAsync(one => one.SetExpiration("from", null)));
        Assert.Equal((AisStatus.InvalidParam, 1), await RefusalAsync(one => one.Set("to", default)));
        Assert.Equal((AisStatus.InvalidParam, 1), await RefusalAsync(one => one.Set("large", new byte[2 << 20])));
        Assert.True(await handle.TryCommitAsync(new CheckpointTransaction().IfUnchanged("to", to.Position)));

        async Task<(AisStatus, int)> RefusalAsync(Func<CheckpointTransaction, CheckpointTransaction> add)
        {
            var refusal = await Assert.ThrowsAsync<CheckpointException>(async () => await other.CommitAsync(add(new CheckpointTransaction().Delete("to"))));
            return (refusal.Status, refusal.ErroneousIndex);
        }
    }

    [Fact(DisplayName = "A section ends at its time, and who follows the checkpoint is told")]
    public async Task Expiration()
    {
        var (a, b) = await ConnectAsync();
        await using var handle = await a.OpenOrCreateAsync(Name("expires"));
        await using var other = await b.OpenAsync(handle.Name);
        await using var changes = await other.ChangesAsync();
        var now = NowOf();
        await handle.SetAsync("x", new byte[] { 1 }, now.AddMilliseconds(300));
        Assert.Equal(SectionChangeKind.Created, (await NextAsync(changes)).Kind);

        Pass(TimeSpan.FromSeconds(1));

        Assert.Equal((SectionChangeKind.Expired, "x"), (await NextAsync(changes) is var change ? change.Kind!.Value : default, change.Section.ToString()));
        Assert.Null(await handle.TryReadAsync("x"));
    }

    [Fact(DisplayName = "An ephemeral section is an ordinary one while its client lives, also after its handle is closed; an asynchronous checkpoint takes none")]
    public async Task Ephemeral()
    {
        var (a, b) = await ConnectAsync();
        await using var other = await b.OpenOrCreateAsync(Name("ephemeral"));
        SectionId generated;
        await using (var handle = await a.OpenAsync(other.Name))
        {
            Assert.True(await handle.TryCreateEphemeralSectionAsync("x", new byte[] { 1 }));
            generated = await handle.CreateEphemeralSectionAsync(default, new byte[] { 2 });
        }

        Assert.False(await other.TryCreateEphemeralSectionAsync("x", new byte[] { 3 }));
        Assert.Equal(AisStatus.Exist, await Application.StatusOfAsync(async () => await other.CreateEphemeralSectionAsync("x")));
        Assert.Equal((1, 2), ((await other.ReadAsync("x")).Span[0], (await other.ReadAsync(generated)).Span[0]));

        await using var loose = await a.OpenOrCreateAsync(Name("loose"), new CheckpointAttributes { Flags = CreationFlags.WriteActiveReplica });
        Assert.Equal(AisStatus.InvalidParam, await Application.StatusOfAsync(async () => await loose.CreateEphemeralSectionAsync("x")));
    }

    [Fact(DisplayName = "A checkpoint stays for its retention after the last close, and no longer")]
    public async Task Retention()
    {
        var (a, b) = await ConnectAsync();
        var name = Name("retained");
        var handle = await a.OpenOrCreateAsync(name, new CheckpointAttributes { Retention = TimeSpan.FromMilliseconds(200) });
        await handle.SetAsync("x", new byte[] { 1 });
        await handle.DisposeAsync();

        Pass(TimeSpan.FromSeconds(1));

        await Eventually.TrueAsync("it is gone", async () =>
            await Application.StatusOfAsync(async () => await b.DescribeAsync(name)) == AisStatus.NotExist);
    }

    [Fact(DisplayName = "Changes come in order, each with its position, to everybody but the handle that made them")]
    public async Task Changes()
    {
        var (a, b) = await ConnectAsync();
        await using var writer = await a.OpenOrCreateAsync(Name("changes"));
        await using var reader = await b.OpenAsync(writer.Name);
        await using var changes = await reader.ChangesAsync();
        await writer.SetAsync("x", new byte[3]);
        await reader.SetAsync("own", new byte[1]);
        await writer.WriteAsync("x", 1, new byte[5]);
        await writer.OverwriteAsync("x", new byte[2]);
        await writer.DeleteSectionAsync("x");

        List<CheckpointChange> told = [];
        while (told.Count < 4)
            told.Add(await NextAsync(changes));
        Assert.Equal(
            [(SectionChangeKind.Created, 0, 3), (SectionChangeKind.Written, 1, 5), (SectionChangeKind.Overwritten, 0, 2), (SectionChangeKind.Deleted, 0L, 0L)],
            told.Select(change => (change.Kind!.Value, change.Offset, change.Size)));
        Assert.Equal(told.Select(change => change.Position).Order().Distinct(), told.Select(change => change.Position));
    }

    [Fact(DisplayName = "Who comes back is told what has changed since, each section once, and goes on from there; of another life of the checkpoint a gap")]
    public async Task Comes_back()
    {
        var (a, b) = await ConnectAsync();
        await using var writer = await a.OpenOrCreateAsync(Name("away"));
        await using var reader = await b.OpenAsync(writer.Name);
        await writer.SetAsync("x", new byte[1]);
        await writer.SetAsync("y", new byte[1]);
        SectionPosition position;
        await using (var changes = await reader.ChangesAsync())
        {
            await writer.SetAsync("z", new byte[1]);
            while ((await NextAsync(changes)).Section != "z")
            {
            }

            position = changes.Position;
            Assert.Equal((await reader.ReadSectionAsync("z")).Position, position);
        }

        await writer.SetAsync("x", new byte[2]);
        await writer.DeleteSectionAsync("y");
        await writer.SetAsync("x", new byte[3]);
        Assert.Equal(3, (await reader.ReadAsync("x")).Length); // So the reader's host has applied it, and does not tell it as news.
        await using (var changes = await reader.ChangesAsync(position))
        {
            Assert.Equal(position, changes.Position);
            Assert.Equal((SectionChangeKind.Deleted, "y", 0), Read(await NextAsync(changes)));
            position = changes.Position;
            Assert.Equal((SectionChangeKind.Overwritten, "x", 3), Read(await NextAsync(changes)));
            await writer.WriteAsync("x", 1, new byte[1]);
            Assert.Equal((SectionChangeKind.Written, "x", 1), Read(await NextAsync(changes)));
        }

        await using (var changes = await reader.ChangesAsync(position))
            Assert.Equal((SectionChangeKind.Overwritten, "x", 3), Read(await NextAsync(changes)));

        await using (var changes = await reader.ChangesAsync(position with { Incarnation = default }))
        {
            Assert.True((await NextAsync(changes)).IsGap);
            await writer.SetAsync("w", new byte[1]);
            Assert.Equal((SectionChangeKind.Created, "w", 1), Read(await NextAsync(changes)));
        }

        static (SectionChangeKind?, string, long) Read(CheckpointChange change) => (change.Kind, change.Section.ToString(), change.Size);
    }

    [Fact(DisplayName = "Clients that increment one number on condition lose no increment")]
    public async Task Increments()
    {
        var (a, b) = await ConnectAsync();
        await using var one = await a.OpenOrCreateAsync(Name("count"));
        await using var two = await b.OpenAsync(one.Name);
        await one.SetAsync("n", BitConverter.GetBytes(0));
        await Task.WhenAll(new[] { one, two, one, two }.Select(async handle =>
        {
            for (var made = 0; made < 10;)
            {
                var read = await handle.ReadSectionAsync("n");
                made += await handle.TrySetAsync("n", BitConverter.GetBytes(BitConverter.ToInt32(read.Data.Span) + 1), read.Position) ? 1 : 0;
            }
        }));
        Assert.Equal(40, BitConverter.ToInt32((await two.ReadAsync("n")).Span));
    }

    protected abstract DateTimeOffset NowOf();

    private static async Task<CheckpointChange> NextAsync(ICheckpointChanges changes)
    {
        using var late = new CancellationTokenSource(TestCluster.Patience);
        await foreach (var change in changes.WithCancellation(late.Token))
            return change;
        throw new InvalidOperationException("the changes have ended");
    }
}
