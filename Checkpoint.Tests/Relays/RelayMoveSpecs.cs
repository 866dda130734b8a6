using Checkpoint.Actors.Checkpoints;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Inputs;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Relays;

/// <summary>What becomes of handles when the programs of a relay lose their sessions.</summary>
[Trait("Category", "Long")]
public sealed class RelayMoveSpecs : IAsyncLifetime
{
    private static readonly CheckpointAttributes Brief = new() { Retention = TimeSpan.Zero };

    private readonly HostCluster _cluster = HostCluster.Of(2);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Theory(DisplayName = "R2: the handles of a program that ends while its host dies are closed without the grace period")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Ended_program(bool endsFirst)
    {
        _cluster.Settings.Add("checkpoint.entity.reattach-grace=10m");
        HostId[] hosts = [new(_cluster.AddressOf(0), 0), new(_cluster.AddressOf(1), 0)];
        var name = Enumerable.Range(0, 100).Select(number => $"brief{number}").First(name => CheckpointHome.Of(new(name), hosts) == hosts[1]);
        await _cluster.RunAsync(0);
        var relay = _cluster.StartRelay();
        await relay.ReadyAsync();
        await using var creator = await ConnectAsync(_cluster.SocketPath(0));
        var created = await creator.OpenOrCreateAsync(name, Brief);
        await using var program = CliProcess.StartBuilt("watch", name, "--socket", _cluster.RelaySocket);
        await Eventually.TrueAsync("the program has the checkpoint open", async () => (await creator.DescribeAsync(name)).Openers == 2);
        await created.DisposeAsync();
        await _cluster.RunAsync(1);
        await relay.LogsAsync("connected to node2");
        await using var next = await ConnectAsync(_cluster.SocketPath(1));
        Assert.Equal(1, (await next.DescribeAsync(name)).Openers);

        _cluster.Started[0].Pause();
        Signals.Send(program.Pid, endsFirst ? Signal.Kill : Signal.Stop);
        _cluster.Started[0].Kill();
        await relay.LogsAsync("cannot be used");
        if (!endsFirst)
            Signals.Send(program.Pid, Signal.Kill);

        await Eventually.TrueAsync("its handle is closed", async () => (await next.DescribeAsync(name)).Openers == 0);
    }

    [Fact(DisplayName = "R2: a checkpoint with the retention 0 outlasts its relay's clean stop and a restart of each host, but not a kill")]
    public async Task Clean_stop()
    {
        _cluster.Settings.Add("checkpoint.entity.reattach-grace=2s");
        var hosts = await _cluster.StartAllAsync();
        var relay = _cluster.StartRelay();
        await relay.ReadyAsync();
        await using var program = await ConnectAsync(_cluster.RelaySocket);
        await program.OpenOrCreateAsync("brief", Brief);

        Assert.Equal(0, await relay.StopAsync());
        for (var index = 0; index < hosts.Count; index++)
        {
            Assert.Equal(0, await hosts[index].StopAsync());
            await _cluster.RunAsync(index);
        }

        await using var witness = await ConnectAsync(_cluster.SocketPath(0));
        // The end of this retention shows that the grace period has passed.
        await _cluster.CommandAsync(0, "put", "clock", "s", "x", "--retention", "3s");
        await Eventually.TrueAsync("that retention ends", async () => await witness.TryShowAsync("clock") is null);
        Assert.NotNull(await witness.TryShowAsync("brief"));
        relay = _cluster.StartRelay("checkpoint.node-name=next-pod");
        await relay.ReadyAsync();
        relay.Kill();
        await Eventually.TrueAsync("it is gone", async () => await witness.TryShowAsync("brief") is null);
    }

    [Fact(DisplayName = "R2: programs that wait in line at their relay for longer than the grace period keep their checkpoints")]
    [Trait("Category", "Release")]
    public async Task Slow_handshakes()
    {
        _cluster.Settings.Add("checkpoint.entity.reattach-grace=5s");
        await _cluster.RunAsync(0);
        using var port = new ForwardedPort(_cluster.AddressOf(0));
        await _cluster.StartRelay($"checkpoint.relay.hosts=[\"{port.Address}\"]").ReadyAsync();
        List<CheckpointClient> clients = [];
        List<ICheckpoint> checkpoints = [];
        for (var number = 0; number < 30; number++)
        {
            clients.Add(await ConnectAsync(_cluster.RelaySocket));
            checkpoints.Add(await clients[^1].OpenOrCreateAsync($"brief{number}", Brief));
        }

        // Four handshakes run at a time, so all take 7 s or more. The control session stays.
        port.Delay = TimeSpan.FromSeconds(1);
        port.Break(1..);
        var statuses = await Task.WhenAll(checkpoints.Select(checkpoint => Application.StatusOfAsync(async () => await checkpoint.GetStatusAsync())));

        await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
        Assert.All(statuses, status => Assert.Equal(AisStatus.Ok, status));
    }

    private static ValueTask<CheckpointClient> ConnectAsync(string socket) => CheckpointClient.ConnectAsync(new CheckpointClientOptions
    {
        Transport = ClientTransport.Socket,
        SocketPath = socket,
        CallTimeout = HostUnderTest.Patience,
        SilenceMax = TimeSpan.FromMinutes(1),
        BusyPoll = TimeSpan.Zero,
    });
}
