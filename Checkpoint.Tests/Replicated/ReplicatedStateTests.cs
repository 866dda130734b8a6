using System.Threading.Channels;
using Akka.Actor;
using Akka.Hosting;
using Checkpoint.Client;
using Checkpoint.Testing;
using Checkpoint.Tests.AkkaApplications;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static Checkpoint.Tests.Replicated.Counts;

namespace Checkpoint.Tests.Replicated;

public sealed class ReplicatedStateTests : IAsyncLifetime
{
    private readonly FakeCheckpointService _service = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _service.DisposeAsync();

    [Fact(DisplayName = "After a burst, a standby begins its work with every acknowledged write")]
    public async Task Burst()
    {
        await using var active = new Instance(await _service.ConnectAsync("active"));
        var (first, _) = await active.NextTermAsync();
        await using var standby = new Instance(await _service.ConnectAsync("standby"));
        for (var round = 1; round <= 3; round++)
        {
            foreach (var number in Enumerable.Range(0, 3000))
                _ = first.SetAsync($"s{number}", new((first.Get($"s{number}")?.Value ?? 0) + 1));
        }

        _ = first.CommitAsync(("s0", null), ("total", new(7)));
        await first.SavedAsync();
        await active.DisposeAsync();

        var (second, _) = await standby.NextTermAsync();
        Assert.Equal((3000, (2999 * 3) + 7), (second.Count, second.Sum(section => section.Value.Value)));
        Assert.True(second.Term.Fencing > first.Term.Fencing);
        Assert.Equal(AisStatus.TryAgain, (await Assert.ThrowsAsync<CheckpointException>(() => first.DeleteAsync("total"))).Status);
        await Assert.ThrowsAsync<CheckpointException>(first.SavedAsync);
    }

    [Fact(DisplayName = "A write beyond a limit fails alone, and the term goes on")]
    public async Task Limits()
    {
        await using var active = new Instance(await _service.ConnectAsync(), new() { MaxSections = 2, MaxSectionSize = 100 });
        var (state, ended) = await active.NextTermAsync();
        await state.CommitAsync(("a", new(1)), ("b", new(1)));

        var large = Assert.Throws<CheckpointException>(() => { _ = state.SetAsync("a", new(2, new string('x', 100))); });
        var full = Assert.Throws<CheckpointException>(() => { _ = state.SetAsync("c", new(1)); });
        await state.CommitAsync(("b", null), ("c", new(3)));

        Assert.Equal((AisStatus.InvalidParam, AisStatus.NoSpace), (large.Status, full.Status));
        Assert.Equal([("a", 1), ("c", 3)], state.Select(section => ($"{section.Key}", section.Value.Value)).Order());
        Assert.False(ended.IsCompleted);
    }

    [Theory(DisplayName = "A write with an unknown outcome ends the term, and the next one has what the hosts have")]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    public async Task Unknown_outcome(bool isApplied, int expected)
    {
        await using var active = new Instance(await _service.ConnectAsync());
        var (first, ended) = await active.NextTermAsync();
        await first.SetAsync("a", new(1));

        _service.TimeOutNextWrite("counts", isApplied);
        var unknown = await Assert.ThrowsAsync<CheckpointException>(() => first.SetAsync("a", new(2)));
        var later = await Assert.ThrowsAsync<CheckpointException>(() => first.SetAsync("a", new(3)));
        var all = await Assert.ThrowsAsync<CheckpointException>(first.SavedAsync);
        Assert.Equal((AisStatus.TryAgain, AisStatus.Timeout), (later.Status, all.Status));

        await ended.WaitAsync(Patience);
        Assert.Equal((AisStatus.Timeout, expected), (unknown.Status, (await active.NextTermAsync()).State.Get("a")!.Value));
    }

    [Fact(DisplayName = "A replaced checkpoint ends the term, and the next one begins with the new content")]
    public async Task Replaced()
    {
        var admin = await _service.ConnectAsync("admin");
        await using var active = new Instance(await _service.ConnectAsync("active"));
        var (first, ended) = await active.NextTermAsync();
        await first.SetAsync("old", new(1));

        await admin.UnlinkAsync("counts");
        await using var successor = await admin.OpenOrCreateAsync("counts");
        await successor.SetAsync("new", Codec.Encode(new(2)));

        await Assert.ThrowsAsync<CheckpointException>(() => first.SetAsync("old", new(3)));
        await ended.WaitAsync(Patience);
        var (second, _) = await active.NextTermAsync();
        await Cluster.Eventually.TrueAsync("the operator's write arrives", () => Task.FromResult(second.Get("new") is not null));
        Assert.Equal(["new"], second.Select(section => $"{section.Key}"));
    }

    [Fact(DisplayName = "The work's own exception ends the call, and an asynchronous checkpoint is refused")]
    public async Task Failures()
    {
        var client = await _service.ConnectAsync();
        CheckpointAttributes asynchronous = new() { Flags = CreationFlags.WriteActiveReplica };

        await Assert.ThrowsAsync<FormatException>(() => client.RunReplicatedAsync("counts", Codec, (_, _) => throw new FormatException()));
        var refused = await Assert.ThrowsAsync<CheckpointException>(() =>
            client.RunReplicatedAsync("other", Codec, (_, _) => Task.CompletedTask, asynchronous));

        Assert.Equal(AisStatus.InvalidParam, refused.Status);
    }

