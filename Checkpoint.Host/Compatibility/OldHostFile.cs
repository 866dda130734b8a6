using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;
using Checkpoint.Actors.Configuration;

namespace Checkpoint.Host.Compatibility;

/// <summary>
/// Makes a host file of the first release work (docs/OLDER-RELEASES.md). Old keys stay in the configuration, where nothing
/// reads them. Their translation is put above it, and the defaults that such a file lacks below it.
/// </summary>
internal static class OldHostFile
{
    public const string Sharding = "akka.cluster.sharding";

    private const string PubSub = "akka.cluster.pub-sub";
    private const string PubSubRole = $"{PubSub}.role";
    private const string Role = "checkpoint";
    private const string ShutdownHook = "akka.coordinated-shutdown.run-by-clr-shutdown-hook";
    private const int HeartbeatsInLeaseMin = 3;

    /// <param name="sources">
    /// Highest priority first. Each is translated separately, so that <c>--set</c> overrides the file under either name of a key.
    /// </param>
    public static Config Translate(IReadOnlyList<Config> sources, List<string> faults, List<string> warnings)
    {
        var config = sources.Select(source => OldTransportKeys.Forward(source, faults, warnings)).Aggregate((above, below) => above.WithFallback(below));
        config = IgnoreSharding(config, warnings);
        if (HoconLeaves.Below(config, OldTransportKeys.Block).Count == 0)
            return HoconLeaves.Text(config, PubSubRole) is null or Role ? config : Ignore(config, [PubSubRole], warnings);

        OldTransportKeys.CheckTls(config, faults);
        var pubSubKeys = HoconLeaves.Below(config, PubSub).Where(key => key != PubSubRole || HoconLeaves.Text(config, key) != Role);
        config = Ignore(config, [.. pubSubKeys], warnings);
        if (HoconLeaves.Switch(config, ShutdownHook) == true)
            warnings.Add($"{ShutdownHook} is ignored: the host handles signals itself");

        return HoconLeaves.Of([(ShutdownHook, "off")]).WithFallback(config).WithFallback(HoconLeaves.Of(OldDefaults(config)));
    }

    private static Config IgnoreSharding(Config config, List<string> warnings)
    {
        var keys = HoconLeaves.Below(config, Sharding);
        if (keys.Count == 0)
            return config;

        warnings.Add($"{Sharding}.* is ignored: the host configures Akka's sharding itself");
        var own = CheckpointReference.Actors().WithFallback(ClusterSharding.DefaultConfig());
        return HoconLeaves.Of(keys.Where(key => HoconLeaves.Text(own, key) is [not '[', ..] or "").Select(key => (key, HoconLeaves.Text(own, key)!))).WithFallback(config);
    }

    private static Config Ignore(Config config, IReadOnlyList<string> pubSubKeys, List<string> warnings)
    {
        if (pubSubKeys.Count == 0)
            return config;

        warnings.AddRange(pubSubKeys.Select(key => $"{key} is ignored: the host configures Akka's pub-sub itself"));
        var defaults = HoconLeaves.Of([(PubSubRole, Role)]).WithFallback(DistributedPubSub.DefaultConfig());
        return HoconLeaves.Of(pubSubKeys.Select(key => (key, HoconLeaves.Text(defaults, key) ?? ""))).WithFallback(config);
    }

    /// <summary>Values for keys that the first release did not have, where today's default would contradict the file.</summary>
    private static IEnumerable<(string Key, string Value)> OldDefaults(Config config)
    {
        if (HoconLeaves.Text(config, OldTransportKeys.CertificatePath) is { Length: > 0 })
            yield return ("checkpoint.tls.check-host-name", "off");

        // Invalid values are reported when the options are read.
        var reader = new OptionsReader(config.WithFallback(CheckpointReference.Defaults()), []);
        if (HeartbeatsInLeaseMin * Duration("replication.heartbeat") > Duration("replication.lease"))
            yield return ("checkpoint.replication.lease", reader.Text("replication.detection"));
        if (2 * Bytes("sessions.in-flight-max") is var both && both > Bytes("sessions.in-flight-node-max"))
            yield return ("checkpoint.sessions.in-flight-node-max", $"{both} B");

        TimeSpan Duration(string key) => reader.Duration(key, TimeSpan.Zero, TimeSpan.FromDays(1));

        long Bytes(string key) => reader.Bytes(key, 0, long.MaxValue / 2);
    }
}
