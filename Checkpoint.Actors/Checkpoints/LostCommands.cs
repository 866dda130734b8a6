using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>
/// One a host. An entity that stops, as it does when the journal fails, leaves what was in its mailbox and what Akka held back while a row was written or
/// read: dead letters. None of them was begun, so whoever waits is told to try again. An asker that sent several copies counts the answers: it believes
/// TRY_AGAIN only when every copy has one, and a copy that was begun and not confirmed has none.
/// </summary>
internal sealed class LostCommands : ReceiveActor
{
    /// <param name="shard">Of this host's entities: each is a child of it.</param>
    /// <param name="admission">It may have counted the command as the start of an entity.</param>
    public LostCommands(ActorPath shard, IActorRef admission, HostCounters counters) => Receive<DeadLetter>(letter =>
    {
        if (letter.Message is not CheckpointCommand command || !shard.Equals(letter.Recipient.Path.Parent))
            return;
        admission.Tell(new EntityAdmission.Started(letter.Recipient.Path.Name));
        var why = counters.JournalFailure is { } failure ? $"the journal failed: {failure}" : "the checkpoint's owner stopped before it began the call";
        letter.Sender.Tell(new CheckpointProtocol.Refused(command.Number, AisStatus.TryAgain, why));
    });

    public static Props Props(ActorPath shard, IActorRef admission, HostCounters counters) =>
        Akka.Actor.Props.Create(() => new LostCommands(shard, admission, counters));

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(DeadLetter));

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);
}
