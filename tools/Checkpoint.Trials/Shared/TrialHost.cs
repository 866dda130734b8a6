using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Checkpoint.Client;

namespace Checkpoint.Trials;

/// <summary>One <c>checkpointd</c> of a trial, which is ended and started again at the same address.</summary>
public sealed class TrialHost : IAsyncDisposable
{
    private const int SignalTerminate = 15;
    private const int SignalContinue = 18;
    private const int SignalStop = 19;

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(20);

    private readonly TrialSite _site;
    private readonly IReadOnlyList<TrialPlace> _places;
    private readonly int _index;
    private Process? _process;

    private TrialHost(TrialSite site, IReadOnlyList<TrialPlace> places, int index) =>
        (_site, _places, _index, Command) = (site, places, index, site.HostCommand);

    public string Name => $"node{_index + 1}";

    /// <summary>What its next start runs; the site's at first.</summary>
    public IReadOnlyList<string> Command { get; set; }

    /// <value>host:port</value>
    public string Address => string.Create(CultureInfo.InvariantCulture, $"{_places[_index].Address}:{_places[_index].Port}");

    public string Socket => Path.Combine(DataDirectory, "checkpoint.sock");

    /// <summary>For a .NET client that this host is the contact of.</summary>
    public CheckpointClientOptions ClientOptions => new()
    {
        ContactPoints = [Address],
        SecretFile = SecretFile,
        Tls = _site.ClientTls,
        ClientAddress = _site.ClientAddress,
    };

    /// <summary>Empty with mutual TLS, which proves as much.</summary>
    private string SecretFile => _site.ClientTls is null ? Path.Combine(_site.Directory, "secret") : "";

    private string DataDirectory => Path.Combine(_site.Directory, Name);

    /// <value>Null while it runs.</value>
    public int? ExitCode => _process is { HasExited: true } ended ? ended.ExitCode : null;

    /// <summary>It has become ready, has not been started anew since, and has not gone seconds without serving.</summary>
    public bool IsReady => File.Exists(Path.Combine(DataDirectory, "ready"));

    /// <summary>What all its runs have printed.</summary>
    public string LogFile => Path.Combine(_site.Directory, $"{Name}.log");

    /// <summary>All on loopback.</summary>
    public static IReadOnlyList<TrialHost> Of(TrialSite site, int count = TrialSite.Hosts) =>
        Of(site, TrialPlace.OnLoopback(count));

    public static IReadOnlyList<TrialHost> Of(TrialSite site, IReadOnlyList<TrialPlace> places) =>
        [.. places.Select((_, index) => new TrialHost(site, places, index))];

    /// <summary>On loopback, all different, free at this moment.</summary>
    public static IReadOnlyList<int> FreePorts(int count)
    {
        // Held open together, so that they differ.
        var listeners = Enumerable.Range(0, count).Select(_ => new TcpListener(IPAddress.Loopback, 0)).ToList();
        listeners.ForEach(listener => listener.Start());
        var ports = listeners.Select(listener => ((IPEndPoint)listener.LocalEndpoint).Port).ToList();
        listeners.ForEach(listener => listener.Dispose());
        return ports;
    }

    public void Start()
    {
        Directory.CreateDirectory(DataDirectory);
        File.Delete(Path.Combine(DataDirectory, "ready")); // Of the process that was killed.
        var own = _places[_index];
        var scheme = _site.ClientTls is null ? "akka.tcp" : "akka.ssl.tcp";
        string[] settings =
        [
            $"checkpoint.node-name={Name}",
            $"checkpoint.data-directory={DataDirectory}",
            .. _site.Journal,
            $"checkpoint.secret-file={SecretFile}",
            $"akka.remote.checkpoint-tcp.hostname={own.Address}",
            $"akka.remote.checkpoint-tcp.port={own.Port.ToString(CultureInfo.InvariantCulture)}",
            $"akka.cluster.seed-nodes=[{string.Join(',', _places.Select(place => $"\"{scheme}://checkpoint@{place.Address}:{place.Port}\""))}]",
            .. _site.Settings,
            .. own.Settings,
        ];

        // The shell becomes the host: its id is the host's.
        var start = new ProcessStartInfo("/bin/sh", ["-c", "exec \"$@\" </dev/null >>\"$0\" 2>&1", LogFile, .. own.Launcher, .. Command, "--config", _site.ConfigFile]);
        foreach (var setting in settings)
        {
            start.ArgumentList.Add("--set");
            start.ArgumentList.Add(setting);
        }

        _process = Process.Start(start)!;
        _site.OnStarted(_process);
    }

    /// <exception cref="TrialException">It has ended, or the time is over.</exception>
    public async Task ReadyAsync(CancellationToken cancel)
    {
        var since = Stopwatch.StartNew();
        while (!IsReady)
        {
            if (_process!.HasExited || since.Elapsed > _site.StartPatience)
                throw new TrialException($"{Name} has not become ready within {since.Elapsed.TotalSeconds:0.0} s; the end of {LogFile}:\n{Tail()}");
            await Task.Delay(Look, TimeProvider.System, cancel);
        }
    }

    /// <summary>Ends when the process that runs now has ended.</summary>
    public Task EndedAsync(CancellationToken cancel) => _process!.WaitForExitAsync(cancel);

    /// <summary>SIGTERM, and the end of the process.</summary>
    /// <returns>Its exit code; <c>checkpointd --help</c> lists them.</returns>
    public async Task<int> LeaveAsync(CancellationToken cancel)
    {
        var process = _process!;
        Signal(SignalTerminate);
        await process.WaitForExitAsync(cancel);
        return process.ExitCode;
    }

    /// <summary>SIGSTOP: the process stands still until <see cref="Continue"/>.</summary>
    public void Stop() => Signal(SignalStop);

    /// <summary>SIGCONT.</summary>
    public void Continue() => Signal(SignalContinue);

    /// <summary>SIGKILL. The process is gone when this ends.</summary>
    public void Kill()
    {
        if (_process is not { HasExited: false } process)
            return;
        process.Kill();
        process.WaitForExit();
    }

    public ValueTask DisposeAsync()
    {
        Kill();
        _process?.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Only fails when the process has ended already, which its exit code tells.</summary>
    private void Signal(int signal) => _ = kill(_process!.Id, signal);

    [DllImport("libc")]
    private static extern int kill(int process, int signal);

    private string Tail() => File.Exists(LogFile) ? string.Join('\n', File.ReadLines(LogFile).TakeLast(15)) : "(nothing)";
}
