using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Checkpoint.Launcher;

/// <summary>A real etcd with mutual TLS, set up as docs/THREE-MACHINES.md says. The programs come from the PATH.</summary>
/// <param name="directory">For the members' data and logs.</param>
/// <param name="authority">A PEM file.</param>
public sealed class EtcdMembers(string directory, IReadOnlyList<EtcdMembers.Place> places, string authority) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Process?[] _processes = new Process?[places.Count];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(1) };

    /// <summary>More options of each member.</summary>
    public IReadOnlyList<string> Options { get; init; } = [];

    public int Count => places.Count;

    /// <summary>What a host needs to use it, as <c>key=value</c>.</summary>
    public IReadOnlyList<string> Settings =>
        ["checkpoint.journal.kind=etcd", "checkpoint.journal.file=", $"checkpoint.journal.etcd.endpoints=[{string.Join(',', places.Select(place => $"\"{place.ClientUrl}\""))}]"];

    /// <summary>The value of etcd's option <c>--initial-cluster</c>.</summary>
    public string Cluster => string.Join(',', places.Select((place, index) => $"{NameOf(index)}={place.PeerUrl}"));

    private string Snapshot => Path.Combine(directory, "snapshot.db");

    /// <summary>Starts those that do not run, and waits until each has a leader.</summary>
    public async Task StartAsync(CancellationToken cancel)
    {
        Directory.CreateDirectory(directory);
        for (var index = 0; index < Count; index++)
            _processes[index] ??= Start(index);
        await UntilAsync(async () => (await MetricsAsync(cancel)).All(metrics => metrics.Contains("\netcd_server_has_leader 1", StringComparison.Ordinal)), cancel);
    }

    public async Task<int> LeaderAsync(CancellationToken cancel)
    {
        var leader = -1;
        await UntilAsync(async () => (leader = Array.FindIndex(await MetricsAsync(cancel), metrics => metrics.Contains("\netcd_server_is_leader 1", StringComparison.Ordinal))) >= 0, cancel);
        return leader;
    }

    /// <summary>SIGKILL. The processes are gone when this returns.</summary>
    public void Kill(params IEnumerable<int> members)
    {
        foreach (var index in members)
        {
            using var process = _processes[index];
            process?.Kill();
            process?.WaitForExit();
            _processes[index] = null;
        }
    }

    public void KillAll() => Kill(Enumerable.Range(0, Count));

    public void Send(int member, Signal signal) => _processes[member]!.Signal((PosixSignal)signal);

    /// <summary>Takes the snapshot for <see cref="RestoreAsync"/>.</summary>
    public Task SaveAsync(CancellationToken cancel) => ControlAsync(["snapshot", "save", Snapshot], cancel);

    /// <summary>Replaces all members' data by the snapshot, and starts them.</summary>
    public async Task RestoreAsync(CancellationToken cancel)
    {
        KillAll();
        var hasUtility = Environment.GetEnvironmentVariable("PATH")!.Split(':').Any(folder => File.Exists(Path.Combine(folder, "etcdutl"))); // From etcd 3.5 on.
        for (var index = 0; index < Count; index++)
        {
            Directory.Delete(DataOf(index), recursive: true);
            await RunAsync(hasUtility ? "etcdutl" : "etcdctl", ["snapshot", "restore", Snapshot, .. Identity(index)], cancel);
        }

        await StartAsync(cancel);
    }

    /// <summary>Runs <c>etcdctl</c> at the first member.</summary>
    public Task ControlAsync(string[] arguments, CancellationToken cancel) =>
        RunAsync("etcdctl", [$"--endpoints={places[0].ClientUrl}", $"--cacert={authority}", $"--cert={places[0].Certificate}", $"--key={places[0].Key}", .. arguments], cancel);

    public void Dispose()
    {
        KillAll();
        _http.Dispose();
    }

    private static string NameOf(int index) => FormattableString.Invariant($"member{index + 1}");

    private static async Task RunAsync(string program, string[] arguments, CancellationToken cancel)
    {
        var run = await Process.RunAndCaptureTextAsync(program, arguments, cancel);
        if (run.ExitStatus.ExitCode != 0)
            throw new InvalidOperationException($"{program} {string.Join(' ', arguments)}: {run.StandardOutput}{run.StandardError}");
    }

    private string DataOf(int index) => Path.Combine(directory, NameOf(index));

    private string[] Identity(int index) =>
        [$"--name={NameOf(index)}", $"--data-dir={DataOf(index)}", $"--initial-cluster={Cluster}", $"--initial-advertise-peer-urls={places[index].PeerUrl}"];

    private Process Start(int index)
    {
        var place = places[index];
        var start = new ProcessStartInfo("sh", [
            "-c", "exec \"$@\" >>\"$0\" 2>&1", $"{DataOf(index)}.log", .. place.Launcher, "etcd", .. Identity(index),
            $"--listen-peer-urls={place.PeerUrl}", $"--listen-client-urls={place.ClientUrl}", $"--advertise-client-urls={place.ClientUrl}", $"--listen-metrics-urls={place.MetricsUrl}",
            $"--cert-file={place.Certificate}", $"--key-file={place.Key}", $"--trusted-ca-file={authority}", "--client-cert-auth",
            $"--peer-cert-file={place.Certificate}", $"--peer-key-file={place.Key}", $"--peer-trusted-ca-file={authority}", "--peer-client-cert-auth",
            "--heartbeat-interval=50", "--election-timeout=250", "--pre-vote", "--auto-compaction-retention=1h", .. Options]);
        start.KillOnParentExit = true;
        return Process.Start(start)!;
    }

    /// <summary>Empty for a member that does not answer.</summary>
    private Task<string[]> MetricsAsync(CancellationToken cancel) => Task.WhenAll(places.Select(async place =>
    {
        try
        {
            return await _http.GetStringAsync(new Uri($"{place.MetricsUrl}/metrics"), cancel);
        }
        catch (Exception e) when (e is HttpRequestException || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            return "";
        }
    }));

    /// <summary>etcd has no event for this.</summary>
    private async Task UntilAsync(Func<Task<bool>> isSo, CancellationToken cancel)
    {
        for (var since = Stopwatch.StartNew(); !await isSo(); await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, cancel))
            if (since.Elapsed > Patience)
                throw new TimeoutException($"etcd has no leader; its logs are in {directory}");
    }

    /// <param name="Ports">For clients, for the other members, and for metrics.</param>
    /// <param name="Certificate">Empty for a member without TLS.</param>
    public sealed record Place(string Address, IReadOnlyList<int> Ports, string Certificate, string Key)
    {
        /// <summary>What starts a command there, as <c>ip netns exec NAME</c>.</summary>
        public IReadOnlyList<string> Launcher { get; init; } = [];

        public string ClientUrl => FormattableString.Invariant($"{Scheme}://{Address}:{Ports[0]}");

        public string PeerUrl => FormattableString.Invariant($"{Scheme}://{Address}:{Ports[1]}");

        public string MetricsUrl => FormattableString.Invariant($"http://{Address}:{Ports[2]}");

        private string Scheme => Certificate.Length == 0 ? "http" : "https";
    }
}
