using System.Diagnostics;
using Checkpoint.Client;
using Checkpoint.Launcher;

namespace Checkpoint.Trials.Upgrades;

/// <summary>A rolling upgrade from the previous release; upgrade.sh lists the steps.</summary>
public sealed class UpgradeTrial : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>What a host logs when it cannot read what another release has sent or stored.</summary>
    private static readonly string[] Misreadings = ["Dropped a message", "did not take a", "could not be encoded", "serializ", "damaged"];

    private readonly TrialSite _site;
    private readonly EtcdMembers? _etcd;
    private readonly IReadOnlyList<TrialHost> _hosts;
    private readonly UpgradeLoad _load;
    private readonly TextWriter _output;
    private int _oldRuns;

    /// <param name="certificates">With them the journal is etcd, and all connections have TLS.</param>
    public UpgradeTrial(TrialSite site, TrialCertificates? certificates, string programs, int seed, TextWriter output)
    {
        site = site with { Settings = ["checkpoint.store.level=background"] };
        if (certificates is not null)
        {
            var file = certificates.FileOf("node");
            EtcdMembers.Place member = new("127.0.0.1", LoopbackPorts.Free(3), file, file);
            _etcd = new(Path.Combine(site.Directory, "etcd"), [member], certificates.FileOf("authority"));
            site = site with { Journal = _etcd.Settings, Settings = [.. site.Settings, certificates.SettingOf("node")] };
            site = certificates.On(site, "127.0.0.1");
        }

        (_site, _hosts, _output) = (site, TrialHost.Of(site), output);
        _load = new UpgradeLoad(_hosts, programs, seed, output);
    }

    /// <summary>The build output of the previous release.</summary>
    public required string Previous { get; init; }

    /// <summary>The command line of this release.</summary>
    public required string Tool { get; init; }

    private string[] Old => [$"{Previous}/Checkpoint.Host/release/checkpointd"];

    private IReadOnlyList<string> New => _site.HostCommand;

    private string[] Credentials => _site.ClientTls is { } tls
        ? ["--certificate", tls.Certificate]
        : ["--secret-file", _hosts[0].ClientOptions.SecretFile];

    /// <returns>The longest gap of the planned steps.</returns>
    /// <exception cref="TrialException">Something was wrong.</exception>
    public async Task<TimeSpan> RunAsync(CancellationToken cancel)
    {
        var (one, two, three) = (_hosts[0], _hosts[1], _hosts[2]);
        await (_etcd?.StartAsync(cancel) ?? Task.CompletedTask);
        await Task.WhenAll(_hosts.Select(host => StartAsync(host, Old, cancel)));
        await _load.StartAsync(cancel);

        await RestartAsync("upgrade", one, New, cancel);
        await ExpectAsync(one, [Tool, "status"], 0, "protocol 4; it can rise to 5 after the upgrade of node2, node3", cancel);
        await ExpectAsync(one, [Tool, "upgrade", "--force"], 1, "still runs release 0.3", cancel);
        await ExpectAsync(two, [Tool, "upgrade"], 1, "nothing was done", cancel);
        await UseOldProgramsAsync(one, cancel);
        await ExpectNoTransactionsAsync(one, cancel);
        await ExpectNoTransactionsAsync(two, cancel);

        // Sharding's coordinator runs on the oldest member, so these three steps move it to the new release and back.
        await KillAsync("kill the old primary", two, cancel);
        await RestartAsync("restart", three, Old, cancel);
        await KillAsync("kill the new primary", one, cancel);

        await RestartAsync("downgrade", one, Old, cancel);
        foreach (var host in _hosts)
            await RestartAsync("upgrade", host, New, cancel);
        await using var relay = two.Relay(0);
        relay.Start();
        await ExpectLogAsync(relay, "relays need host protocol 5", cancel);
        await _load.StepAsync("raise", null, isPlanned: true, () => ExpectAsync(two, [Tool, "upgrade"], 0, "from 4 to 5", cancel), cancel);
        await UseOldProgramsAsync(two, cancel);
        await relay.ReadyAsync(cancel);
        await UseOldProgramsAsync(relay, cancel);
        relay.Kill();
        await _load.StepAsync($"old binary on {three.Name}", three, isPlanned: true, () => TryOldBinaryAsync(three, cancel), cancel);
        await _load.EndAsync();
        await ExpectAsync(one, [Tool, "verify"], 0, " 0 with replicas that differ", cancel);
        return _load.LongestGap;
    }

    public async ValueTask DisposeAsync()
    {
        await _load.DisposeAsync();
        foreach (var host in _hosts)
            await host.DisposeAsync();
        _etcd?.Dispose();
    }

    private static Task StartAsync(TrialHost host, IReadOnlyList<string> release, CancellationToken cancel)
    {
        host.Command = release;
        host.Start();
        return host.ReadyAsync(cancel);
    }

    private static async Task ExpectLogAsync(TrialHost process, string text, CancellationToken cancel)
    {
        for (var left = 600; !File.Exists(process.LogFile) || !File.ReadAllText(process.LogFile).Contains(text, StringComparison.Ordinal); left--)
        {
            if (left == 0)
                throw new TrialException($"{process.LogFile} does not say: {text}");
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, cancel);
        }
    }

    private static async Task ExpectNoTransactionsAsync(TrialHost host, CancellationToken cancel)
    {
        await using var client = await CheckpointClient.ConnectAsync(new() { Transport = ClientTransport.Socket, SocketPath = host.Socket }, cancel);
        await using var checkpoint = await client.OpenOrCreateAsync("transactions", cancel: cancel);
        var commit = checkpoint.CommitAsync(new CheckpointTransaction().Delete("a"), cancel).AsTask();
        await commit.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (commit.Exception?.InnerException is not CheckpointException { Status: AisStatus.NotSupported })
            throw new TrialException($"{host.Name} has not refused a transaction at protocol 4: {commit.Exception?.Message}");
    }

    private static async Task StopAsync(TrialHost host, CancellationToken cancel)
    {
        if (await host.LeaveAsync(cancel) is not 0 and var code)
            throw new TrialException($"{host.Name} stopped with exit code {code}");
    }

    private static async Task ExpectAsync(TrialHost host, string[] command, int exitCode, string text, CancellationToken cancel)
    {
        var run = await ProgramRun.OfAsync(host.Socket, command, cancel);
        if (run.ExitCode != exitCode || !run.Text.Contains(text, StringComparison.Ordinal))
            throw new TrialException($"{string.Join(' ', command)} at {host.Name}: expected {exitCode} and '{text}', got {run}");
    }

    private Task RestartAsync(string name, TrialHost host, IReadOnlyList<string> release, CancellationToken cancel) =>
        _load.StepAsync($"{name} {host.Name}", host, isPlanned: true, async () =>
        {
            await StopAsync(host, cancel);
            await RejoinAsync(host, release, cancel);
        }, cancel);

    private Task KillAsync(string name, TrialHost host, CancellationToken cancel) =>
        _load.StepAsync($"{name} {host.Name}", host, isPlanned: false, () =>
        {
            host.Kill();
            return RejoinAsync(host, host.Command, cancel);
        }, cancel);

    private async Task RejoinAsync(TrialHost host, IReadOnlyList<string> release, CancellationToken cancel)
    {
        await StartAsync(host, release, cancel);
        string[] signal = [Tool, "status", "--expect", "3", "--host", host.Address, .. Credentials];
        for (var since = Stopwatch.StartNew(); await ProgramRun.OfAsync(host.Socket, signal, cancel) is { ExitCode: not 0 } run;)
            if (since.Elapsed > Patience)
                throw new TrialException($"no signal to go on within {Patience}: {run.Text}");
        foreach (var line in _hosts.SelectMany(any => File.ReadLines(any.LogFile)))
            if (Misreadings.Any(words => line.Contains(words, StringComparison.OrdinalIgnoreCase)))
                throw new TrialException(line);
    }

    private async Task TryOldBinaryAsync(TrialHost host, CancellationToken cancel)
    {
        await StopAsync(host, cancel);
        host.Command = Old;
        host.Start();
        await Task.WhenAny(host.EndedAsync(cancel), Task.Delay(Patience, TimeProvider.System, cancel));
        var refusal = File.ReadLines(host.LogFile).FirstOrDefault(line => line.Contains("view of version 5", StringComparison.Ordinal));
        if (host.ExitCode is null or 0 || refusal is null)
            throw new TrialException($"the old binary was not refused; see {host.LogFile}");
        _output.WriteLine($"refused with exit code {host.ExitCode}: {refusal.Split(" | ")[0]}");
        await RejoinAsync(host, New, cancel);
    }

    /// <summary>The C programs of the load use the old library throughout.</summary>
    private async Task UseOldProgramsAsync(TrialHost host, CancellationToken cancel)
    {
        var (tool, text) = ($"{Previous}/Checkpoint.Cli/release/checkpoint", $"run {++_oldRuns}");
        await ExpectAsync(host, [$"{Previous}/Hello/release/Hello"], 0, $"Alice has talked for {10 * _oldRuns} s", cancel);
        await ExpectAsync(host, [tool, "status", "--expect", "3"], 0, "3 of 3 hosts", cancel);
        await ExpectAsync(host, [tool, "put", "calls", "note", text], 0, "", cancel);
        await ExpectAsync(host, [tool, "get", "calls", "note", "--host", host.Address, .. Credentials], 0, text, cancel);
        await ExpectAsync(host, [tool, "verify", "calls"], 0, "no difference", cancel);
    }
}
