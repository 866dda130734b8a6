using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;

namespace Checkpoint.Tests.Client;

/// <summary>A client at a host whose welcome is that of a release before 0.9.</summary>
public sealed class OldHostTests
{
    public const string Refusal = "node1 runs a release before 0.9: upgrade the hosts first";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact(DisplayName = "At the local socket, ConnectAsync fails with VERSION at its first attempt")]
    public async Task Local_socket()
    {
        await using var host = new FakeGateway(_ => []) { Greeting = () => FakeGateway.OldWelcome };

        await AssertRefusedAsync(CheckpointClient.ConnectAsync(OptionsOf(host)).AsTask());
    }

    [Fact(DisplayName = "Through Akka, ConnectAsync fails with VERSION too")]
    public async Task Through_akka()
    {
        await using var host = await FakeHost.StartAsync("node1", security: "");
        host.NextSession = FakeGateway.OldWelcome.Session;
        var options = new CheckpointClientOptions { ContactPoints = [host.Contact], SecretFile = "", ConnectTimeout = Patience };

        await AssertRefusedAsync(CheckpointClient.ConnectAsync(options).AsTask());
    }

    [Fact(DisplayName = "An injected client ends: a call that waits for the first host and each later one fail with VERSION")]
    public async Task Injected()
    {
        var called = new TaskCompletionSource<SessionProtocol.IMessage>();
        await using var host = new FakeGateway(_ => null) { Greeting = () => called.Task.WaitAsync(Patience).GetAwaiter().GetResult() };
        await using var client = CheckpointClient.Create(OptionsOf(host));

        var waiting = client.UnlinkAsync("a").AsTask();
        called.SetResult(FakeGateway.OldWelcome);

        await AssertRefusedAsync(waiting);
        await AssertRefusedAsync(client.UnlinkAsync("b").AsTask());
        Assert.Empty(host.Received);
    }

    [Fact(DisplayName = "A client that has had a session sends an old host nothing, says VERSION, and connects again after the upgrade")]
    public async Task Host_comes_back_old()
    {
        var welcome = FakeGateway.Welcome;
        await using var host = new FakeGateway(_ => null) { Greeting = () => Volatile.Read(ref welcome) };
        await using var client = await CheckpointClient.ConnectAsync(OptionsOf(host) with { CallTimeout = TimeSpan.FromSeconds(1) });

        Volatile.Write(ref welcome, FakeGateway.OldWelcome);
        await Assert.ThrowsAsync<CheckpointException>(async () => await client.UnlinkAsync("ends the connection"));
        await Eventually.TrueAsync("the refusal", () => Task.FromResult(client.Calls.Trouble.Refusal == AisStatus.Version));

        await AssertRefusedAsync(client.UnlinkAsync("refused").AsTask());
        Volatile.Write(ref welcome, FakeGateway.Welcome);
        await Eventually.TrueAsync("a session", () => Task.FromResult(client.Calls.Connection.HasSession));
        Assert.Single(host.Received);
    }

    private static CheckpointClientOptions OptionsOf(FakeGateway host) =>
        new() { Transport = ClientTransport.Socket, SocketPath = host.Path, ConnectTimeout = Patience };

    private static async Task AssertRefusedAsync(Task call)
    {
        var fault = await Assert.ThrowsAsync<CheckpointException>(() => call.WaitAsync(Patience / 2));
        Assert.Equal(AisStatus.Version, fault.Status);
        Assert.EndsWith(Refusal, fault.Reason, StringComparison.Ordinal);
    }
}
