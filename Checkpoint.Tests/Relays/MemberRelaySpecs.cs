using Checkpoint.Client;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Inputs;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Relays;

[Trait("Category", "Long")]
public sealed class MemberRelaySpecs : IAsyncLifetime
{
    private const string Member = "checkpoint.relay.member=on";

    private readonly HostCluster _cluster = HostCluster.Of(1);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact(DisplayName = "R7: a member relay is the local node of its programs, cannot write once it has left, and keeps its id")]
    public async Task Life()
    {
        await _cluster.RunAsync(0);
        using var port = new ForwardedPort(_cluster.AddressOf(0));
        var relay = _cluster.StartRelay(Member, $"checkpoint.relay.hosts=[\"{port.Address}\"]");
        await relay.ReadyAsync();
        await using var atHost = await ConnectAsync(_cluster.SocketPath(0));
        await using var behind = await ConnectAsync(_cluster.RelaySocket);
        await using var changes = atHost.MembershipChangesAsync().GetAsyncEnumerator();
        var own = Assert.Single(await behind.GetMembersAsync(), member => member.IsLocal);
        var host = Assert.Single((await NextAsync(changes)).Members, member => member.IsLocal);
        Assert.Equal(("relay1", "127.0.0.1", "node1"), (own.Name, own.Address, host.Name));
        Assert.Equal(host.BootTime, own.BootTime, TimeSpan.FromSeconds(2));

        // The write has left the relay, and reaches the host only after the departure.
        var checkpoint = await behind.OpenOrCreateAsync("state");
        var stall = new TaskCompletionSource();
        port.Stall(stall.Task);
        var before = port.Seen.Length;
        var late = Application.StatusOfAsync(() => checkpoint.SetAsync("late", new byte[4096]));
        await Eventually.TrueAsync("the write has left the relay", () => Task.FromResult(port.Seen.Length > before + 4096));
        port.Delay = TimeSpan.FromHours(1);
        port.Break(..1);
        Assert.Equal(own.Id, Assert.Single((await NextAsync(changes)).Left).Id);
        stall.SetResult();
        Assert.Equal(AisStatus.Timeout, await late);
        Assert.Equal(0, (await atHost.DescribeAsync("state")).SectionCount);

        relay.Kill();
        await relay.ExitCodeAsync();
        _cluster.StartRelay(Member);
        var back = Assert.Single((await NextAsync(changes)).Joined);
        Assert.Equal((own.Id, changes.Current.View), (back.Id, back.InitialView));
    }

    [Fact(DisplayName = "A relay with the name of another member says so")]
    public async Task Same_name()
    {
        await _cluster.RunAsync(0);

        var line = await _cluster.StartRelay(Member, "checkpoint.node-name=node1").LogsAsync("cannot be used");

        Assert.Contains("another member has the name node1", line, StringComparison.Ordinal);
    }

    private static async Task<MembershipChange> NextAsync(IAsyncEnumerator<MembershipChange> changes)
    {
        Assert.True(await changes.MoveNextAsync().AsTask().WaitAsync(HostUnderTest.Patience));
        return changes.Current;
    }

    private static ValueTask<CheckpointClient> ConnectAsync(string socket) => CheckpointClient.ConnectAsync(new CheckpointClientOptions
    {
        Transport = ClientTransport.Socket,
        SocketPath = socket,
        CallTimeout = HostUnderTest.Patience,
        SilenceMax = TimeSpan.FromMinutes(1),
    });
}
