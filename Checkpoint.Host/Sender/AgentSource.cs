using Akka.Actor;
using Checkpoint.Actors;
using Checkpoint.Actors.Mirror;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Host.Mirror;

/// <summary>Asks this host's agent, and waits through a failover.</summary>
/// <param name="check">Is called before each question, and may throw.</param>
internal sealed class AgentSource(NodeServices node, Action check) : IMirrorSource
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    public IReply List(bool wantsAll)
    {
        check();
        return AskAsync(_ => new ListMirrored(0, wantsAll)).GetAwaiter().GetResult();
    }

    public QueryAnswer[] Query(IncarnationId[] ids, QueryBody body)
    {
        check();
        var answers = Task.WhenAll(ids.Select(id => QueryAsync(id, body)));
        return answers.GetAwaiter().GetResult();
    }

    private async Task<QueryAnswer> QueryAsync(IncarnationId id, QueryBody body)
    {
        try
        {
            return (QueryAnswer)await AskAsync(deadline => new Query(0, id, body, deadline));
        }
        catch (AskTimeoutException e)
        {
            return new(0, new QueryResult.Refused(AisStatus.Timeout, e.Message));
        }
    }

    private async Task<IReply> AskAsync(Func<long, AgentCommand> command)
    {
        var deadline = node.Clock.GetTimestamp() + AisTime.FromTimeSpan(Limit);
        while (true)
        {
            var reply = await node.Agent.Ask<IReply>(command(deadline), 2 * Limit);
            if (reply.Status != AisStatus.TryAgain || node.Clock.GetTimestamp() >= deadline)
                return reply;
            await Task.Delay(MirrorLink.LookInterval, node.Clock);
        }
    }
}
