using System.Net;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Inputs;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Operations;

/// <summary>Files that a process has made or read at its start are removed while it runs.</summary>
[Trait("Category", "Long")]
public sealed class RemovedFileSpecs : IAsyncLifetime
{
    private readonly HostCluster _cluster = HostCluster.Of(1);

    public Task InitializeAsync()
    {
        _cluster.Settings.Add("checkpoint.http.endpoint=0");
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Theory(DisplayName = "A process is not ready while another file has its socket's place, and makes a removed socket again")]
    [InlineData("host")]
    [InlineData("relay")]
    [InlineData("mirror")]
    public async Task Socket_file(string role)
    {
        _cluster.Level = ["checkpoint.store.level=background"]; // A mirror follows only hosts that have a store.
        var host = await _cluster.RunAsync(0);
        var (process, socket) = role switch
        {
            "relay" => (_cluster.StartRelay("checkpoint.http.endpoint=0"), _cluster.RelaySocket),
            "mirror" => (_cluster.StartMirror("checkpoint.http.endpoint=0"), _cluster.MirrorSocket),
            _ => (host, _cluster.SocketPath(0)),
        };
        await process.ReadyAsync();
        using var http = new HttpClient { BaseAddress = new((await process.LogsAsync("metrics and probes")).Split(' ')[^1]) };
        var ready = Path.Combine(Path.GetDirectoryName(socket)!, "ready");
        await Eventually.TrueAsync("it is ready", async () => File.Exists(ready) && await IsReadyAsync());

        await File.WriteAllTextAsync($"{socket}.other", "");
        File.Move($"{socket}.other", socket, overwrite: true);
        await Eventually.TrueAsync("it is not ready", async () => !File.Exists(ready) && !await IsReadyAsync());
        await process.LogsAsync($"no program can connect to {socket}");
        var primary = await (await http.GetAsync("/primary")).Content.ReadAsStringAsync();
        Assert.DoesNotContain(socket, primary, StringComparison.Ordinal); // Redis clients do not need the socket.
        File.Delete(socket);

        await Eventually.TrueAsync("it is ready again", async () => File.Exists(ready) && await IsReadyAsync());
        var hello = new SessionProtocol.Hello(SessionProtocol.Version, "late", AisVersion.B22, Profile.Strict);
        GatewayGreeting.Connect(socket, hello, 1 << 20, default, takesShown: false).Socket.Dispose();

        async Task<bool> IsReadyAsync() => (await http.GetAsync("/readyz")).StatusCode == HttpStatusCode.OK;
    }

    [Fact(DisplayName = "A relay records its run again, so that the next run can end its sessions")]
    public async Task Record_of_a_relay()
    {
        await _cluster.RunAsync(0);
        await _cluster.StartRelay().ReadyAsync();
        var record = Directory.GetFiles(_cluster.Directory, "relay-run", SearchOption.AllDirectories).Single();

        File.Delete(record);

        await Eventually.TrueAsync("the record is back", () => Task.FromResult(File.Exists(record)));
    }

    [Fact(DisplayName = "A host whose journal or secret is moved away says that no host may stop, until the file is back")]
    public async Task Journal_and_secret()
    {
        var journal = Path.Combine(_cluster.Directory, "own.db");
        var secret = Path.Combine(_cluster.Directory, "own.secret");
        File.Copy(TestSecret.File, secret);
        await _cluster.Start(0, $"checkpoint.journal.file=\"{journal}\"", $"checkpoint.secret-file=\"{secret}\"").ReadyAsync();

        foreach (var file in new[] { journal, secret })
        {
            File.Move(file, $"{file}.moved");
            await Eventually.TrueAsync($"status names {file}", async () =>
                await ExpectOneAsync() is { ExitCode: not 0 } run && run.Out.Contains($"{file} was removed", StringComparison.Ordinal));
            File.Move($"{file}.moved", file);
            await Eventually.TrueAsync("the alarm has ended", async () => (await ExpectOneAsync()).ExitCode == 0);
        }

        Task<CliRun> ExpectOneAsync() => CliRun.OfAsync(["status", "--expect", "1", "--socket", _cluster.SocketPath(0)]);
    }
}
