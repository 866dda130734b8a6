using System.Text;
using Checkpoint.Client;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Restarts;

/// <summary>What a .NET program at a local socket has set up before hosts restart.</summary>
[Trait("Category", "Long")]
public sealed class ReconnectSpecs : IAsyncLifetime
{
    private readonly HostCluster _cluster = HostCluster.Of(2);
    private IReadOnlyList<HostUnderTest> _hosts = [];
    private CheckpointClient _first = null!;
    private CheckpointClient _second = null!;

    public async Task InitializeAsync()
    {
        _cluster.Settings.AddRange(["checkpoint.store.level=background", "checkpoint.faults.enabled=on"]);
        _hosts = await _cluster.StartAllAsync();
        _first = await ConnectAsync(0);
        _second = await ConnectAsync(1);
    }

    public async Task DisposeAsync()
    {
        await _first.DisposeAsync();
        await _second.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact(DisplayName = "Retention, raised limits, an unlinked handle and a leadership outlast a kill, and a stop of all hosts")]
    public async Task Settings()
    {
        var checkpoint = await _first.OpenOrCreateAsync("grown", new() { MaxSections = 2 });
        await checkpoint.SetRetentionAsync(TimeSpan.FromDays(2));
        await checkpoint.RaiseLimitsAsync(new() { MaxSections = 3 });
        var unlinked = await _first.OpenOrCreateAsync("unlinked");
        await unlinked.SetAsync("s", "kept"u8.ToArray());
        await _first.UnlinkAsync("unlinked");
        using var terms = new SemaphoreSlim(0);
        using var stop = new CancellationTokenSource();
        var leading = _first.RunAsActiveAsync("job", LeadAsync, stop.Token);
        await AssertKeptAsync();

        _hosts[0].Kill();
        await _hosts[0].ExitCodeAsync();
        var restarted = await _cluster.RunAsync(0);
        await AssertKeptAsync();

        await Task.WhenAll(restarted.StopAsync(), _hosts[1].StopAsync());
        await _cluster.StartAllAsync();
        await AssertKeptAsync();

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => leading);

