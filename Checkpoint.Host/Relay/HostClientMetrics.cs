using Checkpoint.Host.Http;
using Checkpoint.Host.Metrics;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Relay;

/// <summary>Metrics of a relay or a mirror, which read no host.</summary>
internal static class HostClientMetrics
{
    public static Metric Of(string name, MetricKind kind, string help, Func<double> value) =>
        new(name, kind, "", help, _ => [new Sample(value(), "")]);

    /// <summary>The alarms of the local socket have the same metrics as on a host.</summary>
    public static IEnumerable<Metric> OfSocket(Func<List<Alarm>> alarms) =>
        new[] { Alarm.ClientsRefused, Alarm.SocketLost }.Select(kind =>
            HostMetrics.All.Single(metric => metric.Name == AlarmKind.Of(kind).Metric) with
            {
                Of = _ => [new Sample(alarms().Exists(alarm => alarm.Kind == kind) ? 1 : 0, "")],
            });

    public static Metric ExpiryOf(HostConnector connector) =>
        HostMetrics.All.Single(metric => metric.Name == "checkpoint_certificate_expiry_timestamp_seconds") with
        {
            Of = _ => [new Sample(connector.InUse?.Expires.ToUnixTimeSeconds() ?? 0, "")],
        };
}
