using System.Net;

namespace Checkpoint.Demonstration;

/// <summary>
/// The three hosts. Like a service manager it restarts one that ends unplanned: on a starved machine hosts are evicted, or miss their
/// start-up limit.
/// </summary>
public sealed class HostGroup(DemonstrationOptions options, Action<string> say)
{
    public const int Size = 3;

    /// <summary>The exit code of checkpointd for which a restart does not help.</summary>
    private const int BadConfiguration = 2;

    /// <summary>
    /// Limits for a machine that may be starved. They do not slow the failover: the kernel says at once that a killed host of the same
    /// machine is dead.
    /// </summary>
    public static readonly IReadOnlyList<string> RelaxedTimeouts =
    [
        "checkpoint.replication.detection=10s", "checkpoint.replication.lease=3s", "checkpoint.startup-timeout=5m", "checkpoint.views.journal-timeout=30s",
        "checkpoint.journal.busy-timeout=30s", "checkpoint.gateway.handshake-timeout=1m", "checkpoint.sessions.silence-max=20s",
    ];

    /// <summary>Null where a host is not meant to run.</summary>
    private readonly HostProcess?[] _hosts = new HostProcess?[Size];

    /// <summary>For remoting, and then for the live pages. A host keeps its ports over restarts.</summary>
    private readonly IReadOnlyList<DnsEndPoint> _ports = HostLaunch.OnLoopback(2 * Size);

    /// <summary>Those that are no longer meant to run, and may not have ended yet.</summary>
    private readonly List<HostProcess> _released = [];

    public IReadOnlyList<DnsEndPoint> Members => [.. _ports.Take(Size)];

    public string LivePage => $"http://127.0.0.1:{_ports[Size].Port}/";

    /// <summary>Those that are meant to run.</summary>
    public IReadOnlyList<HostProcess> Running => [.. _hosts.OfType<HostProcess>()];

    public HostProcess? Find(string name) => Running.FirstOrDefault(host => host.Name == name);

    /// <returns>The names of those that it has started.</returns>
    public IReadOnlyList<string> StartMissing() =>
        [.. Enumerable.Range(0, Size).Where(index => _hosts[index] is null).Select(index => (_hosts[index] = Start(index)).Name)];

    /// <summary>From now on this host is not restarted.</summary>
    public void Release(HostProcess host)
    {
        _hosts[Array.IndexOf(_hosts, host)] = null;
        _released.Add(host);
    }

    public async Task KillAllAsync()
    {
        foreach (var host in Running.Concat(_released))
        {
            host.Send(Signal.Kill);
            await host.ExitCodeAsync(CancellationToken.None);
        }
    }

    /// <returns>How many it has restarted.</returns>
    /// <exception cref="InvalidOperationException">One refuses its configuration.</exception>
    public int RestartEnded()
    {
        var ended = Running.Where(host => host.HasExited).ToList();
        foreach (var host in ended)
        {
            if (host.Process.ExitCode == BadConfiguration)
                throw new InvalidOperationException($"{host.Name} refuses its configuration; {host.LogTail()}");
            say($"{host.Name} ended with {host.Process.ExitCode}; it is restarted");
            var index = Array.IndexOf(_hosts, host);
            _hosts[index] = Start(index);
            host.Dispose();
        }

        return ended.Count;
    }

    private HostProcess Start(int index)
    {
        var file = Path.Combine(options.Directory, $"node{index + 1}.conf");
        File.WriteAllText(file, $"akka.remote.checkpoint-tcp.hostname = \"127.0.0.1\"\ncheckpoint.http.endpoint = {_ports[Size + index].Port}\n");
        var host = HostProcess.StartWithLogFile(new HostLaunch
        {
            Command = DotNetProgram.Command(options.HostProgram),
            ConfigFile = file,
            ClusterDirectory = options.Directory,
            Members = Members,
            Index = index,
            OutlivesParent = true, // run.sh reads the counts from the hosts afterwards, and may keep them.
            SecretFile = options.SecretFile,
            Settings = [.. RelaxedTimeouts, "checkpoint.store.level=background", $"checkpoint.journal.file={Path.Combine(options.Directory, "journal", "journal.db")}"],
        });
        PidFile.Append(options.PidFile, host.Pid, host.Name);
        return host;
    }
}
