using Checkpoint.Host.Http;
using Checkpoint.Host.Metrics;
using static Checkpoint.Host.Relay.HostClientMetrics;

namespace Checkpoint.Host.Relay;

/// <summary>A relay's probes and metrics.</summary>
internal sealed class RelayPages(RelayServer relay)
{
    private readonly Metric[] _metrics =
    [
        Of("checkpoint_relay_ready", MetricKind.Gauge, "1 while this relay can serve a new client.", () => relay.WhyNotReady() is null ? 1 : 0),
        Of("checkpoint_relay_hosts", MetricKind.Gauge, "Hosts that serve this relay.", () => relay.Hosts.Routes.Count),
        Of("checkpoint_relay_clients", MetricKind.Gauge, "Clients of this relay's socket.", () => relay.Clients),
        Of("checkpoint_relay_sessions_total", MetricKind.Counter, "Sessions begun, including reconnections.", () => relay.SessionsStarted),
        Of("checkpoint_relay_refusals_total", MetricKind.Counter, "Connections that got no session.", () => relay.ClientsRefused),
        Of("checkpoint_relay_certificate_refused", MetricKind.Gauge, "1 while the hosts refuse the renewed certificate.",
            () => relay.Connector.IsRenewalRefused ? 1 : 0),
        ExpiryOf(relay.Connector),
        .. OfSocket(relay.Alarms),
    ];

    public HttpAnswer Answer(HttpRequest request) => request.Path switch
    {
        "/metrics" => new(200, PrometheusText.Of(_metrics, new(null, null)), PrometheusText.ContentType),
        "/healthz" => new(200, "ok\n"),
        "/readyz" => relay.WhyNotReady() is { } reason ? new(503, $"{reason}\n") : new(200, "ready\n"),
        _ => new(404, "a relay has /metrics, /healthz and /readyz; the live page is on the hosts\n"),
    };
}
