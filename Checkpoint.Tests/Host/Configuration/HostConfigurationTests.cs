using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Host.Configuration;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Host.Configuration;

public sealed class HostConfigurationTests
{
    private const string Node = NodeText.Right;

    [Theory(DisplayName = "The example nodes of one machine are accepted as they are")]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Example_nodes(int number)
    {
        var host = HostConfiguration.Load(Repository.PathOf($"hocon/node{number}.conf"), []);

        Assert.Equal($"node{number}", host.Options.NodeName);
        Assert.True(host.Options.Journal.IsSqlite);
        Assert.Null(host.Options.Faults);
        Assert.Equal(4710 + number, host.Akka.GetInt("akka.remote.checkpoint-tcp.port"));
        Assert.Equal(host.Options.Journal.ConnectionString, host.Akka.GetString("akka.persistence.journal.views.connection-string"));
        Assert.False(host.Akka.GetBoolean("akka.actor.serialization-settings.allow-unregistered-types", true));
    }

    [Theory(DisplayName = "D5: with stores a view waits for the disk, and an entity's row only if a name can have the level fsync")]
    [InlineData("checkpoint.store.level = memory", false, false)]
    [InlineData("checkpoint.store.level = background", true, false)]
    [InlineData("checkpoint.node-name = unset", true, false)]
    [InlineData("checkpoint.store.fsync = [orders]", true, true)]
    public void Journal_syncs(string setting, bool views, bool entities)
    {
        var host = HostConfiguration.Load(Repository.PathOf("hocon/node1.conf"), [setting]);

        Assert.Equal(views, host.Akka.GetBoolean("akka.persistence.journal.views.sync"));
        Assert.Equal(entities, host.Akka.GetBoolean("akka.persistence.journal.sql.sync"));
    }

    [Fact(DisplayName = "A host can read what members send it before it has used Akka's extensions itself")]
    public void Serializers_of_extensions()
    {
        var host = HostConfiguration.Load(Repository.PathOf("hocon/node1.conf"), []);

        var known = host.Akka.GetConfig("akka.actor.serialization-identifiers").AsEnumerable().Select(pair => pair.Key.Split(',')[0].Trim('"')).ToHashSet();
        foreach (var serializer in new[]
            {
                "Akka.Cluster.Tools.Client.Serialization.ClusterClientMessageSerializer",
                "Akka.Cluster.Tools.PublishSubscribe.Serialization.DistributedPubSubMessageSerializer",
                "Akka.DistributedData.Serialization.ReplicatorMessageSerializer",
            })
            Assert.Contains(serializer, known);
    }

    [Fact(DisplayName = "The production example lacks nothing but its certificates and its Redis users")]
    public void Production_example()
    {
        var faults = FaultsOf(() => HostConfiguration.Load(Repository.PathOf("hocon/node-production.conf"), []));
        Assert.Collection(
            faults.Order(StringComparer.Ordinal),
            fault => Assert.Matches("^checkpoint.redis.certificate cannot be used: /etc/checkpoint/ckpt-a.example.pem ", fault),
            fault => Assert.Matches("^checkpoint.redis.users-file cannot be used: .*/etc/checkpoint/redis-users", fault),
            fault => Assert.Equal("checkpoint.tls.authority = /etc/checkpoint/authority.pem, there is no such file", fault),
            fault => Assert.Equal("checkpoint.tls.certificate = /etc/checkpoint/ckpt-a.example.pem, there is no such file", fault),
            fault => Assert.Equal("checkpoint.tls.key = /etc/checkpoint/ckpt-a.example.key, there is no such file", fault));
    }

