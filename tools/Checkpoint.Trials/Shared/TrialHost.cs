using System.Net;

namespace Checkpoint.Trials;

/// <summary>One <c>checkpointd</c> of a trial, which is ended and started again at the same address.</summary>
public sealed class TrialHost : IAsyncDisposable
{
    private readonly TrialSite _site;
    private readonly TrialPlace _place;
    private readonly HostLaunch _launch;
    private HostProcess? _run;

    private TrialHost(TrialSite site, IReadOnlyList<TrialPlace> places, int index)
    {
        (_site, _place, Command) = (site, places[index], site.HostCommand);
        _launch = new HostLaunch
        {
            Command = Command,
            ConfigFile = site.ConfigFile,
            ClusterDirectory = site.Directory,
            Members = [.. places.Select(place => new DnsEndPoint(place.Address, place.Port))],
            Index = index,
            SecretFile = site.ClientTls is null ? Path.Combine(site.Directory, "secret") : "",
            UsesTls = site.ClientTls is not null,
            Settings =
            [
                .. site.Journal,
                $"akka.remote.checkpoint-tcp.hostname={_place.Address}",
                "checkpoint.store.level=memory", // A trial that needs stores names its level.
                .. site.Settings,
                .. _place.Settings,
            ],
        };
    }

    private TrialHost(TrialHost host, HostLaunch launch, TrialPlace? place = null) =>
        (_site, _place, Command, _launch) = (host._site, place ?? host._place, host.Command, launch);

    public string Name => _launch.Name;

    /// <summary>What its next start runs; the site's at first.</summary>
    public IReadOnlyList<string> Command { get; set; }

    /// <value>host:port</value>
    public string Address => _launch.Address;

    public string Socket => _launch.Socket;

    /// <summary>For a .NET client that this host is the contact of.</summary>
    public CheckpointClientOptions ClientOptions => new()
    {
        ContactPoints = [Address],
        SecretFile = _launch.SecretFile,
        Tls = _site.ClientTls,
        ClientAddress = _site.ClientAddress,
    };

    /// <summary>For a .NET client on this host's machine, which waits for the host when that is away.</summary>
    public CheckpointClientOptions LocalOptions => new() { Transport = ClientTransport.Socket, SocketPath = Socket };

    /// <summary>The same without polling, for trials that need the cores for the hosts.</summary>
    public CheckpointClientOptions QuietOptions => LocalOptions with { BusyPoll = TimeSpan.Zero };

    public string StoreDirectory => Path.Combine(_launch.DataDirectory, "store");

    /// <value>Null while it runs.</value>
    public int? ExitCode => _run?.Process is { HasExited: true } ended ? ended.ExitCode : null;

    /// <summary>It has become ready, has not been started anew since, and has not gone seconds without serving.</summary>
    public bool IsReady => File.Exists(_launch.ReadyFile);

    /// <summary>Of the process that runs now.</summary>
    public (TimeSpan Cpu, long ResidentBytes) Usage
    {
        get
        {
            _run!.Process.Refresh();
            return (_run.Process.TotalProcessorTime, _run.Process.WorkingSet64);
        }
    }

    /// <summary>Of the process that runs now.</summary>
    public int Pid => _run!.Pid;

    /// <summary>What all its runs have printed.</summary>
    public string LogFile => _launch.LogFile;

    /// <summary>For a .NET client that goes on at another of these hosts when its own ends.</summary>
    public static CheckpointClientOptions ContactOf(IReadOnlyList<TrialHost> hosts, string client) =>
        hosts[0].ClientOptions with { ContactPoints = [.. hosts.Select(host => host.Address)], ClientName = client };

    public static TimeSpan CpuOf(IEnumerable<TrialHost> hosts) => TimeSpan.FromTicks(hosts.Sum(host => host.Usage.Cpu.Ticks));

    public static IReadOnlyList<TrialHost> Of(TrialSite site, IReadOnlyList<TrialPlace> places) =>
        [.. places.Select((_, index) => new TrialHost(site, places, index))];

    /// <summary>A relay for this host's cluster, with its credentials.</summary>
    public TrialHost Relay(int index, params string[] settings) => new(this, _launch with
    {
        IsRelay = true,
        Index = index,
        ConfigFile = "/dev/null",
        Settings = [.. _launch.Settings.Where(setting => setting.StartsWith("checkpoint.tls.", StringComparison.Ordinal)), .. settings],
    });

    /// <summary>A mirror of this host's cluster, in another place.</summary>
    public TrialHost Mirror(TrialPlace place) => new(this, Relay(0, [.. place.Settings])._launch with { IsRelay = false, IsMirror = true }, place);

    public void Start()
    {
        if (!_site.HasProbation && _run is not null && Directory.Exists(_launch.DataDirectory))
            File.Delete(Path.Combine(_launch.DataDirectory, "departures"));
        _run = HostProcess.StartWithLogFile(_launch with { Command = [.. _place.Launcher, .. Command] });
    }

    /// <exception cref="TrialException">It has ended, or the time is over.</exception>
    public async Task ReadyAsync(CancellationToken cancel)
    {
        var since = Stopwatch.StartNew();
        if (!await _run!.WaitForReadyFileAsync(_site.StartPatience, cancel))
            throw new TrialException($"{Name} {(ExitCode is { } code ? $"has ended with {code} after" : "has not become ready within")} "
                + $"{since.Elapsed.TotalSeconds:0.0} s; {_run.LogTail()}");
    }

    /// <summary>One call, by a client of its own.</summary>
    public async ValueTask<T> AskAsync<T>(SessionProtocol.Command command, CancellationToken cancel)
        where T : SessionProtocol.Result
    {
        await using var client = await CheckpointClient.ConnectAsync(QuietOptions, cancel);
        return await client.Calls.CallAsync<T>(command, cancel);
    }

    /// <returns>The first line of its log with that text, or null.</returns>
    public string? LineWith(string text) =>
        File.Exists(LogFile) ? File.ReadLines(LogFile).FirstOrDefault(line => line.Contains(text, StringComparison.Ordinal)) : null;

    /// <summary>The sum of these fields of /proc/PID/status; 0 unless it runs.</summary>
    public long StatusBytes(params string[] fields) => _run is not { HasExited: false } run ? 0 : File.ReadLines($"/proc/{run.Pid}/status")
        .Sum(line => line.Split() is [var field, .., var size, _] && fields.Contains(field) ? long.Parse(size) << 10 : 0);

    /// <summary>Ends when the process that runs now has ended.</summary>
    public Task EndedAsync(CancellationToken cancel) => _run!.ExitCodeAsync(cancel);

    /// <summary>SIGTERM, and the end of the process.</summary>
    /// <returns>Its exit code; <c>checkpointd --help</c> lists them.</returns>
    public Task<int> LeaveAsync(CancellationToken cancel)
    {
        var run = _run!;
        run.Send(Signal.Term);
        return run.ExitCodeAsync(cancel);
    }

    /// <summary>SIGSTOP: the process stands still until <see cref="Continue"/>.</summary>
    public void Stop() => _run!.Send(Signal.Stop);

    /// <summary>SIGCONT.</summary>
    public void Continue() => _run!.Send(Signal.Cont);

    /// <summary>SIGKILL. The process is gone when this ends.</summary>
    public void Kill()
    {
        if (_run is not { HasExited: false } run)
            return;
        run.Send(Signal.Kill);
        run.Process.WaitForExit();
    }

    public ValueTask DisposeAsync()
    {
        Kill();
        _run?.Dispose();
        return ValueTask.CompletedTask;
    }
}
