using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Inputs;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Operations;

/// <summary>This process connects until it is refused, as a program does that never finalizes.</summary>
[Trait("Category", "Long")]
public sealed class ClientLeakSpecs : IAsyncLifetime
{
    private const string Http = "checkpoint.http.endpoint=0";

    private readonly HostCluster _cluster = HostCluster.Of(1);
    private readonly List<GatewayGreeting> _leaked = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        EndLeak();
        await _cluster.DisposeAsync();
    }

    [Theory(DisplayName = "A program that leaks clients leaves room for commands and other programs, and an alarm names it until it ends")]
    [InlineData("checkpoint.gateway.clients-max")]
    [InlineData("checkpoint.sessions.sessions-max")]
    public async Task At_a_host(string key)
    {
        var host = _cluster.Start(0, $"{key}=64", Http);
        await host.ReadyAsync();

        var refusal = Leak(_cluster.SocketPath(0));

        await ServesAsync("status", "--socket", _cluster.SocketPath(0));
        await RunsProgramAsync(_cluster.SocketPath(0));
        Assert.Matches($"{key}.*leaky", refusal);
        await AlarmsAsync(host);
        Assert.Contains("leaky", await ServesAsync("status", "--socket", _cluster.SocketPath(0)), StringComparison.Ordinal);
        EndLeak();
        await host.LogsAsync("The alarm clients-refused has ended.");
    }

    [Theory(DisplayName = "A host without a place for any program serves commands, on its socket, by TCP and through a relay")]
    [InlineData("checkpoint.gateway.clients-max")]
    [InlineData("checkpoint.sessions.sessions-max")]
    public async Task Full_host(string key)
    {
        await _cluster.Start(0, $"{key}=4").ReadyAsync();
        await _cluster.StartRelay().ReadyAsync();

        Leak(_cluster.SocketPath(0));

        await ServesAsync("status", "--socket", _cluster.SocketPath(0));
        await ServesAsync("status", "--host", _cluster.AddressOf(0), "--secret-file", TestSecret.File);
        await ServesAsync("status", "--socket", _cluster.RelaySocket);
        await ServesAsync("export", Path.Combine(_cluster.Directory, "all.export"), "--socket", _cluster.SocketPath(0));
    }

    [Fact(DisplayName = "At a full host, run says which limit keeps it waiting, and so does run --try when it gives up")]
    public async Task Run_at_a_full_host()
    {
        await _cluster.Start(0, "checkpoint.gateway.clients-max=4").ReadyAsync();
        Leak(_cluster.SocketPath(0));
        string[] run = ["run", "--active", "job", "--socket", _cluster.SocketPath(0)];

        await using var waiting = CliProcess.StartBuilt([.. run, "--", "true"]);
        await using var trying = CliProcess.StartBuilt([.. run, "--try", "--", "true"]);

        Assert.Matches("clients-max.*leaky", (await trying.EndAsync()).Error);
        await Eventually.TrueAsync("run names the limit", () => Task.FromResult(waiting.ErrorSoFar.Contains("clients-max")));
    }

    [Theory(DisplayName = "A program that leaks clients behind a relay leaves room for others, and the one that refuses it names it")]
    [InlineData(64, 512)]
    [InlineData(512, 64)]
    public async Task Behind_a_relay(int atRelay, int atHost)
    {
        var host = _cluster.Start(0, $"checkpoint.gateway.clients-max={atHost}", Http);
        var relay = _cluster.StartRelay($"checkpoint.gateway.clients-max={atRelay}", Http);
        await relay.ReadyAsync();

        Leak(_cluster.RelaySocket);

        await ServesAsync("status", "--socket", _cluster.RelaySocket);
        await RunsProgramAsync(_cluster.RelaySocket);
        await AlarmsAsync(atRelay < atHost ? relay : host);
    }

    [Fact(DisplayName = "A mirror whose places are taken still serves commands, and names the program that has them")]
    public async Task At_a_mirror()
    {
        var mirror = _cluster.StartMirror("checkpoint.gateway.clients-max=4", Http);
        await mirror.ReadyAsync();

        Leak(_cluster.MirrorSocket);

        var status = await CliRun.OfAsync(["mirror", "status", "--socket", _cluster.MirrorSocket]);
        Assert.DoesNotContain("refuses", status.Error, StringComparison.Ordinal);
        await AlarmsAsync(mirror);
    }

    private static async Task<string> ServesAsync(params string[] arguments)
    {
        var run = await CliRun.OfAsync([.. arguments, "--timeout", "60s"]);
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Out;
    }

    private static async Task RunsProgramAsync(string socket)
    {
        await using var other = CliProcess.StartBuilt("run", "--active", "job", "--socket", socket, "--", "true");
        var (exitCode, _, error) = await other.EndAsync();
        Assert.True(exitCode == 0, error);
    }

    private static async Task AlarmsAsync(HostUnderTest process)
    {
        Assert.Contains("leaky", await process.LogsAsync("new clients are refused"), StringComparison.Ordinal);
        using var http = new HttpClient { BaseAddress = new((await process.LogsAsync("metrics and probes")).Split(' ')[^1]) };
        await Eventually.TrueAsync("the metric shows the alarm", async () =>
            (await http.GetStringAsync("/metrics")).Contains("checkpoint_clients_refused 1\n", StringComparison.Ordinal));
    }

    /// <returns>The reason of the refusal.</returns>
    private string Leak(string socket)
    {
        var hello = new SessionProtocol.Hello(SessionProtocol.Version, "leaky", AisVersion.B22, Profile.Strict);
        var refusal = Assert.Throws<GatewayRefusedException>(() =>
        {
            while (_leaked.Count <= 64)
                _leaked.Add(GatewayGreeting.Connect(socket, hello, 1 << 20, default, takesShown: false));
        });
        Assert.Equal(AisStatus.NoResources, refusal.Status);
        return refusal.Message;
    }

    private void EndLeak() => _leaked.ForEach(client => client.Socket.Dispose());
}
