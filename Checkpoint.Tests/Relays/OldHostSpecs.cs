using System.Net;
using System.Net.Sockets;
using Checkpoint.Client;
using Checkpoint.Host.Relay;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Client;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Relays;

/// <summary>A real relay and a real mirror at a stand-in for a host whose welcome is that of release 0.8.</summary>
[Trait("Category", "Long")]
public sealed class OldHostSpecs : IAsyncLifetime
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly HostCluster _cluster = HostCluster.Of(1);
    private Task _welcoming = Task.CompletedTask;

    public Task InitializeAsync()
    {
        _listener.Start();
        _welcoming = WelcomeAllAsync();
        return Task.CompletedTask;
    }

    [Fact(DisplayName = "A relay logs the host's release, and refuses its programs with VERSION")]
    public async Task Relay()
    {
        var relay = _cluster.StartRelay(SettingsOf("relay"));
        await relay.LogsAsync(OldHostTests.Refusal);
        var options = new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = _cluster.RelaySocket };

        var fault = await Assert.ThrowsAsync<CheckpointException>(async () => await CheckpointClient.ConnectAsync(options));

        Assert.Equal(AisStatus.Version, fault.Status);
        Assert.Contains(OldHostTests.Refusal, fault.Reason, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A mirror logs that it cannot follow, with the host's release as the cause")]
    public async Task Mirror()
    {
        var mirror = _cluster.StartMirror(SettingsOf("mirror"));

        var line = await mirror.LogsAsync("the hosts get no report");

        Assert.EndsWith($"{_listener.LocalEndpoint}: Version: {OldHostTests.Refusal}", line, StringComparison.Ordinal);
        await mirror.LineAsync("its state", text => text != line && text.Contains(OldHostTests.Refusal, StringComparison.Ordinal));
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        await _stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _welcoming);
        _listener.Dispose();
        _stop.Dispose();
    }

    private string[] SettingsOf(string role) => [$"checkpoint.{role}.hosts=[\"{_listener.LocalEndpoint}\"]", "checkpoint.secret-file="];

    /// <summary>The connections stay open, so that no reset overtakes a welcome.</summary>
    private async Task WelcomeAllAsync()
    {
        using var socket = await _listener.AcceptSocketAsync(_stop.Token);
        byte[] greeting = [.. GatewayFrame.Preamble(SessionProtocol.Version), .. HostConnection.FrameOf(FakeGateway.OldWelcome)];
        await socket.SendAsync(greeting, _stop.Token);
        await WelcomeAllAsync();
    }
}
