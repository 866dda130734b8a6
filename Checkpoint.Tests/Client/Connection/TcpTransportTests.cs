using System.Threading.Channels;
using Akka.Actor;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Host.Gateway;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Transport;
using Checkpoint.Transport.Tls;
using Xunit;

namespace Checkpoint.Tests.Client;

/// <summary>The .NET client at the TCP endpoint of a real gateway. It finds the host by another one, which says where the endpoint is.</summary>
[Trait("Category", "Long")]
public sealed class TcpTransportTests : GatewayFixture
{
    private static readonly CheckpointName Name = new("safCkpt=a");
    private static readonly string Secret = $"secret-file = \"{TestSecret.File}\"";

    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;

    protected override void AfterAll()
    {
        base.AfterAll();
        Directory.Delete(_directory, recursive: true);
    }

    [Theory(DisplayName = "Calls are answered over TCP, with the secret and with mutual TLS, above a frame too; the client's end is the host's end of it")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Served(bool hasTls)
    {
        using var authority = new TestAuthority(_directory, "known");
        var security = hasTls ? RemoteSystem.Tls(authority.Issue("host"), authority.PemFile) : Secret;
        await using var system = RemoteSystem.OfOwn(security);
        using var endpoint = await system.Transport.ListenAsync(0, "client");
        var gateway = StartAt(endpoint);
        await using var door = await DoorAsync(endpoint.Port, security);
        var options = At(door, ClientTransport.Tcp);
        await using (var client = await CheckpointClient.ConnectAsync(hasTls ? With(authority, options) : options))
        {
            Assert.Equal("node1", client.HostName);
            await AwaitConditionAsync(() => Task.FromResult(gateway.ClientCount == 1), TimeSpan.FromSeconds(20)); // A second attempt to join may have been faster.
            await using var handle = await client.OpenAsync(Name);
            await Task.WhenAll(Enumerable.Range(0, 300).Select(i => handle.WriteAsync(default, i, new byte[i * 10]).AsTask()));
            var big = new byte[5_000_000];
            new Random(7).NextBytes(big);
            await handle.OverwriteAsync(new SectionId("big"), big);
            Assert.True((await handle.ReadAsync(new SectionId("big"))).Span.SequenceEqual(big));
        }

        await AwaitConditionAsync(() => Task.FromResult(gateway.ClientCount == 0), TimeSpan.FromSeconds(20));
    }

    [Fact(DisplayName = "An endpoint whose certificate is of another authority is left for Akka, with the reason; its host says whom it refused")]
    public async Task Wrong_certificate()
    {
        using var known = new TestAuthority(_directory, "known");
        using var unknown = new TestAuthority(_directory, "unknown");
        await using var system = RemoteSystem.OfOwn(RemoteSystem.Tls(unknown.Issue("stranger"), unknown.PemFile));
        using var endpoint = await system.Transport.ListenAsync(0, "client");
        StartAt(endpoint);
        await using var door = await DoorAsync(endpoint.Port, RemoteSystem.Tls(known.Issue("host"), known.PemFile));

        var reason = await ConnectedAsync(With(known, At(door)));

        Assert.Contains("through Akka, since not by its gateway: ", reason, StringComparison.Ordinal);
        Assert.Contains("certificate", reason, StringComparison.Ordinal);
        await system.WarningAsync("a client was refused: ");
    }

    [Fact(DisplayName = "So is one with another secret, and one where nobody listens; with Tcp alone that is why there is no connection")]
    public async Task Wrong_secret()
    {
        await using var system = RemoteSystem.OfOwn($"role = host, secret-file = \"{Path.Combine(_directory, "secret")}\"");
        using var endpoint = await system.Transport.ListenAsync(0, "client");
        StartAt(endpoint);
        await using var door = await DoorAsync(endpoint.Port);

        Assert.Contains("since not by its gateway: 127.0.0.1:", await ConnectedAsync(At(door)), StringComparison.Ordinal);
        await using (var refused = CheckpointClient.Create(At(door, ClientTransport.Tcp)))
        {
            await AwaitConditionAsync(
                () => Task.FromResult(refused.Calls.Connection.Trouble.Why.Contains("the other side has another secret", StringComparison.Ordinal)),
                TimeSpan.FromSeconds(30));
        }

        endpoint.Dispose();
        Assert.Contains("refused", await ConnectedAsync(At(door)), StringComparison.OrdinalIgnoreCase);
    }

    [Fact(DisplayName = "An endpoint that says nothing, as behind a firewall, is waited for once; the client goes on through Akka, and does so at once the next time")]
    public async Task Mute()
    {
        await using var system = RemoteSystem.OfOwn(Secret);
        using var endpoint = await system.Transport.ListenAsync(0, "client"); // Nobody accepts.
        await using var door = await DoorAsync(endpoint.Port);
        var reasons = Channel.CreateUnbounded<string>();
        await using var client = CheckpointClient.Create(
            At(door) with { JoinTimeout = TimeSpan.FromSeconds(1) },
            (_, changed) => reasons.Writer.TryWrite($"{changed.Status}: {changed.Reason}"));

        await client.UnlinkAsync(Name);
        Assert.EndsWith($"127.0.0.1:{endpoint.Port} did not answer within 0.5 s", await reasons.Reader.ReadAsync(), StringComparison.Ordinal);

        door.Served.Tell(new FakeHost.Push(new SessionProtocol.Farewell(AisStatus.TryAgain, "it leaves")));
        await client.UnlinkAsync(Name);
        Assert.StartsWith("Joining: ", await reasons.Reader.ReadAsync(), StringComparison.Ordinal);
        Assert.EndsWith($"127.0.0.1:{endpoint.Port} did not answer a moment ago", await reasons.Reader.ReadAsync(), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Where another host answers than the one that was told it is left, and the one that was meant is reached through Akka")]
    public async Task Another_host()
    {
        await using var system = RemoteSystem.OfOwn(Secret);
        using var endpoint = await system.Transport.ListenAsync(0, "client");
        var gateway = StartAt(endpoint);
        await using var meant = await DoorAsync(endpoint.Port);
        meant.Id = null;

        await using var client = await CheckpointClient.ConnectAsync(At(meant));

        Assert.Equal("meant", client.HostName);
        await client.UnlinkAsync(Name);
        Assert.Equal(Name, Assert.IsType<SessionProtocol.Unlink>((await meant.Requests.ReadAsync()).Command).Name);
        await AwaitConditionAsync(() => Task.FromResult(gateway.ClientCount == 0), TimeSpan.FromSeconds(20));
    }

    private static CheckpointClientOptions At(FakeHost door, ClientTransport transport = ClientTransport.Auto) =>
        new() { ContactPoints = [door.Contact], SecretFile = TestSecret.File, Transport = transport };

    private static CheckpointClientOptions With(TestAuthority authority, CheckpointClientOptions options) => options with
    {
        SecretFile = "",
        Tls = new TlsOptions { Certificate = authority.Issue("client"), Authority = authority.PemFile },
    };

    /// <returns>Why, and how, it is connected.</returns>
    private static async Task<string> ConnectedAsync(CheckpointClientOptions options)
    {
        var reason = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var client = CheckpointClient.Create(options, (_, changed) =>
        {
            if (changed.Status == ConnectionStatus.Connected)
                reason.TrySetResult(changed.Reason);
        });
        return await reason.Task.WaitAsync(TimeSpan.FromSeconds(30));
    }

    private static async Task<FakeHost> DoorAsync(int port, string? security = null)
    {
        var door = await FakeHost.StartAsync("meant", security: security);
        (door.Id, door.Endpoint) = (Self, $"127.0.0.1:{port}");
        return door;
    }
}
