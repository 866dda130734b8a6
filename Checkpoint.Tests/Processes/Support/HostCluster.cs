using System.Net;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Processes;

/// <summary>
/// Real hosts on this machine: free loopback ports, one directory for all that they write. They are started from
/// <c>hocon/node1.conf</c> as it is committed, with what must differ overridden.
/// </summary>
public sealed class HostCluster : IAsyncDisposable
{
    public const string InMemory = "checkpoint.store.level=memory";

    private readonly IReadOnlyList<DnsEndPoint> _members;
    private readonly IReadOnlyList<string> _times;
    private readonly string? _logs = RunningTests.LogDirectory;
    private readonly List<HostUnderTest> _started = [];
    private readonly Dictionary<string, string> _environment = [];
    private bool _usesTls;

    private HostCluster(int size, IReadOnlyList<string> times)
    {
        _times = times;
        Directory = System.IO.Directory.CreateTempSubdirectory("ckpt-").FullName;
        _members = HostLaunch.OnLoopback(size);
    }

    /// <summary>Short, since it is the head of socket paths.</summary>
    public string Directory { get; }

    /// <summary>More settings for every host started from now on.</summary>
    public List<string> Settings { get; } = [];

    /// <summary>Comes before <see cref="Settings"/>. Most specs need no store; empty leaves the level unset.</summary>
    public IReadOnlyList<string> Level { get; set; } = [InMemory];

    /// <summary>Variables of every host started from now on.</summary>
    public IDictionary<string, string> Variables => _environment;

    /// <summary>What starts every host from now on in its own place, as <c>prlimit --nofile=600</c>; empty: nothing does.</summary>
    public IReadOnlyList<string> Launcher { get; set; } = [];

    /// <summary>The checkpointd of every host started from now on; null for this build.</summary>
    public string? Program { get; set; }

    /// <summary>Every process that was started, ended ones included.</summary>
    public IReadOnlyList<HostUnderTest> Started => _started;

    /// <summary>With the long lease and detection time of <see cref="TestTimes"/>.</summary>
    public static HostCluster Of(int size) => new(size, TestTimes.Settings);

    /// <inheritdoc cref="TestTimes.ShortSettings"/>
    public static HostCluster WithShortTimes(int size, TimeSpan lease, TimeSpan detection) => new(size, TestTimes.ShortSettings(lease, detection));

    /// <summary>Hosts started from now on speak mutual TLS and trust this authority only. Each needs its <c>checkpoint.tls.certificate</c>.</summary>
    public void UseTls(string authorityFile)
    {
        _usesTls = true;
        Settings.AddRange(["checkpoint.tls.enabled=on", $"checkpoint.tls.authority={authorityFile}"]);
    }

    /// <summary>Starts all hosts at once and waits until each is ready.</summary>
    public async Task<IReadOnlyList<HostUnderTest>> StartAllAsync()
    {
        var hosts = Enumerable.Range(0, _members.Count).Select(index => Start(index)).ToList();
        await Task.WhenAll(hosts.Select(host => host.ReadyAsync()));
        return hosts;
    }

    /// <summary>Starts host <paramref name="index"/> (again: at the same address, with the same directory).</summary>
    public HostUnderTest Start(int index, params string[] settings) => StartRedirected(index, "", settings);

    /// <param name="redirections">As a shell has them; see <see cref="HostProcess.StartWithPipes"/>.</param>
    public HostUnderTest StartRedirected(int index, string redirections, params string[] settings) =>
        Start(LaunchOf(index, settings), redirections);

    /// <summary>Starts the relay (again), which is given the first host.</summary>
    public HostUnderTest StartRelay(params string[] settings) =>
        Start(LaunchOf(0) with { IsRelay = true, Members = [_members[0]], ConfigFile = "/dev/null", Settings = settings }, "");

    public string RelaySocket => (LaunchOf(0) with { IsRelay = true }).Socket;

    public string MirrorSocket => (LaunchOf(0) with { IsMirror = true }).Socket;

    public HostUnderTest StartMirror(params string[] settings) =>
        Start(LaunchOf(0) with { IsMirror = true, ConfigFile = "/dev/null", Settings = settings }, "");

    /// <summary>With a file of the spec's own, which includes the committed one.</summary>
    public HostUnderTest StartFrom(int index, string file) => Start(LaunchOf(index) with { ConfigFile = file }, "");

    /// <summary>What host <paramref name="index"/> is told besides the committed file, as lines of a file.</summary>
    public IEnumerable<string> LinesOf(int index) => LaunchOf(index).Overrides
        .Select(setting => setting.Split('=', 2))
        .Select(setting => setting[1].StartsWith('[') ? $"{setting[0]} = {setting[1]}" : $"{setting[0]} = \"{setting[1]}\"");

    public string AddressOf(int index) => LaunchOf(index).Address;

    public string DataDirectory(int index) => LaunchOf(index).DataDirectory;

    public string SocketPath(int index) => LaunchOf(index).Socket;

    /// <summary>By the file <c>ready</c>, for hosts whose output is elsewhere.</summary>
    public Task ReadyFileAsync(int index) => _started.Last(host => host.Name == LaunchOf(index).Name).ReadyFileAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _started)
            await host.DisposeAsync();
        KeepLogs();
        System.IO.Directory.Delete(Directory, recursive: true);
    }

    private HostUnderTest Start(HostLaunch launch, string redirections)
    {
        var host = new HostUnderTest(launch, redirections);
        _started.Add(host);
        return host;
    }

    /// <summary>For who has to find out why a run failed: test.sh names a directory.</summary>
    private void KeepLogs()
    {
        if (_logs is null)
            return;

        var directory = System.IO.Directory.CreateDirectory(Path.Combine(_logs, Path.GetFileName(Directory))).FullName;
        foreach (var host in _started)
            File.WriteAllLines(Path.Combine(directory, $"{host.Name}-{host.Pid}.log"), host.Log);
    }

    private HostLaunch LaunchOf(int index, params string[] settings) => new()
    {
        Command = Program is null ? [.. Launcher, "dotnet", "exec", HostUnderTest.Assembly()] : [.. Launcher, Program],
        ConfigFile = Repository.PathOf("hocon/node1.conf"),
        ClusterDirectory = Directory,
        Members = _members,
        Index = index,
        SecretFile = TestSecret.File,
        UsesTls = _usesTls,
        Settings = [$"checkpoint.journal.file={Path.Combine(Directory, "journal.db")}", .. _times, .. Level, .. Settings, .. settings],
        // test.sh turns off the runtime's W^X, for speed. It takes descriptors and address space, so a host with limits gets it back.
        Variables = Launcher.Count == 0 ? _environment : new(_environment) { ["DOTNET_EnableWriteXorExecute"] = "1" },
    };

    public static int[] FreePorts(int count) => LoopbackPorts.Free(count);
}
