using Checkpoint.Actors.Node;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Host.Metrics;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Http;

/// <summary>What a host answers over HTTP. Nothing is changed by asking. The pages of the cluster's other hosts may read the answers, no other origin may.</summary>
public sealed class HostPages(HostState state, ContentGuard guard)
{
    private static readonly HttpAnswer NotYet = new(503, "the host is starting, or its replication does not respond\n");
    private static readonly TimeSpan TurnPatience = TimeSpan.FromSeconds(1);

    private readonly PeerHellos _peers = new();

    /// <summary>A list of sections may be long: the host holds one at a time.</summary>
    private readonly Lock _content = new();

    public HttpAnswer Answer(HttpRequest request)
    {
        var isOfCluster = request.Origin is { } origin && PageOrigins.IsAmong(origin, Hellos());
        var answer = request.Path switch
        {
            "/" => LivePage.Answer,
            "/metrics" => new HttpAnswer(200, PrometheusText.Of(HostMetrics.All, state.Read()), PrometheusText.ContentType),
            "/healthz" => state.WhyNotLive() is { } hang ? new HttpAnswer(503, $"{hang}\n") : new HttpAnswer(200, "ok\n"),
            "/readyz" => state.WhyNotReady() is { } reason ? new HttpAnswer(503, $"{reason}\n")
                : new HttpAnswer(200, state.WhyDegraded() is { } trouble ? $"ready\ndegraded: {trouble}\n" : "ready\n"),
            "/primary" => WhyNotPrimary() is { } why ? new HttpAnswer(503, $"{why}\n") : new HttpAnswer(200, "primary\n"),
            "/cluster" => state.Node is { } node && state.Read().Agent is { } agent ? ClusterPage.Answer(node.Services, agent, Hellos()) : NotYet,
            var path when path.StartsWith("/content/", StringComparison.Ordinal) => Content(request, isOfCluster),
            _ => new HttpAnswer(404, "there are /, /metrics, /healthz, /readyz and /primary\n"),
        };
        return isOfCluster ? answer with { ReadableBy = request.Origin } : answer;
    }

    private string? WhyNotPrimary() => state.WhyNotReady() ?? state.Redis switch
    {
        null => "this host serves no Redis clients",
        { IsPrimary: false } => "Sentinel names another host",
        _ => null,
    };

    private IReadOnlyList<HostHello> Hellos() => state.Node is { } node ? _peers.Learn(node, state.Read().Agent?.ViewHosts ?? []) : [];

    private HttpAnswer Content(HttpRequest request, bool isOfCluster)
    {
        if (state.Node is not { } node)
            return NotYet;
        if (guard.Refusal(request, isOfCluster, node.Services.Self.Uid) is { } refusal)
            return refusal;
        if (!_content.TryEnter(TurnPatience))
            return new HttpAnswer(503, "the host is busy with another page's question\n");
        try
        {
            return new ContentPages(node).Answer(request);
        }
        finally
        {
            _content.Exit();
        }
    }
}