    [Fact(DisplayName = "A certificate that peers would refuse, or that cannot be read, is refused at start")]
    public void Certificates()
    {
        var directory = Directory.CreateTempSubdirectory("ckpt-");
        try
        {
            using var authority = new TestAuthority(directory.FullName, "unknown");
            var own = authority.Issue("n");
            using var other = new TestAuthority(directory.FullName, "other");
            foreach (var (file, trusted, reason) in new[]
                {
                    (own, other.PemFile, "is not valid here: "), (authority.PemFile, authority.PemFile, "cannot be used: "),
                    (own, own, "is not valid here: "), (own, authority.PemFile, ""),
                })
            {
                var faults = Faults($"{Node.Replace("akka.tcp:", "akka.ssl.tcp:")}\ncheckpoint.tls {{\n enabled = on\n certificate = \"{file}\"\n authority = \"{trusted}\"\n}}");
                if (reason.Length == 0)
                    Assert.Empty(faults);
                else
                    Assert.StartsWith($"checkpoint.tls.certificate = {file}, {reason}", Assert.Single(faults), StringComparison.Ordinal);
            }
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    [Fact(DisplayName = "Every fault is named, each by its full key")]
    public void All_faults_at_once()
    {
        var faults = Faults("""
            checkpoint {
              node-name = "two words"
              data-directory = "d"
              startup-timeout = 2
              shutdown-timeout = 5 s
              drain-timeout = 10 s
              journal { kind = mysql }
              log.file-size-max = 1 KiB
              gateway.socket = ""
              replication.detection = 100ms
              agent.tick = 1s
              unheard-of = 1
              journal.speed = fast
            }
            akka.cluster.seed-nodes = ["akka.tcp://other@127.0.0.1:1", "nonsense"]
            """);

        Assert.Equal(
            [
                "checkpoint.agent.tick = 1s, must be within 1 ms and 50 ms",
                "checkpoint.drain-timeout = 10 s, must be at most checkpoint.shutdown-timeout = 5 s",
                "checkpoint.gateway.socket must be set",
                "checkpoint.journal.file must be set",
                "checkpoint.journal.kind = mysql, must be sqlite or postgresql",
                "checkpoint.journal.speed is not a key",
                "checkpoint.log.file-size-max = 1 KiB, must be within 65536 and 1073741824 bytes",
                "checkpoint.node-name = two words, must be",
                "checkpoint.replication.detection = 100ms, must be at least 3 times checkpoint.replication.heartbeat = 75ms",
                "checkpoint.startup-timeout = 2, must be within 1 s and 1 h (a number without a unit is milliseconds)",
                "checkpoint.unheard-of is not a key",
                "akka.cluster.seed-nodes: akka.tcp://other@127.0.0.1:1 must name the system checkpoint",
                "akka.cluster.seed-nodes: nonsense is not an address",
                "akka.remote.checkpoint-tcp.hostname must be set",
                "akka.remote.checkpoint-tcp.port = , must be",
            ],
            faults.Order(StringComparer.Ordinal).OrderByDescending(f => f[0]), // checkpoint's, then Akka's
            (expected, actual) => actual.StartsWith(expected, StringComparison.Ordinal));
    }

    [Theory(DisplayName = "An address that other machines reach needs mutual TLS or insecure-network")]
    [InlineData("", 1)]
    [InlineData("checkpoint.insecure-network = on", 0)]
    [InlineData("checkpoint.tls.enabled = on", 0)]
    public void Network_rules(string more, int faults)
    {
        var address = "akka.remote.checkpoint-tcp.hostname = \"192.0.2.1\"\n";
        Assert.Equal(faults, Faults(Node + "\n" + address + more).Count(fault => fault.Contains("needs mutual TLS")));
        Assert.Equal(faults, Faults(Node + "\nakka.remote.checkpoint-tcp.public-hostname = \"192.0.2.1\"\n" + more).Count(fault => fault.Contains("needs mutual TLS")));
    }

    [Fact(DisplayName = "A SQLite journal is refused when a seed is on another machine, and so is a loopback address; PostgreSQL is not")]
    public void Sqlite_with_a_remote_seed()
    {
        var remote = Node + "\nakka.cluster.seed-nodes = [\"akka.tcp://checkpoint@127.0.0.1:4711\", \"akka.tcp://checkpoint@192.0.2.7:4711\"]\n";
        Assert.Contains("192.0.2.7", Assert.Single(Faults(remote)), StringComparison.Ordinal);

        var postgres = "checkpoint.journal { kind = postgresql\n file = \"\"\n connection-string = \"Host=db;Username=u;Database=d\" }";
        Assert.Contains("cannot reach this host at 127.0.0.1", Assert.Single(Faults(remote + postgres)), StringComparison.Ordinal);
        Assert.Empty(Faults($"{remote}{postgres}\ncheckpoint.insecure-network = on\nakka.remote.checkpoint-tcp.hostname = \"192.0.2.6\""));
    }

    [Fact(DisplayName = "The faults block is refused unless it is enabled")]
    public void Fault_block()
    {
        Assert.Equal("checkpoint.faults has faults in it, but faults.enabled is not on", Assert.Single(Faults(Node + "\ncheckpoint.faults.stall = 1s")));

        var enabled = HostConfiguration.From(Parse(Node + "\ncheckpoint.faults { enabled = on\n stall = 1s\n drop = 0.25\n clock-offset = -2h }"));
        Assert.Equal(new FaultSettings(TimeSpan.FromSeconds(1), 0.25, 1, false, TimeSpan.FromHours(-2)), enabled.Options.Faults);
    }

    [Theory(DisplayName = "The gateway's TCP endpoint is on by itself where other machines reach the host; a port is one wherever")]
    [InlineData("auto", true, null)]
    [InlineData("auto", false, 0)]
    [InlineData("off", false, null)]
    [InlineData("0", true, 0)]
    [InlineData("4712", true, 4712)]
    public void Endpoint(string endpoint, bool isLoopback, int? port) =>
        Assert.Equal(port, HostConfiguration.From(Parse(Node + $"\ncheckpoint.gateway.endpoint = {endpoint}")).Options.Gateway.EndpointPort(isLoopback));

    [Fact(DisplayName = "An endpoint that is neither a word nor a port is refused")]
    public void Endpoint_of_no_port() => Assert.Equal(
        "checkpoint.gateway.endpoint = 70000, must be auto, off or a port within 0 and 65535", Assert.Single(Faults(Node + "\ncheckpoint.gateway.endpoint = 70000")));

    [Fact(DisplayName = "A socket path longer than the kernel's limit is refused with its length")]
    public void Long_socket_path()
    {
        var fault = Assert.Single(Faults(Node + $"\ncheckpoint.gateway.socket = \"/{new string('s', 120)}\""));
        Assert.Contains("121 bytes, must be at most 107", fault, StringComparison.Ordinal);
    }

    private static List<string> Faults(string hocon) => NodeText.Faults(hocon);

    private static Config Parse(string hocon) => NodeText.Parse(hocon);

    private static List<string> FaultsOf(Func<HostConfiguration> load) => NodeText.FaultsOf(load);
}
