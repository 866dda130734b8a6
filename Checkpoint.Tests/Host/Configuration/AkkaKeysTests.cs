using Akka.Actor;
using Akka.Cluster.Tools.Client;
using Akka.DistributedData;
using Akka.Persistence;
using Akka.Remote;
using Checkpoint.Actors.Configuration;
using Checkpoint.Host.Configuration;
using Checkpoint.Tests.Inputs;
using Checkpoint.Transport;

namespace Checkpoint.Tests.Host.Configuration;

/// <summary>The <c>akka</c> block: a few keys are the operator's, and all others keep the values that the host gives them.</summary>
public sealed class AkkaKeysTests : IDisposable
{
    private const string Tcp = "akka.remote.checkpoint-tcp";

    private readonly Scratch _files = new();

    public void Dispose() => _files.Dispose();

    [Fact(DisplayName = "Each name in our own files is in a reference file of Akka, which would ignore a typing error")]
    public void Own_files()
    {
        Type[] modules =
        [
            typeof(ActorSystem), typeof(RemoteSettings), typeof(Akka.Cluster.Cluster), typeof(ClusterClientReceptionist),
            typeof(DistributedData), typeof(Persistence), typeof(Akka.Persistence.Sql.SqlPersistence), typeof(SocketTransport),
        ];
        var references = modules.Select(type => type.Assembly).SelectMany(module => module.GetManifestResourceNames()
            .Where(name => name.EndsWith(".conf", StringComparison.Ordinal))
            .Select(name => new StreamReader(module.GetManifestResourceStream(name)!).ReadToEnd()));
        var words = references.SelectMany(text => text.Split([' ', '\t', '\r', '\n', '.', '=', '{'])).Append("views").ToHashSet();

        var names = ConfigKeys.Below(HoconFiles.HostDefaults(), "akka").SelectMany(key => key.Split('.')).ToList();

        Assert.NotEmpty(names);
        Assert.Empty(names.Except(words));
    }

    [Theory(DisplayName = "A setting from an Akka application is refused, because it would stop the host or do nothing")]
    [InlineData("akka.loggers", "[\"akka.event.slf4j.Slf4jLogger\"]")]
    [InlineData("akka.loggers", "[\"akka.event.Logging$DefaultLogger\"]")]
    [InlineData("akka.loggers", "[]")]
    [InlineData("akka.extensions", "[\"akka.cluster.metrics.ClusterMetricsExtension\"]")]
    [InlineData("akka.actor.provider", "local")]
    [InlineData("akka.actor.provider", "{}")]
    [InlineData("akka.actor.serialize-messages", "on")]
    [InlineData("akka.actor.serialize-creators", "on")]
    [InlineData("akka.actor.serializers.hyperion", "\"Akka.Serialization.HyperionSerializer, Akka.Serialization.Hyperion\"")]
    [InlineData("akka.actor.serialization-bindings.\"System.Object\"", "hyperion")]
    [InlineData("akka.actor.default-dispatcher.executor", "fork-join-executor")]
    [InlineData("akka.actor.deployment./workers.router", "round-robin-pool")]
    [InlineData("akka.coordinated-shutdown.terminate-actor-system", "off")]
    [InlineData("akka.coordinated-shutdown.exit-clr", "on")]
    [InlineData("akka.cluster.use-dispatcher", "cluster-dispatcher")]
    [InlineData("akka.cluster.min-nr-of-members", "3")]
    [InlineData("akka.cluster.role.checkpoint.min-nr-of-members", "3")]
    [InlineData("akka.cluster.distributed-data", "5")]
    [InlineData("akka.cluster.distributed-data.max-delta-elements", "500")]
    [InlineData("akka.persistence.journal.plugin", "akka.persistence.journal.inmem")]
    [InlineData("akka.remote.untrusted-mode", "on")]
    [InlineData($"{Tcp}.applied-adapters", "[trttl]")]
    [InlineData("akka.\"cluster.roles\"", "[checkpoint]")]
    public void Refused(string key, string value) =>
        Assert.StartsWith($"{key} cannot be changed: ", FaultOf($"{key} = {value}"), StringComparison.Ordinal);

