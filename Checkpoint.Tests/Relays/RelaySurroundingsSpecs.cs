using System.Net.Sockets;
using System.Text;
using Checkpoint.Client;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Relays;

/// <summary>A relay whose names, certificate or hosts are not as they should be.</summary>
[Trait("Category", "Long")]
public sealed class RelaySurroundingsSpecs : IAsyncLifetime
{
    private readonly HostCluster _cluster = HostCluster.Of(1);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [NeedsFact(NeedsFactAttribute.Root, DisplayName = "While a host's name is unknown or leads nowhere, a relay uses the address that it knows")]
    public async Task Names()
    {
        await _cluster.RunAsync(0);
        var hosts = Path.Combine(_cluster.Directory, "hosts");
        var sources = Path.Combine(_cluster.Directory, "nsswitch.conf");
        await File.WriteAllTextAsync(hosts, "127.0.0.1 ckpt-a.example\n");
        await File.WriteAllTextAsync(sources, "hosts: files\n");
        _cluster.Launcher =
            ["unshare", "--mount", "sh", "-c", $"mount --bind {hosts} /etc/hosts && mount --bind {sources} /etc/nsswitch.conf && exec \"$@\"", "sh"];
        var relay = _cluster.StartRelay($"checkpoint.relay.hosts=[\"ckpt-a.example:{_cluster.AddressOf(0).Split(':')[1]}\"]");
        await relay.ReadyAsync();

        foreach (var entry in new[] { "", "127.0.0.9 ckpt-a.example\n" })
        {
            await File.WriteAllTextAsync(hosts, entry);
            var run = await CommandAsync("status");
            Assert.True(run.ExitCode == 0, run.Error);
        }

        _cluster.Started[0].Kill();
        await _cluster.Started[0].ExitCodeAsync();
        await _cluster.RunAsync(0);
        await relay.LogsAsync("so its last address 127.0.0.1 is used");
    }

