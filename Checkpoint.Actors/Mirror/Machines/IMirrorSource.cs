using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Actors.Mirror;

/// <summary>What a sender asks of its host's agent. Each call waits for its answer.</summary>
internal interface IMirrorSource
{
    IReply List(bool wantsAll);

    /// <summary>Asks them all at once. It throws nothing once it has asked, because a lost answer would leak its snapshot.</summary>
    QueryAnswer[] Query(IncarnationId[] ids, QueryBody body);
}