    [Theory(DisplayName = "The refusal names the key that does what was meant")]
    [InlineData("akka.cluster.auto-down-unreachable-after = 10s", "checkpoint.replication.detection")]
    [InlineData("akka.cluster.split-brain-resolver.active-strategy = keep-majority", "checkpoint.replication.detection")]
    [InlineData("akka.cluster.down-removal-margin = 20s", "checkpoint.replication.detection")]
    [InlineData("akka.cluster.downing-provider-class = \"\"", "checkpoint.replication.detection")]
    [InlineData("akka.cluster.failure-detector.acceptable-heartbeat-pause = 30s", "checkpoint.replication.detection")]
    [InlineData("akka.loggers = [\"No.Such.Logger, Nowhere\"]", "checkpoint.log")]
    [InlineData("akka.persistence.journal.sql.connection-string = \"Host=db\"", "checkpoint.journal")]
    [InlineData("akka.remote.artery.canonical.port = 2551", Tcp)]
    [InlineData("akka.log-level = DEBUG", "did you mean akka.loglevel?")]
    public void Advice(string hocon, string advice) => Assert.Contains(advice, FaultOf(hocon), StringComparison.Ordinal);

    [Theory(DisplayName = "A file may repeat the host's own values")]
    [InlineData("include \"host.conf\"")]
    [InlineData("akka.actor.provider = \"cluster\"")]
    [InlineData("akka.coordinated-shutdown.exit-clr = false")]
    [InlineData("akka.cluster.downing-provider-class = \"Checkpoint.Actors.Views.ViewDowning, Checkpoint.Actors\"")]
    [InlineData("akka.cluster {}")]
    public void Repeated(string hocon) => Assert.Equal("cluster", Load(hocon).Akka.GetString("akka.actor.provider"));

    [Theory(DisplayName = "A value with which the host would not start is refused")]
    [InlineData("akka.cluster.gossip-interval = [1]", "must be a single value")]
    [InlineData("akka.cluster.gossip-interval = 0", "must be within")]
    [InlineData("akka.cluster.leader-actions-interval = 1h", "must be within")]
    [InlineData("akka.cluster.roles = checkpoint", "must be a list")]
    [InlineData("akka.cluster.roles = [other]", "must have checkpoint among them")]
    [InlineData("akka.cluster.roles = [checkpoint, \"a b\"]", "'a b' is not a role")]
    [InlineData("akka.cluster.roles = [checkpoint, \"\"]", "not empty")]
    [InlineData("akka.cluster.seed-nodes = [{ a = b }]", "must be a list")]
    [InlineData($"{Tcp}.maximum-frame-size = large", "must be a size")]
    [InlineData($"{Tcp}.maximum-frame-size = 200000b", "must be within 262144 and")]
    [InlineData($"{Tcp}.maximum-frame-size = 100MiB", "must be within 262144 and")]
    [InlineData($"{Tcp}.send-queue-max = 1000", "must be within")]
    [InlineData($"{Tcp}.handshake-timeout = 15s", "must be within 100 ms and 12 s")]
    [InlineData($"{Tcp}.handshakes-max = 0", "must be a whole number within")]
    [InlineData("akka.log-config-on-start = 5", "must be off or on")]
    [InlineData("akka.loglevel = LOUD", "must be OFF or ERROR or WARNING or INFO or DEBUG")]
    [InlineData("akka.stdout-loglevel = quiet", "must be OFF or ERROR or WARNING or INFO or DEBUG")]
    public void Values(string hocon, string fault)
    {
        var said = FaultOf(hocon);

        Assert.StartsWith(hocon.Split(' ')[0], said, StringComparison.Ordinal);
        Assert.Contains(fault, said, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "The transport gets each value up to its limits, in the units of the manual")]
    [InlineData("256 KiB", "64 kibibytes", "0.1 seconds", 1, 1 << 18, 1 << 16, 100)]
    [InlineData("64M", "1G", "0.2 minutes", 65_536, 1 << 26, 1 << 30, 12_000)]
    [InlineData("0.5MiB", "1.5MB", "1500", 8, 1 << 19, 1_500_000, 1500)]
    public void Transport(string frame, string queue, string timeout, int handshakes, int frameBytes, int queueBytes, int milliseconds)
    {
        var host = Load($$"""
            {{Tcp}} {
              maximum-frame-size = {{frame}}, send-queue-max = {{queue}}, handshake-timeout = {{timeout}}, handshakes-max = {{handshakes}}
            }
            """);

        var read = SocketTransportOptions.Of(host.Akka.GetConfig(Tcp).WithFallback(SocketTransportOptions.Reference)).Connections;

        Assert.Equal((frameBytes, queueBytes), (read.FrameMaxBytes, read.QueueMaxBytes));
        Assert.Equal((TimeSpan.FromMilliseconds(milliseconds), handshakes), (read.HandshakeTimeout, read.HandshakesMax));
    }

    private HostConfiguration Load(string more) => HostConfiguration.Load(_files.Write("a.conf", NodeText.Right + more), [], process: null);

    private string FaultOf(string more) => Assert.Single(NodeText.FaultsOf(() => Load(more)));
}
