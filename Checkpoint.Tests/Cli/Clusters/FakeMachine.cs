using System.Net;
using System.Text.Json.Nodes;
using Checkpoint.Cli;
using Checkpoint.Cli.Clusters;
using Checkpoint.Tests.Tidy;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Cli.Clusters;

/// <summary>The machine c.example just after the installation of the packages, and the etcd of a.example and b.example.</summary>
internal sealed class FakeMachine : ILocalSystem
{
    private readonly FakeTimeProvider _clock = new();
    private int _lastId;

    public FakeMachine(string root)
    {
        Root = root;
        Put("/run/systemd/system/unit", "");
        Put("/etc/checkpoint/node.conf", File.ReadAllText(Repository.PathOf("packaging/node.conf")));
        Put("/etc/default/etcd", "## Only comments\n");
        Put("/var/lib/etcd/default/member/wal/0", "");
        Put("/var/lib/checkpoint/store/content.db", "single");
        AddMember("a");
        AddMember("b");
    }

    public string Root { get; }

    public TimeProvider Clock => _clock;

    public Dictionary<string, string> Names { get; } = new() { ["a.example"] = "192.0.2.1", ["b.example"] = "192.0.2.2", ["c.example"] = "192.0.2.3" };

    public Dictionary<string, string> Units { get; } = new() { ["checkpointd"] = "active", ["etcd"] = "active", ["checkpoint-mirror"] = "inactive" };

    public HashSet<int> Ports { get; } = [];

    /// <summary>The machines whose etcd answers.</summary>
    public HashSet<string> Running { get; } = ["127.0.0.1", "a.example", "b.example", "c.example"];

    /// <summary>The names of the members that the others hear from.</summary>
    public HashSet<string> Connected { get; } = ["a", "b"];

    public List<JsonObject> Members { get; } = [];

    /// <summary>The commands and requests that have changed something.</summary>
    public List<string> Changes { get; } = [];

    /// <summary>A command with this argument fails.</summary>
    public string? FailingArgument { get; set; }

    public string HostStateAfterStart { get; set; } = "active";

    public string UnitFileState { get; set; } = "enabled";

    public int ForeignKeys { get; set; }

    public bool HasLeader { get; set; } = true;

    /// <summary>The other members accept only this one, if it is set.</summary>
    public string? TrustedCertificate { get; set; }

    public string Read(string path) => File.ReadAllText(Root + path);

