namespace Checkpoint.Cli.Clusters;

/// <summary>The configuration files of a cluster's machines.</summary>
internal static class ClusterFiles
{
    public const string Folder = "/etc/checkpoint";
    public const string Authority = "authority.pem";
    public const string Generated = "cluster.conf";
    public const string Settings = "node.conf";
    public const string Users = "redis-users";
    public const string Etcd = "etcd.env";
    public const int LinkPort = 4710;
    public const int RemotingPort = 4711;
    public const int GatewayPort = 4712;
    public const int HttpPort = 4713;
    public const int DefaultRedisPort = 6379;
    public const int EtcdClientPort = 2379;
    public const int EtcdPeerPort = 2380;

    /// <summary>The files that hold the operator's decisions, which an older directory would take back.</summary>
    public static IReadOnlyList<string> Tracked { get; } = [Users, Settings, Generated];

    public static string SettingsOf(IEnumerable<string> settings) => Lines(
    [
        "# Your own settings follow this include. Keep the copy in the directory of 'checkpoint cluster init' current: new machines get it.",
        $"include \"{Generated}\"",
        .. settings,
    ]);

    public static string HostOf(ClusterPlan plan, ClusterMachine machine, bool hasRedis)
    {
        var members = plan.EtcdMachines();
        var host = $$"""
            # 'checkpoint cluster install' replaces this file. Your own settings belong in {{Settings}}.
            include "host.conf"

            checkpoint {
              node-name = "{{machine.Node}}"
              data-directory = "/var/lib/checkpoint"
              store.level = background
              log.file = ""

              link.port = {{LinkPort}}
              gateway.socket = "/run/checkpoint/checkpoint.sock"
              gateway.endpoint = {{GatewayPort}}
              http.endpoint = "0.0.0.0:{{HttpPort}}"

              journal.kind = etcd
              journal.etcd.endpoints = {{ListOf(members.Select(member => ClusterMachine.ClientUrlOf(member.Name)))}}

              tls {
                enabled = on
                certificate = "{{Folder}}/{{machine.Name}}.pem"
                key = "{{Folder}}/{{machine.Name}}.key"
                authority = "{{Folder}}/{{Authority}}"
              }
            }

            akka {
              remote.checkpoint-tcp { hostname = "{{machine.Name}}", port = {{RemotingPort}} }
              cluster.seed-nodes = {{ListOf(members.Select(member => $"akka.ssl.tcp://checkpoint@{member.Name}:{RemotingPort}"))}}
            }
            """;
        var redis = $$"""

            checkpoint.redis {
              endpoint = "0.0.0.0:{{plan.RedisPort}}"
              users-file = "{{Folder}}/{{Users}}"
              certificate = "{{Folder}}/{{machine.Name}}.pem"
              key = "{{Folder}}/{{machine.Name}}.key"
            }
            """;
        return Lines(hasRedis ? [host, redis] : [host]);
    }

    /// <summary>It also shows which cluster a machine's etcd was set up for.</summary>
    public static string EtcdTokenOf(ClusterPlan plan) => $"ETCD_INITIAL_CLUSTER_TOKEN={plan.Id}";

    public static string EtcdOf(ClusterPlan plan, ClusterMachine machine)
    {
        var settings = Template(Etcd).SkipWhile(line => line.StartsWith('#')).Select(line => line
            .Replace("NAME.example", machine.Name, StringComparison.Ordinal)
            .Replace("=NAME", $"={machine.Node}", StringComparison.Ordinal));
        var text = Lines(["# /etc/default/etcd, from 'checkpoint cluster'.", EtcdTokenOf(plan), .. settings]);
        var state = machine.IsFounder ? "new" : "existing";
        var members = plan.EtcdMachines().Select(member => $"{member.Node}={ClusterMachine.PeerUrlOf(member.Name)}");
        return WithEtcdMembers($"{text}\nETCD_INITIAL_CLUSTER_STATE={state}\n", members);
    }

    /// <param name="members">Each as NAME=URL.</param>
    public static string WithEtcdMembers(string settings, IEnumerable<string> members)
    {
        const string Key = "ETCD_INITIAL_CLUSTER=";
        var list = Key + string.Join(',', members);
        return string.Join('\n', settings.Split('\n').Select(line => line.StartsWith(Key, StringComparison.Ordinal) ? list : line));
    }

    public static string ProxyOf(ClusterPlan plan)
    {
        var lines = Template("haproxy.cfg").ToLookup(line => line.TrimStart().StartsWith("server ", StringComparison.Ordinal));
        var servers = plan.Machines.Select(machine => $"    server {machine.Node} ipv4@{machine.Name}:{plan.RedisPort} verifyhost {machine.Name}");
        return Lines([.. lines[false], .. servers]);
    }

    /// <summary>Whether it has the settings of the single host that the package starts.</summary>
    public static bool IsPackaged(string settings) => WithoutComments(settings).SequenceEqual(WithoutComments(Lines(Template(Settings))));

    public static IEnumerable<string> WithoutComments(string text) =>
        text.Split('\n').Select(line => line.Split('#')[0].Trim()).Where(line => line.Length > 0);

    private static string[] Template(string name)
    {
        using var reader = new StreamReader(typeof(ClusterFiles).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd().TrimEnd().Split('\n');
    }

    private static string Lines(IEnumerable<string> lines) => string.Concat(lines.Select(line => $"{line}\n"));

    public static string ListOf(IEnumerable<string> items) => $"[{string.Join(", ", items.Select(item => $"\"{item}\""))}]";
}
