using System.Globalization;
using System.Net;

namespace Checkpoint.Launcher;

/// <summary>How to start one host of a cluster on this machine.</summary>
public sealed record HostLaunch
{
    /// <summary>
    /// The <c>checkpointd</c> program, after any wrappers that exec it, such as <c>prlimit</c> or <c>ip netns exec NAME</c>.
    /// </summary>
    public required IReadOnlyList<string> Command { get; init; }

    public required string ConfigFile { get; init; }

    /// <summary>Holds the files of all hosts. Keep it short: it is the start of socket paths.</summary>
    public required string ClusterDirectory { get; init; }

    /// <summary>Where each host of the cluster listens. All of them are seed nodes.</summary>
    public required IReadOnlyList<DnsEndPoint> Members { get; init; }

    /// <summary>This host's position in <see cref="Members"/>.</summary>
    public required int Index { get; init; }

    /// <summary>Empty with mutual TLS, which needs no secret.</summary>
    public required string SecretFile { get; init; }

    /// <summary>Selects the scheme of the seed nodes. The TLS keys themselves belong in <see cref="Settings"/>.</summary>
    public bool UsesTls { get; init; }

    /// <summary>Further settings, each <c>key=value</c>. A later one overrides an earlier one.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    /// <summary>Environment variables in addition to those of this process.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>();

    /// <summary>Starts a relay to <see cref="Members"/> instead of a host. <see cref="Index"/> is then its number among the relays.</summary>
    public bool IsRelay { get; init; }

    /// <summary>As <see cref="IsRelay"/>, for a mirror.</summary>
    public bool IsMirror { get; init; }

    /// <summary>Otherwise the kernel kills the host when this process ends, unless a wrapper has changed its user or group.</summary>
    public bool OutlivesParent { get; init; }

    public string Name => $"{Role}{Index + 1}";

    /// <value>host:port</value>
    public string Address => AddressOf(Members[Index]);

    public string DataDirectory => Path.Combine(ClusterDirectory, Name);

    public string Socket => Path.Combine(DataDirectory, "checkpoint.sock");

    /// <summary>Exists while the host serves, and stays behind if the host is killed.</summary>
    public string ReadyFile => Path.Combine(DataDirectory, "ready");

    /// <summary>Where <see cref="HostProcess.StartWithLogFile"/> appends the output of each run.</summary>
    public string LogFile => Path.Combine(ClusterDirectory, $"{Name}.log");

    /// <summary>Everything that overrides <see cref="ConfigFile"/>, each <c>key=value</c>.</summary>
    public IReadOnlyList<string> Overrides =>
    [
        $"checkpoint.node-name={Name}",
        $"checkpoint.data-directory={DataDirectory}",
        $"checkpoint.secret-file={SecretFile}",
        .. Network,
        .. Settings,
    ];

    private string Role => this switch
    {
        { IsRelay: true } => "relay",
        { IsMirror: true } => "mirror",
        _ => "node",
    };

    private string[] Network => IsRelay || IsMirror ? [$"checkpoint.{Role}.hosts=[{string.Join(',', Members.Select(member => $"\"{AddressOf(member)}\""))}]"] :
    [
        string.Create(CultureInfo.InvariantCulture, $"akka.remote.checkpoint-tcp.port={Members[Index].Port}"),
        $"akka.cluster.seed-nodes=[{string.Join(',', Members.Select(member => $"\"{Scheme}://checkpoint@{AddressOf(member)}\""))}]",
    ];

    private string Scheme => UsesTls ? "akka.ssl.tcp" : "akka.tcp";

    /// <summary>Members at free loopback ports.</summary>
    public static IReadOnlyList<DnsEndPoint> OnLoopback(int count) => [.. LoopbackPorts.Free(count).Select(port => new DnsEndPoint("127.0.0.1", port))];

    private static string AddressOf(DnsEndPoint member) => string.Create(CultureInfo.InvariantCulture, $"{member.Host}:{member.Port}");
}