        Task LeadAsync(long fencing, CancellationToken lost)
        {
            terms.Release();
            return Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, lost);
        }

        async Task AssertKeptAsync()
        {
            var attributes = (await checkpoint.GetStatusAsync()).Attributes;
            Assert.Equal((TimeSpan.FromDays(2), 3), (attributes.Retention, attributes.MaxSections));
            Assert.Equal("kept"u8.ToArray(), (await unlinked.ReadAsync("s")).ToArray());
            Assert.Null(await _first.TryOpenAsync("unlinked"));
            Assert.True(await terms.WaitAsync(HostUnderTest.Patience), "no new term of the leader");
        }
    }

    [Fact(DisplayName = "An iteration that a restart interrupts throws TRY_AGAIN, and a subscription goes on after a gap")]
    public async Task Iteration_and_subscription()
    {
        var written = await _second.OpenOrCreateAsync("calls");
        await Task.WhenAll(Enumerable.Range(0, 50).Select(number => written.SetAsync($"s{number}", new byte[1]).AsTask()));
        var read = await _first.OpenAsync("calls");
        await using var changes = await read.ChangesAsync();
        await using var told = changes.GetAsyncEnumerator();
        await using var sections = read.SectionsAsync().GetAsyncEnumerator();
        Assert.True(await sections.MoveNextAsync());

        await _hosts[0].StopAsync();
        await written.DeleteSectionAsync("s7");
        await _cluster.RunAsync(0);

        Assert.True((await NextAsync(told)).IsGap);
        await written.SetAsync("later", new byte[1]);
        Assert.Equal("later", (await NextAsync(told)).Section);
        Assert.Equal(AisStatus.TryAgain, await Application.StatusOfAsync(async () =>
        {
            while (await sections.MoveNextAsync())
                Assert.NotNull(sections.Current);
        }));
    }

    [Fact(DisplayName = "After a kill of all hosts, the copy of a follower gets the restored content, also where sections go back")]
    public async Task Sections_go_back()
    {
        var written = await _second.OpenOrCreateAsync("calls");
        await written.SetAsync("changed", "old"u8.ToArray());
        await written.SetAsync("deleted", "old"u8.ToArray());
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        var hosts = await _cluster.StartAllAsync();
        await using var followed = (await _first.OpenAsync("calls")).FollowAsync().GetAsyncEnumerator();
        await NextTextsAsync(followed, 2);

        // A store saves the first write at once, and those that follow a second later. So the kill loses these, unless it comes late.
        await written.SetAsync("first", "new"u8.ToArray());
        await NextTextsAsync(followed, 1);
        var content = "new"u8.ToArray();
        await written.CommitAsync(new CheckpointTransaction().Set("changed", content).Delete("deleted").Set("created", content));
        Assert.Equal(["changed new", "created new", "deleted gone"], await NextTextsAsync(followed, 3));
        foreach (var host in hosts)
            host.Pause();
        foreach (var host in hosts)
            host.Kill();
        await Task.WhenAll(hosts.Select(host => host.ExitCodeAsync()));
        await _cluster.StartAllAsync();

        List<string> expected = await written.TryReadAsync("created") is null ? ["changed old", "created gone", "deleted old"] : [];
        if (await written.TryReadAsync("first") is null)
            expected.Add("first gone");
        await written.SetAsync("last", "new"u8.ToArray());
        Assert.Equal([.. expected, "last new"], await NextTextsAsync(followed, expected.Count + 1));
    }

    [Fact(DisplayName = "FollowAsync goes on while the active's host restarts, and show says that there is no active replica")]
    public async Task Follower_without_an_active_replica()
    {
        var attributes = new CheckpointAttributes { Flags = CreationFlags.WriteActiveReplica | CreationFlags.Collocated };
        var written = await _first.OpenOrCreateAsync("calls", attributes);
        await written.SetActiveReplicaAsync();
        await written.SetAsync("s", "one"u8.ToArray());
        await using var followed = (await _second.OpenAsync("calls")).FollowAsync().GetAsyncEnumerator();
        await NextTextsAsync(followed, 1);
        await written.SetAsync("s", "two"u8.ToArray());

        await _hosts[0].StopAsync();
        var next = NextTextsAsync(followed, 1);
        Assert.Contains("no active replica", (await _cluster.CommandAsync(1, "show", "calls")).Out, StringComparison.Ordinal);
        Assert.Equal(["s two"], await next);
        await _cluster.RunAsync(0);
        await written.SetAsync("s", "three"u8.ToArray());

        Assert.Equal(["s three"], await NextTextsAsync(followed, 1));
        Assert.DoesNotContain("no active replica", (await _cluster.CommandAsync(1, "show", "calls")).Out, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A quarantine of the local replica ends a subscription with LIBRARY, and its handle goes on")]
    public async Task Quarantine()
    {
        var written = await _second.OpenOrCreateAsync("calls");
        var read = await _first.OpenAsync("calls");
        await using var changes = await read.ChangesAsync();
        await using var told = changes.GetAsyncEnumerator();
        await new Administrator(_cluster.SocketPath(0)).InjectAsync("throw", "apply calls");

        await written.SetAsync("s", "kept"u8.ToArray());

        Assert.Equal(AisStatus.Library, (await Assert.ThrowsAsync<CheckpointException>(() => NextAsync(told))).Status);
        Assert.Equal("kept"u8.ToArray(), (await read.ReadAsync("s")).ToArray());
    }

    private static async Task<T> NextAsync<T>(IAsyncEnumerator<T> items)
    {
        Assert.True(await items.MoveNextAsync().AsTask().WaitAsync(HostUnderTest.Patience));
        return items.Current;
    }

    private static async Task<List<string>> NextTextsAsync(IAsyncEnumerator<FollowedSection> followed, int count)
    {
        List<string> texts = [];
        while (texts.Count < count)
        {
            var (id, content) = await NextAsync(followed);
            texts.Add($"{id} {(content is null ? "gone" : Encoding.UTF8.GetString(content.Data.Span))}");
        }

        texts.Sort(StringComparer.Ordinal);
        return texts;
    }

    private ValueTask<CheckpointClient> ConnectAsync(int host) => CheckpointClient.ConnectAsync(
        new CheckpointClientOptions { SocketPath = _cluster.SocketPath(host), CallTimeout = HostUnderTest.Patience });
}
