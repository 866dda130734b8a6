using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit.Xunit2;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Replication.Links;
using Checkpoint.Protocol;
using Checkpoint.Tests.Protocol.Replication;

namespace Checkpoint.Tests.Actors.Dispatch;

public sealed class UrgentFirstMailboxTests() : TestKit(ConfigurationFactory.ParseString("akka.loglevel = ERROR").WithFallback(CheckpointReference.Actors()))
{
    private static readonly HostId Other = new("other:1", 7);

    [Fact(DisplayName = "An agent with much in its mailbox takes heartbeats first, in their order; all else keeps its own")]
    public void Order()
    {
        using var busy = new ManualResetEventSlim();
        var agent = Sys.ActorOf(Props.Create(() => new Stalled(TestActor, busy)).WithMailbox(ReplicaAgent.Mailbox));
        agent.Tell("stall");
        ExpectMsg("stall");

        object[] calls = [.. Enumerable.Range(0, 10_000).Cast<object>()];
        LinkArrival[] beats = [.. Enumerable.Range(1, 3).Select(number => Arrival(new HostMessage.BeatAck(7, number, 0)))];
        foreach (var call in calls)
            agent.Tell(call);
        foreach (var beat in beats)
            agent.Tell(beat);
        busy.Set();

        Assert.Equal([.. beats, .. calls], ReceiveN(beats.Length + calls.Length));
    }

    [Fact(DisplayName = "Of what hosts say to each other heartbeats and messages about views and delays are urgent, and nothing else")]
    public void Urgent()
    {
        var urgent = HostMessageSamples.All().Where(sample => Arrival(sample.Message).IsUrgent).Select(sample => sample.Name);

        Assert.Equal(
            [
                "beat", "beat-ack", "row", "beat-store", "row-keepers", "recover-offer", "v5-logs", "v6-gossip-verdict",
                "v8-health", "v8-slow-verdict", "v8-echo", "v8-echo-answer", "logs-offer", "start-recovering", "recover", "logs", "start",
            ],
            urgent);
        Assert.False(new LinkArrival(Other, new LinkPiece.Arrived(1)).IsUrgent);
    }

    private static LinkArrival Arrival(HostMessage message) => new(Other, new LinkPiece.Whole(default), message);

    private sealed class Stalled : ReceiveActor
    {
        public Stalled(IActorRef probe, ManualResetEventSlim busy)
        {
            Receive<string>(text =>
            {
                probe.Tell(text);
                Assert.True(busy.Wait(TimeSpan.FromSeconds(60)), "nobody let the actor go on");
            });
            ReceiveAny(probe.Tell);
        }
    }
}
