using Akka.Actor;
using Akka.Cluster;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Overview;

/// <summary>
/// The summaries of the other hosts. A call returns what has arrived and asks for the next ones, so a silent host delays nobody, and no
/// question is sent while no page is open. Thread-safe.
/// </summary>
public sealed class PeerSummaries(TimeProvider clock)
{
    /// <summary>However many pages are open, a host is asked at most once in this time.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>An answer to an older question is no longer shown.</summary>
    public static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private Dictionary<HostId, Peer> _peers = [];

    /// <summary>It asks nobody after the host has left, when Akka would log the send as an error.</summary>
    public IReadOnlyList<Row> Learn(CheckpointNode node, IEnumerable<HostId> view)
    {
        var cluster = Cluster.Get(node.System);
        if (cluster.IsTerminated)
            return [];
        var query = new PeerMessage.SummaryQuery(node.Services.Self);
        return Learn(view.Where(host => host != node.Services.Self), host => node.System
            .ActorSelection($"{HostIds.AddressOf(host, cluster.SelfAddress)}/user/{SummaryActor.Name}")
            .Ask<PeerMessage.Summary>(query, Patience));
    }

    /// <param name="ask">Its task fails if the host does not answer in time.</param>
    public IReadOnlyList<Row> Learn(IEnumerable<HostId> hosts, Func<HostId, Task<PeerMessage.Summary>> ask)
    {
        lock (_gate)
        {
            _peers = hosts.ToDictionary(host => host, host => Renew(host, ask));
            return [.. _peers.Select(peer => RowOf(peer.Key, peer.Value.Newest.Answer.IsCompleted ? peer.Value.Newest : peer.Value.Before))];
        }
    }

    private Peer Renew(HostId host, Func<HostId, Task<PeerMessage.Summary>> ask)
    {
        var peer = _peers.GetValueOrDefault(host);
        if (peer is not null && (!peer.Newest.Answer.IsCompleted || clock.GetElapsedTime(peer.Newest.AskedAt) < Interval))
            return peer;
        return new(new(clock.GetTimestamp(), ask(host)), peer?.Newest);
    }

    /// <param name="ended">The last question that was answered or has timed out.</param>
    private Row RowOf(HostId host, Question? ended)
    {
        // A timeout takes longer than an answer, so it counts for longer. An older one is from a page that was closed since.
        if (ended is null || clock.GetElapsedTime(ended.AskedAt) > AgeMax + Patience)
            return new(host, null, IsSilent: false);
        if (ended.Answer.Exception is not null || ended.Answer.IsCanceled || ended.Answer.Result.Sender != host)
            return new(host, null, IsSilent: true);
        return new(host, clock.GetElapsedTime(ended.AskedAt) <= AgeMax ? ended.Answer.Result.Figures : null, IsSilent: false);
    }

    /// <param name="Summary">Null if there is no recent one.</param>
    /// <param name="IsSilent">It has not answered the last question.</param>
    public sealed record Row(HostId Host, HostSummary? Summary, bool IsSilent);

    private sealed record Question(long AskedAt, Task<PeerMessage.Summary> Answer);

    private sealed record Peer(Question Newest, Question? Before);
}
