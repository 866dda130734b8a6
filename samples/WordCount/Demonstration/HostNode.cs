using System.Diagnostics;

namespace WordCount.Demonstration;

/// <summary>One <c>checkpointd</c>. It writes to a log file of its own, so that it can outlive the demonstration.</summary>
public sealed class HostNode : ChildProcess
{
    /// <summary>
    /// Limits for a machine that may be starved. They do not slow the failover: the kernel says at once that a killed host of the same machine is dead.
    /// </summary>
    private static readonly string[] Patience =
    [
        "checkpoint.replication.detection=10s", "checkpoint.replication.lease=3s", "checkpoint.startup-timeout=5m", "checkpoint.views.journal-timeout=30s",
        "checkpoint.journal.busy-timeout=30s", "checkpoint.gateway.handshake-timeout=1m", "checkpoint.sessions.silence-max=20s",
    ];

    private readonly string _directory;

    private HostNode(string name, string directory, string logFile, ProcessStartInfo start, string pidFile)
        : base(name, start, pidFile) => (_directory, LogFile) = (directory, logFile);

    public string LogFile { get; }

    public string Socket => Path.Combine(_directory, "checkpoint.sock");

    public bool IsReady => File.Exists(Path.Combine(_directory, "ready")) && !HasExited;

    /// <summary>What hosts and managed workers prove to each other to know.</summary>
    public static string SecretFile(DemonstrationOptions options) => Path.Combine(options.Directory, "secret");

    public static HostNode Start(DemonstrationOptions options, ClusterPorts ports, int index)
    {
        var name = $"node{index + 1}";
        var directory = Path.Combine(options.Directory, name);
        var log = Path.Combine(options.Directory, $"{name}.log");
        Directory.CreateDirectory(directory);
        File.Delete(Path.Combine(directory, "ready")); // Of a run that was killed.
        string[] settings =
        [
            .. Patience,
            $"checkpoint.data-directory={directory}",
            $"checkpoint.journal.file={Path.Combine(options.Directory, "journal", "journal.db")}",
            $"checkpoint.secret-file={SecretFile(options)}",
            $"akka.remote.checkpoint-tcp.port={ports[index]}",
            $"akka.cluster.seed-nodes=[{string.Join(',', ports.All.Select(port => $"\"akka.tcp://checkpoint@127.0.0.1:{port}\""))}]",
        ];

        // The shell becomes the host: its id is the host's.
        var start = new ProcessStartInfo("/bin/sh", ["-c", "exec \"$@\" </dev/null >>\"$0\" 2>&1", log, options.HostProgram, "--config", $"{options.Hocon}/{name}.conf"]);
        foreach (var setting in settings)
        {
            start.ArgumentList.Add("--set");
            start.ArgumentList.Add(setting);
        }

        return new HostNode(name, directory, log, start, options.PidFile);
    }

    public string Tail() => File.Exists(LogFile) ? string.Join('\n', File.ReadLines(LogFile).TakeLast(15)) : "(nothing)";
}
