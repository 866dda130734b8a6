using Akka.Cluster;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Host.Metrics;
using Checkpoint.Host.Overview;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Http;

/// <summary>What a host answers over HTTP. Nothing is changed by asking. The pages of the cluster's other hosts may read the answers, no other origin may.</summary>
public sealed class HostPages(HostState state, ContentGuard guard)
{
    private static readonly HttpAnswer NotYet = new(503, "the host is starting, or its replication does not respond\n");
    private static readonly TimeSpan TurnPatience = TimeSpan.FromSeconds(1);

    private readonly PeerHellos _peers = new();
    private readonly PeerSummaries _summaries = new(state.Clock);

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
            "/cluster" => state.Node is { } node && state.Read().Agent is { } agent
                ? ClusterPage.Answer(node.Services, agent, Members(node), Hellos(), Summaries(node, ofAll: request.Parameter("all") == "true"))
                : NotYet,
            var path when path.StartsWith("/content/", StringComparison.Ordinal) => Content(request, isOfCluster),
            _ => new HttpAnswer(404, "there are /, /metrics, /healthz, /readyz and /primary\n"),
        };
        return isOfCluster ? answer with { ReadableBy = request.Origin } : answer;
    }

    private string? WhyNotPrimary() => state.WhyNotReadyForNetwork() ?? state.Redis switch
    {
        null => "this host serves no Redis clients",
        { IsPrimary: false } => "Sentinel names another host",
        _ => null,
    };

    /// <summary>Akka's members include the hosts that are outside the view because they are joining, or were just evicted.</summary>
    private static IEnumerable<HostId> Members(CheckpointNode node) =>
        Cluster.Get(node.System).State.Members.Select(member => HostIds.Of(member.UniqueAddress));

    private IReadOnlyList<HostId> ViewHosts() => state.Read().Agent?.ViewHosts ?? [];

    private IReadOnlyList<HostHello> Hellos() =>
        state.Node is { } node ? _peers.Learn(node, ViewHosts().Concat(Members(node)).DistinctBy(host => host.Address)) : [];

    private List<PeerSummaries.Row> Summaries(CheckpointNode node, bool ofAll) =>
    [
        new(node.Services.Self, OwnSummary.Of(state, node.Services), IsSilent: false),
        .. ofAll ? _summaries.Learn(node, ViewHosts()) : [],
    ];

    private HttpAnswer Content(HttpRequest request, bool isOfCluster)
    {
        if (state.Node is not { } node)
            return NotYet;
        if (guard.Refusal(request, isOfCluster, node.Services.Self.Uid) is { } refusal)
            return refusal;
        if (request.Path == "/content/refusals")
            return ClusterPage.RefusalReasons(Summaries(node, ofAll: true));
        if (request.Path == "/content/alarms")
            return ClusterPage.PrivateAlarms(Summaries(node, ofAll: true));
        if (!_content.TryEnter(TurnPatience))
            return new HttpAnswer(503, "the host is busy with another page's question\n");
        try
        {
            // A host that does not serve may lack what the cluster has, so it must not call that gone.
            var answer = new ContentPages(node).Answer(request);
            return answer.Code == 404 && state.WhyNotReady() is not null ? new HttpAnswer(503, "the host is not ready\n") : answer;
        }
        finally
        {
            _content.Exit();
        }
    }
}