    [Fact(DisplayName = "A relay that starts on a copy of a running relay's data directory leaves the original's sessions alone")]
    public async Task Copied_directory()
    {
        await _cluster.RunAsync(0);
        var original = Path.Combine(_cluster.Directory, "original");
        var copy = Directory.CreateDirectory(Path.Combine(_cluster.Directory, "copy")).FullName;
        var relay = _cluster.StartRelay(
            $"checkpoint.data-directory={original}", $"checkpoint.gateway.socket={_cluster.RelaySocket}", "checkpoint.http.endpoint=0");
        using var http = new HttpClient { BaseAddress = new((await relay.LogsAsync("metrics and probes")).Split(' ')[^1]) };
        await relay.ReadyAsync();
        await using var client = await CheckpointClient.ConnectAsync(
            new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = _cluster.RelaySocket, CallTimeout = HostUnderTest.Patience });
        var checkpoint = await client.OpenOrCreateAsync("calls", new());
        foreach (var file in Directory.GetFiles(original, "relay-*"))
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));

        await _cluster.StartRelay($"checkpoint.data-directory={copy}", $"checkpoint.gateway.socket={copy}/sock").ReadyAsync();

        await checkpoint.SetAsync("later", new byte[1]);
        Assert.Contains("checkpoint_relay_sessions_total 1\n", await http.GetStringAsync("/metrics"), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A relay keeps its certificate, and raises an alarm, until the hosts accept the renewed one")]
    public async Task Renewal()
    {
        using var authority = new TestAuthority(_cluster.Directory, "authority");
        using var stranger = new TestAuthority(_cluster.Directory, "stranger");
        _cluster.UseTls(authority.PemFile);
        await _cluster.Start(0, $"checkpoint.tls.certificate={authority.Issue("host")}").ReadyAsync();
        var relay = _cluster.StartRelay(
            "checkpoint.http.endpoint=0",
            "checkpoint.tls.enabled=on",
            $"checkpoint.tls.authority={authority.PemFile}",
            $"checkpoint.tls.certificate={authority.Issue("relay")}");
        using var http = new HttpClient { BaseAddress = new((await relay.LogsAsync("metrics and probes")).Split(' ')[^1]) };
        await relay.ReadyAsync();

        stranger.Issue("relay");
        Assert.Contains("through relay relay1", (await CommandAsync("status")).Out, StringComparison.Ordinal);
        await relay.LogsAsync("refuses the renewed certificate");
        Assert.True(await HasAlarmAsync());

        // No program connects now, so the relay has to try the certificate by itself.
        authority.Issue("relay");
        await Eventually.TrueAsync("the alarm ends", async () => !await HasAlarmAsync());

        async Task<bool> HasAlarmAsync() =>
            (await http.GetStringAsync("/metrics")).Contains("checkpoint_relay_certificate_refused 1\n", StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Before a relay has a host, the machine's boot goes on, and put and run --active wait")]
    public async Task Without_hosts()
    {
        using var manager = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        manager.Bind(new UnixDomainSocketEndPoint(Path.Combine(_cluster.Directory, "notify")));
        _cluster.Variables["NOTIFY_SOCKET"] = Path.Combine(_cluster.Directory, "notify");
        var relay = _cluster.StartRelay("checkpoint.http.endpoint=0");
        _cluster.Variables.Remove("NOTIFY_SOCKET");
        using var http = new HttpClient { BaseAddress = new((await relay.LogsAsync("metrics and probes")).Split(' ')[^1]) };
        var put = CommandAsync("put", "calls", "one", "text");
        await using var job = CliProcess.StartBuilt("run", "--socket", _cluster.RelaySocket, "--timeout", "1s", "--active", "job", "--", "echo", "led");
        await Eventually.TrueAsync("the programs have been refused for longer than the timeout of run", async () =>
            put.IsCompleted || System.Text.RegularExpressions.Regex.IsMatch(await http.GetStringAsync("/metrics"), @"refusals_total [3-9]\d"));

        await _cluster.RunAsync(0);

        Assert.Equal((0, ""), ((await put).ExitCode, (await put).Error));
        Assert.Equal("led\n", (await job.EndAsync()).Out);
        var buffer = new byte[1024];
        Assert.StartsWith("READY=1\nSTATUS=not ready: no host serves", Encoding.UTF8.GetString(buffer, 0, await manager.ReceiveAsync(buffer)));
    }

    [Fact(DisplayName = "'checkpoint relay' takes the place of the link that serve has left")]
    public async Task After_serve()
    {
        await _cluster.RunAsync(0);
        var link = DefaultSocket.OfServe(_cluster.Directory);
        Directory.CreateDirectory(Path.GetDirectoryName(link)!, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        File.CreateSymbolicLink(link, Path.Combine(_cluster.Directory, "gone.sock"));

        await using var relay = CliProcess.StartIn(
            $"HOME={_cluster.Directory} exec \"$@\"",
            "relay", _cluster.AddressOf(0), "--listen", link, "--secret-file", TestSecret.File, "--host-program", HostUnderTest.Assembly()[..^".dll".Length]);

        var line = "";
        while (line?.StartsWith("ready ", StringComparison.Ordinal) == false)
            line = await relay.Out.ReadLineAsync().WaitAsync(HostUnderTest.Patience);
        Assert.NotNull(line);
    }

    [Fact(DisplayName = "The secret of a connection string wins over the environment's, and a refusal names the file that was used")]
    public async Task Secret_file()
    {
        await _cluster.RunAsync(0);
        var other = Path.Combine(_cluster.Directory, "other-secret");
        await File.WriteAllTextAsync(other, new string('7', 64));
        File.SetUnixFileMode(other, UnixFileMode.UserRead);

        var named = await StatusAsync($"{_cluster.AddressOf(0)};SecretFile={TestSecret.File}");
        var inherited = await StatusAsync(_cluster.AddressOf(0));

        Assert.True(named.ExitCode == 0, named.Error);
        Assert.Contains(other, inherited.Error, StringComparison.Ordinal);

        Task<CliRun> StatusAsync(string host) =>
            CliRun.OfAsync(["status", "--host", host, "--timeout", "60s"], "", CancellationToken.None, new() { ["CHECKPOINT_SECRET_FILE"] = other });
    }

    private Task<CliRun> CommandAsync(params string[] arguments) =>
        CliRun.OfAsync([.. arguments, "--socket", _cluster.RelaySocket, "--timeout", "120s"]);
}
