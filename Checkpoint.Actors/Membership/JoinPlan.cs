using Akka.Cluster;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// What a host does about Akka's cluster at each advice; pure. A member that none of the view's hosts speaks to is an island: they have removed it, or it
/// became a member of a cluster that is over. Nothing brings it back but a new run.
/// </summary>
/// <param name="patience">Silence of all of the view's hosts, or time to become Up, after which a member begins anew. In the unit of the times given.</param>
public sealed class JoinPlan(long patience)
{
    /// <summary>Who was asked last to let this host in; nobody when it formed the cluster, null before that.</summary>
    private IReadOnlyList<HostId>? _asked;
    private long? _strandedSince;

    /// <param name="status">This host's own in the cluster's gossip; null: it has none, or has not been let in.</param>
    public JoinStep Decide(JoinAdvice advice, MemberStatus? status, long now)
    {
        if (status is null)
        {
            _strandedSince = null;
            return Ask(advice);
        }

        var isStranded = advice.Founds ? status is not MemberStatus.Up : advice.Heard.Count == 0 || MayBeUnknown(advice, status.Value);
        _strandedSince = isStranded ? _strandedSince ?? now : null;
        return _strandedSince is { } since && now - since >= patience ? JoinStep.BeginAnew : JoinStep.Nothing;
    }

    /// <summary>Who let it in may have died before it told the others. They ignore the gossip of a stranger, and Akka asks nobody again once it is welcome.</summary>
    private bool MayBeUnknown(JoinAdvice advice, MemberStatus status) => status is MemberStatus.Joining && _asked?.All(advice.Hosts.Contains) == false;

    /// <summary>
    /// Only hosts that speak are asked: Akka asks an address, and where a host of the view was a host of another cluster may be by now. Akka goes on asking
    /// them until they are others.
    /// </summary>
    private JoinStep Ask(JoinAdvice advice)
    {
        var isAsked = _asked is { } asked
            && (advice.Founds ? asked.Count == 0 : asked.Count > 0 && asked.All(advice.Hosts.Contains) && advice.Heard.All(asked.Contains));
        if (isAsked || (!advice.Founds && advice.Heard.Count == 0))
            return JoinStep.Nothing;
        _asked = advice.Heard;
        return advice.Founds ? JoinStep.Form : JoinStep.Join;
    }
}

public enum JoinStep
{
    Nothing,

    /// <summary>Join itself: a cluster of one.</summary>
    Form,

    /// <summary>Ask the hosts of the advice that speak to be let in.</summary>
    Join,

    /// <summary>End this actor system and start another one.</summary>
    BeginAnew,
}
