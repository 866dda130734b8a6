using System.Net;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Inputs;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Relays;

[Trait("Category", "Long")]
public sealed class RelaySpecs : IAsyncLifetime
{
    private readonly HostCluster _cluster = HostCluster.Of(2);

    public Task InitializeAsync()
    {
        _cluster.Settings.Add("checkpoint.entity.reattach-grace=5m");
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact(DisplayName = "A relay waits for its first host and learns of another; handles outlive its restart and the drain of that host")]
    public async Task Life()
    {
        var relay = _cluster.StartRelay("checkpoint.http.endpoint=0");
        using var http = new HttpClient { BaseAddress = new((await relay.LogsAsync("metrics and probes")).Split(' ')[^1]) };
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await http.GetAsync("/readyz")).StatusCode);
        Assert.Contains($"no host serves ({_cluster.AddressOf(0)}: ", (await CommandAsync("status")).Error, StringComparison.Ordinal);
        await _cluster.RunAsync(0);
        await relay.ReadyAsync();
        Assert.Contains("checkpoint_relay_ready 1\n", await http.GetStringAsync("/metrics"), StringComparison.Ordinal);
        Assert.Matches(@"through relay relay1(?s:.*)\nrelay1 +127.0.0.1", (await CommandAsync("status")).Out);
        Assert.Equal(File.GetUnixFileMode(_cluster.SocketPath(0)), File.GetUnixFileMode(_cluster.RelaySocket));

        await using var client = await ConnectAsync();
        var large = new byte[3 << 20];
        new Random(1).NextBytes(large);
        var checkpoint = await client.OpenOrCreateAsync("brief", new() { Retention = TimeSpan.Zero, MaxSectionSize = large.Length });
        await checkpoint.SetAsync("s", large);
        Assert.Equal(0, await relay.StopAsync());
        relay = _cluster.StartRelay();
        Assert.Equal(large.Length, (await checkpoint.ReadAsync("s")).Length);
        await Eventually.TrueAsync("the old handle is closed", async () => (await client.DescribeAsync("brief")).Openers == 1);
        await _cluster.RunAsync(1);
        await relay.LogsAsync("connected to node2");
        Assert.Contains("node1 has left", (await CommandAsync("drain", "node1")).Out, StringComparison.Ordinal);

        Assert.True((await checkpoint.ReadAsync("s")).Span.SequenceEqual(large));
        var refusal = await Assert.ThrowsAsync<CheckpointException>(async () => await client.GetMembersAsync());
        Assert.Equal((AisStatus.NotSupported, SessionProtocol.RelayHello.NoMember), (refusal.Status, refusal.Reason));
        await relay.LogsAsync("set checkpoint.relay.member = on");
    }

    [Fact(DisplayName = "R3: a restarted relay has the sessions of its last run ended, for libraries that do not name theirs")]
    public async Task Late_write()
    {
        await _cluster.RunAsync(0);
        await _cluster.SaveAsync(0, "ordered");
        using var port = new ForwardedPort(_cluster.AddressOf(0));
        var relay = _cluster.StartRelay($"checkpoint.relay.hosts=[\"{port.Address}\"]");
        await relay.ReadyAsync();
        var stall = new TaskCompletionSource();
        await using (var client = await ConnectAsync())
        {
            var checkpoint = await client.OpenAsync("safCkpt=ordered");
            port.Stall(stall.Task);
            var before = port.Seen.Length;
            var late = Application.StatusOfAsync(() => checkpoint.SetAsync("name", new byte[4096]));
            await Eventually.TrueAsync("the write has left the relay", () => Task.FromResult(port.Seen.Length > before + 4096));
            relay.Kill();
            Assert.Equal(AisStatus.Timeout, await late);
        }

        await _cluster.StartRelay().ReadyAsync();
        Assert.Equal(0, (await CommandAsync("put", "safCkpt=ordered", "name", "second")).ExitCode);
        stall.SetResult();
        await _cluster.SaveAsync(0, "later");

        Assert.Equal("second", (await CommandAsync("get", "safCkpt=ordered", "name")).Out);
    }

    [Fact(DisplayName = "A host that closes one connection while it starts is not reported as an old release")]
    public async Task Starting_host()
    {
        await _cluster.RunAsync(0);
        using var port = new ForwardedPort(_cluster.AddressOf(0)) { Refusals = 1 };

        var relay = _cluster.StartRelay($"checkpoint.relay.hosts=[\"{port.Address}\"]");

        var first = await relay.LineAsync(
            "line about a connection or an old release",
            line => line.Contains("connected to node1", StringComparison.Ordinal) || line.Contains("before 0.4", StringComparison.Ordinal));
        Assert.Contains("connected to node1", first, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A relay begins only a few handshakes at a time, and tells clients that wait too long to try again")]
    public async Task Crowd()
    {
        var host = _cluster.Start(0);
        await _cluster.StartRelay().ReadyAsync();
        var hello = new SessionProtocol.Hello(SessionProtocol.Version, "one of many", AisVersion.B22, Profile.Strict);
        host.Pause();

        var refusals = await Task.WhenAll(Enumerable.Range(0, 24).Select(_ => Task.Factory.StartNew(
            () => Assert.Throws<GatewayRefusedException>(() => GatewayGreeting.Connect(_cluster.RelaySocket, hello, 1 << 20, default)),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default)));

        Assert.All(refusals, refusal => Assert.Equal(AisStatus.TryAgain, refusal.Status));
        Assert.Contains(refusals, refusal => refusal.Message.Contains("too many clients are connecting", StringComparison.Ordinal));
    }

    [Fact(DisplayName = "'checkpoint relay' serves C programs, closes a dead client's handles at once, and limits its clients")]
    public async Task Command()
    {
        await _cluster.RunAsync(0);
        await using var relay = CliProcess.StartBuilt(
            "relay", _cluster.AddressOf(0), "--listen", _cluster.RelaySocket, "--secret-file", TestSecret.File,
            "--set", "checkpoint.gateway.clients-max=8", "--host-program", HostUnderTest.Assembly()[..^".dll".Length]);
        await Eventually.TrueAsync("the relay is ready", () => Task.FromResult(File.Exists($"{_cluster.RelaySocket}.relay/ready")));

        var kit = await NativeRun.OfAsync(
            NativeBuild.PathOf("conformance"),
            ["--lib", NativeBuild.OpenSaf, "--slower", "3", "--filter", "WRI-01", "--filter", "PRC-02"],
            _cluster.RelaySocket,
            HostUnderTest.Patience);
        Assert.Contains("2 passed, 0 failed", kit.Out, StringComparison.Ordinal);

        List<GatewayGreeting> clients = [];
        var hello = new SessionProtocol.Hello(SessionProtocol.Version, "one of many", AisVersion.B22, Profile.Strict);
        await Eventually.TrueAsync("a client is refused", () => Task.FromResult(
            Record.Exception(() => clients.Add(GatewayGreeting.Connect(_cluster.RelaySocket, hello, 1 << 20, default)))
                is GatewayRefusedException { Status: AisStatus.NoResources }));
        clients.ForEach(client => client.Socket.Dispose());
        Assert.InRange(clients.Count, 1, 8);
    }

    [Fact(DisplayName = "'checkpoint relay' takes a list of hosts without ports, and --member")]
    public async Task Host_list()
    {
        var tool = Path.Combine(AppContext.BaseDirectory, "checkpoint");

        var run = await NativeRun.OfAsync(tool, ["relay", "a,b", "--member", "--host-program", "/bin/echo"], _cluster.RelaySocket, HostUnderTest.Patience);

        Assert.Contains("checkpoint.relay.hosts=[\"a\",\"b\"]", run.Out, StringComparison.Ordinal);
        Assert.Contains("checkpoint.relay.member=on", run.Out, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "'config check' and 'doctor' name what is wrong with a relay's file")]
    [InlineData("config check", "relay.hosts = [\"a b\"]", "has a b, which is neither a host nor host:port")]
    [InlineData("config check", "secret-file = missing", "must be a copy of the hosts' secret")]
    [InlineData("config check", "store.level = fsync", "checkpoint.store.level has no effect on this relay")]
    [InlineData("doctor", "node-name = blade", "cannot be used: Connection refused")]
    public async Task Faults(string command, string line, string message)
    {
        var file = Path.Combine(_cluster.Directory, "relay.conf");
        await File.WriteAllLinesAsync(
            file, ["checkpoint {", $"data-directory = \"{_cluster.Directory}\"", $"relay.hosts = [\"{_cluster.AddressOf(0)}\"]", line, "}"]);

        var run = await CommandAsync([.. command.Split(' '), file, "--host-program", HostUnderTest.Assembly()[..^".dll".Length]]);

        Assert.Contains(message, run.Out + run.Error, StringComparison.Ordinal);
    }

    private Task<CliRun> CommandAsync(params string[] arguments) =>
        CliRun.OfAsync([.. arguments, "--socket", _cluster.RelaySocket, "--timeout", "60s"]);

    private ValueTask<CheckpointClient> ConnectAsync() => CheckpointClient.ConnectAsync(new CheckpointClientOptions
    {
        Transport = ClientTransport.Socket,
        SocketPath = _cluster.RelaySocket,
        CallTimeout = HostUnderTest.Patience,
        SilenceMax = TimeSpan.FromMinutes(1),
    });
}
