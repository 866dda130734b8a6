using Akka.Actor;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Host.Http;

/// <summary>Tracks a checkpoint just long enough to hear what has changed since a position. So a page that is closed leaves no tracker behind.</summary>
internal sealed class ChangesQuestion : ReceiveActor
{
    public ChangesQuestion(IActorRef agent, TimeSpan patience)
    {
        SetReceiveTimeout(patience);
        Receive<TrackFrom>(track =>
        {
            var asker = Sender;
            agent.Tell(track);
            Become(() => Waiting(agent, track, asker));
        });
    }

    private void Waiting(IActorRef agent, TrackFrom track, IActorRef asker)
    {
        Receive<IReply>(reply => reply.Number == track.Number, reply =>
        {
            asker.Tell(reply);
            agent.Tell(new Untrack(track.Number + 1, track.Incarnation));
        });
        Receive<Done>(_ => Context.Stop(Self));
        Receive<ReceiveTimeout>(_ => Context.Stop(Self));
        ReceiveAny(_ => { }); // Updates in between: the next question finds them.
    }
}