    [Fact(DisplayName = "A copy catches up, tells its changes, and follows the name through an unlink")]
    public async Task Copy()
    {
        var client = await _service.ConnectAsync();
        await using var copy = await client.OpenCopyAsync("counts", Codec);
        List<string> told = [];
        copy.Changed += (_, id) => told.Add($"{id} {copy.Get(id)?.Value}");
        await using var counts = await client.OpenOrCreateAsync("counts");

        await counts.SetAsync("a", Codec.Encode(new(1)));
        await copy.CatchUpAsync().WaitAsync(Patience);
        Assert.Equal((1, 1), (copy.Count, Assert.Single(copy).Value.Value));
        await Cluster.Eventually.TrueAsync("it has no lag", () => Task.FromResult(copy.Lag == TimeSpan.Zero));
        await client.UnlinkAsync("counts");
        await copy.CatchUpAsync().WaitAsync(Patience);

        Assert.Equal(["a 1", "a "], told);
    }

    [Fact(DisplayName = "A copy that was paused reports its lag before any of its timers has fired")]
    public async Task Paused()
    {
        var time = new SteppedClock(new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero));
        var clock = new LeaseWorld.FaultyClock(time);
        await using var service = new FakeCheckpointService(clock);
        var client = await service.ConnectAsync();
        await using var counts = await client.OpenOrCreateAsync("counts");
        await using var copy = await client.OpenCopyAsync("counts", Codec);
        time.Advance(TimeSpan.FromSeconds(0.1));
        await Cluster.Eventually.TrueAsync("its first probe is answered", () => Task.FromResult(copy.Lag == TimeSpan.Zero));

        clock.Pause();
        time.Advance(TimeSpan.FromSeconds(10));

        Assert.InRange(copy.Lag, TimeSpan.FromSeconds(9), TimeSpan.FromSeconds(9.1));
        clock.Resume();
    }

    [Fact(DisplayName = "A listing of many pages yields each section once, whether it is empty, small or larger than a page")]
    public async Task Sizes()
    {
        var client = await _service.ConnectAsync();
        await using var sections = await client.OpenOrCreateAsync("sizes");
        int[] sizes = [0, 1, 200, 16 * 1024, (16 * 1024) + 1, 100_000];
        Dictionary<SectionId, byte[]> written = [];
        for (var number = 0; number < 300; number++)
        {
            written[$"{number}"] = [.. Enumerable.Repeat((byte)number, sizes[number % sizes.Length])];
            await sections.SetAsync($"{number}", written[$"{number}"]);
        }

        await using var following = sections.FollowAsync().GetAsyncEnumerator();
        while (written.Count > 0)
        {
            Assert.True(await following.MoveNextAsync().AsTask().WaitAsync(Patience));
            var (id, content) = following.Current;
            var read = await sections.ReadSectionAsync(id);
            Assert.True(written.Remove(id, out var data), $"{id} came twice");
            Assert.Equal(data, content!.Data.ToArray());
            Assert.Equal((read.Position, read.LastUpdate), (content.Position, content.LastUpdate));
        }
    }

    [Fact(DisplayName = "A hosted service and an actor get the state for each term, and hand it on when their application stops")]
    public async Task Hosted()
    {
        var started = Channel.CreateUnbounded<int>();
        foreach (var expected in (int[])[1, 2, 3, 4])
        {
            var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
            builder.Services.AddSingleton(started).AddSingleton(await _service.ConnectAsync());
            if (expected % 2 == 0)
                builder.Services.AddReplicatedState<Count, Job>("counts", Default.Count);
            else
                builder.Services.AddAkka("shop", akka => akka.WithReplicatedState("counts", Codec, state => Leader.Of(state, started)));
            using var application = builder.Build();
            await application.StartAsync();

            Assert.Equal(expected, await started.Reader.ReadAsync().AsTask().WaitAsync(Patience));
            await application.StopAsync().WaitAsync(Patience);
        }
    }

    /// <summary>It does not wait for its write, which the end of the term must do.</summary>
    private static void CountTerm(LeaderState<Count> state, Channel<int> started)
    {
        _ = state.SetAsync("terms", new((state.Get("terms")?.Value ?? 0) + 1));
        started.Writer.TryWrite(state.Get("terms")!.Value);
    }

    private sealed class Job(LeaderState<Count> state, Channel<int> started) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            CountTerm(state, started);
            return Task.CompletedTask;
        }
    }

    private sealed class Leader : ReceiveActor
    {
        public Leader(LeaderState<Count> state, Channel<int> started) => CountTerm(state, started);

        public static Props Of(LeaderState<Count> state, Channel<int> started) => Props.Create(() => new Leader(state, started));
    }
}
