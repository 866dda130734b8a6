using Checkpoint.Actors.Mirror;
using Checkpoint.Host.Http;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Host.Metrics;
using Checkpoint.Host.Relay;

namespace Checkpoint.Host.Mirror;

/// <summary>A mirror's probes and metrics, and what its service manager is told.</summary>
internal sealed class MirrorPages(MirrorFollower follower, MirrorMachine machine, HostConnector connector, MirrorSocket socket)
    : IServiceState
{
    private readonly Metric[] _metrics =
    [
        .. HostMetrics.OfMirrors(_ => [follower.Report]),
        HostClientMetrics.Of("checkpoint_mirror_bytes", MetricKind.Gauge, "Size of this mirror's saved round.", () => machine.Saved.Bytes),
        HostClientMetrics.Of(
            "checkpoint_mirror_joins_total", MetricKind.Counter, "Times that this mirror has joined a sender.", () => follower.Joins),
        HostClientMetrics.Of(
            "checkpoint_mirror_wrong_digests_total",
            MetricKind.Counter,
            "Joins that a wrong digest has ended.",
            () => machine.WrongDigests),
        HostClientMetrics.Of(
            "checkpoint_mirror_kept_files", MetricKind.Gauge, "Exports of lost checkpoints.", () => follower.Status.KeptFiles.Count),
        HostClientMetrics.ExpiryOf(connector),
        .. HostClientMetrics.OfSocket(socket.Alarms),
    ];

    public bool WaitsForOthers => true;

    /// <summary>A restart repairs nothing that a mirror can wait for.</summary>
    public string? WhyNotLive() => null;

    public string? WhyNotReady() => socket.WhyClosed ?? (follower.Report is { IsBehind: false, IsPromoted: false } ? null : Summary());

    public string Summary() => follower.Report.Summary;

    public HttpAnswer Answer(HttpRequest request) => request.Path switch
    {
        "/metrics" => new(200, PrometheusText.Of(_metrics, new(null, null)), PrometheusText.ContentType),
        "/healthz" => new(200, "ok\n"),
        "/readyz" => WhyNotReady() is { } reason ? new(503, $"{reason}\n") : new(200, "ready\n"),
        _ => new(404, "a mirror has /metrics, /healthz and /readyz; the live page is on the hosts\n"),
    };
}