    public void Put(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Root + path)!);
        File.WriteAllText(Root + path, text);
    }

    public List<string> Files() =>
        [.. Directory.GetFiles(Root, "*", SearchOption.AllDirectories).Order().Select(file => $"{file[Root.Length..]}: {File.ReadAllText(file)}")];

    public void AddMember(string node, bool hasRun = true, bool isNamed = true)
    {
        _lastId++;
        Members.Add(new()
        {
            ["ID"] = $"{_lastId}",
            ["name"] = isNamed ? node : null,
            ["peerURLs"] = new JsonArray($"https://{node}.example:2380"),
            ["clientURLs"] = hasRun ? new JsonArray($"https://{node}.example:2379") : null,
        });
    }

    public async Task<(int ExitCode, string Output)> RunAsync(params string[] command) => command switch
    {
        _ when command.Contains(FailingArgument) => (1, "it failed"),
        [_, "--config", var file, "--shared-settings"] => SharedSettingsOf(file.StartsWith("/etc/", StringComparison.Ordinal) ? Root + file : file),
        [.., "--property=LoadState", var unit] => (0, Units.ContainsKey(unit) ? "loaded" : "not-found"),
        [.., "--property=ActiveState", var unit] => (0, Units[unit]),
        [.., "--property=UnitFileState", _] => (0, UnitFileState),
        [_, "mirror", "status", "--json"] => (6, """{"state":"copying"}"""),
        ["systemctl", var verb, .., var unit] => (0, Control(verb, unit)),
        [_, "status", .. var options, "--socket", _] => await StatusAsync(options),
        _ => (0, ""),
    };

    public IReadOnlyList<IPAddress> AddressesOf(string name) => Names.TryGetValue(name, out var address) ? [IPAddress.Parse(address)] : [];

    public bool HasAddress(IPAddress address) => address.ToString() == "192.0.2.3";

    public bool IsPortInUse(int port) => Ports.Contains(port);

    public Task<bool> CanConnectAsync(string name, int port) => Task.FromResult(Running.Contains(name));

    public Task<EtcdAnswer> AskEtcdAsync(string url, JsonObject request, EtcdCredentials? credentials)
    {
        var uri = new Uri(url);
        var isTrusted = TrustedCertificate is null || TrustedCertificate == credentials?.Certificate;
        return Task.FromResult(
            Running.Contains(uri.Host) && isTrusted ? Answer(uri.Host, uri.Segments[^1], request) : new(null, "refused"));
    }

    /// <summary>As in etcd 3.5, a member that has lost its power still counts as an active peer.</summary>
    public Task<string?> ReadEtcdMetricsAsync(string url, EtcdCredentials credentials) => Task.FromResult<string?>(string.Concat(
        from member in Members
        let bytes = Connected.Contains($"{member["name"]}") ? _clock.GetTimestamp() : 1
        select $$"""
            etcd_network_active_peers{Local="1",Remote="{{member["ID"]}}"} 1
            etcd_network_peer_received_bytes_total{From="{{member["ID"]}}"} {{bytes}}

            """));

    public Task PauseAsync()
    {
        _clock.Advance(TimeSpan.FromSeconds(1));
        return Task.CompletedTask;
    }

    /// <summary>The cluster is whole, but the real command must accept the options.</summary>
    private async Task<(int ExitCode, string Output)> StatusAsync(string[] options)
    {
        var run = await CliRun.OfAsync(["status", .. options, "--socket", $"{Root}/no-host"]);
        return run.ExitCode == ExitCode.Unreachable ? (0, "") : (run.ExitCode, run.Error);
    }

    private static (int ExitCode, string Output) SharedSettingsOf(string file) => File.Exists(file)
        ? (0, string.Join('\n', File.ReadLines(file).Where(line => line.Contains("memory-max", StringComparison.Ordinal))))
        : (2, "no such file");

    private EtcdAnswer Answer(string machine, string call, JsonObject request)
    {
        var isLearner = Members.Exists(member => $"{member["name"]}.example" == machine && member["isLearner"] is not null);
        switch (call)
        {
            case "range":
                return new(new JsonObject { ["count"] = ForeignKeys > 0 ? $"{ForeignKeys}" : null });
            case "status":
                return new(new JsonObject { ["leader"] = HasLeader ? "1" : null, ["isLearner"] = isLearner });
            case "list" when isLearner:
                return new(null, "rpc not supported for learner");
            case "list":
                return new(new JsonObject { ["members"] = new JsonArray([.. Members.Select(member => member.DeepClone())]) });
            case "promote":
                Members.Single(member => $"{member["ID"]}" == $"{request["ID"]}").Remove("isLearner");
                break;
            case "remove":
                Members.RemoveAll(member => $"{member["ID"]}" == $"{request["ID"]}");
                break;
            default:
                AddMember(new Uri($"{request["peerURLs"]![0]}").Host.Split('.')[0], hasRun: false, isNamed: false);
                Members[^1]["isLearner"] = request["isLearner"]?.DeepClone();
                break;
        }

        // The answer to each change is lost, which is the harder case.
        Changes.Add($"{call} member");
        return new(null, "timed out");
    }

    private string Control(string verb, string unit)
    {
        Changes.Add($"{verb} {unit}");
        if (verb == "stop")
            Units[unit] = "inactive";
        if (verb != "start" || Units[unit] == "active")
            return "";
        Units[unit] = unit == "etcd" ? "active" : HostStateAfterStart;
        if (unit != "checkpoint-mirror")
            Put(unit == "etcd" ? "/var/lib/etcd/checkpoint/member/wal/0" : "/var/lib/checkpoint/store/content.db", "cluster");
        return "";
    }
}
