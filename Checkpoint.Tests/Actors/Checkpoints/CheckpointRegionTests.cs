using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Persistence;
using Akka.TestKit.Xunit2;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Xunit;
using static Checkpoint.Actors.Checkpoints.CheckpointProtocol;
using static Checkpoint.Tests.Actors.Checkpoints.Some;

namespace Checkpoint.Tests.Actors.Checkpoints;

/// <summary>All that a host has for its entities, in a cluster of one, real time.</summary>
public sealed class CheckpointRegionTests() : TestKit(Configuration(), $"region-{Guid.NewGuid():N}")
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact(DisplayName = "Entities that end themselves lose no message: every command of a churn is answered")]
    public async Task Passivation_loses_nothing()
    {
        var (_, host, _) = await StartAsync(TimeSpan.Zero);
        // Not through the caller, which asks again, and for which an entity stays until no copy can come any more.
        var region = await Sys.ActorSelection("/user/checkpoint-admission").ResolveOne(Patience);
        for (ulong i = 1; i <= 40; i++)
        {
            var opener = Opener(host, handle: i);
            var opened = Assert.IsType<Opened>(await AskAsync(region, Some.Create(opener, number: i)));
            var unlinked = AskAsync(region, new Unlink(Name, i, NoDeadline));
            var closed = AskAsync(region, Some.Close(opened.Incarnation, opener, number: i));
            Assert.Equal(AisStatus.Ok, (await unlinked).Status);
            Assert.Equal(AisStatus.Ok, (await closed).Status);
            var absent = AskAsync(region, Some.Open(Opener(host, session: 2, handle: i), number: i));
            Assert.Equal(AisStatus.NotExist, (await absent).Status);
        }
    }

    /// <summary>An entity that is about to end says TRY_AGAIN, as any may; a session asks again.</summary>
    private static async Task<IReply> AskAsync(IActorRef region, CheckpointCommand command)
    {
        var began = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var reply = await region.Ask<IReply>(command, Patience);
            if (reply is not Refused { Status: AisStatus.TryAgain } refused)
                return reply;
            Assert.True(TimeProvider.System.GetElapsedTime(began) < Patience, refused.Reason);
        }
    }

    [Fact(DisplayName = "A history that no rule applies ends its entity, which does not start again by itself, and each command is told TRY_AGAIN")]
    public async Task Broken_history()
    {
        await StartAsync(TimeSpan.FromHours(1));
        var region = await Sys.ActorSelection("/user/checkpoint-admission").ResolveOne(Patience);
        CheckpointEvents.Event[] rows = [new CheckpointEvents.TermStarted(Name, 1), new CheckpointEvents.Unlinked(Incarnation(1))];
        foreach (var row in rows)
            await Sys.ActorOf(Props.Create(() => new Historian())).Ask<CheckpointEvents.Event>(row, Patience);
        for (ulong i = 1; i <= 2; i++)
            Assert.Equal(AisStatus.TryAgain, (await region.Ask<IReply>(new Unlink(Name, i, NoDeadline), Patience)).Status);
    }

    [Fact(DisplayName = "Every length of name has its entity, and names do not meet")]
    public async Task Names()
    {
        var (region, host, _) = await StartAsync(TimeSpan.FromHours(1));
        CheckpointName[] names =
        [
            new([0]), new([255, 0, 47]), new(new byte[120]), new(new byte[121]), new(new byte[CheckpointName.LengthMaxBytes]),
        ];
        var incarnations = new HashSet<IncarnationId>();
        foreach (var name in names)
        {
            var open = Some.Create(Opener(host)) with { Name = name };
            incarnations.Add(Assert.IsType<Opened>(await region.Ask<IReply>(open, Patience)).Incarnation);
        }

        Assert.Equal(names.Length, incarnations.Count);
    }

    [Fact(DisplayName = "What a host orders is woken: replicas that the journal does not know are deleted without a client")]
    [Trait("Category", "Long")]
    public async Task Woken()
    {
        var (_, _, agent) = await StartAsync(TimeSpan.FromHours(1));
        agent.Lives[Incarnation(9)] = true;
        await Sys.ActorSelection("/user/checkpoint-waker").Ask<ActorIdentity>(new Identify(null), Patience); // It listens now.
        Sys.EventStream.Publish(new ReplicaAgentProtocol.WakeUp(Name, At: 0));
        await AwaitConditionAsync(() => Task.FromResult(agent.Lives.IsEmpty), Patience);
    }

    [Fact(DisplayName = "Roll calls and events each have a serializer of ours, none falls back; a letter is not taken from Akka.Remote")]
    public void Bindings()
    {
        object[] messages =
        [
            new Checkpoint.Actors.Sessions.SessionRegistryProtocol.RollCall(Name, 1, 2),
            new CheckpointEvents.Unlinked(Incarnation(1)),
        ];
        foreach (var message in messages)
        {
            var serializer = Assert.IsAssignableFrom<Akka.Serialization.SerializerWithStringManifest>(Sys.Serialization.FindSerializerFor(message));
            Assert.Contains(serializer.Identifier, new[] { CheckpointJournalSerializer.Id, CheckpointMessageSerializer.Id });
            Assert.Equal(message, serializer.FromBinary(serializer.ToBinary(message), serializer.Manifest(message)));
        }

        var ofRollCalls = (Akka.Serialization.SerializerWithStringManifest)Sys.Serialization.FindSerializerFor(messages[0]);
        Assert.Throws<WireFormatException>(() => ofRollCalls.FromBinary(ofRollCalls.ToBinary(new Done(3)), ofRollCalls.Manifest(new Done(3))));
    }

    private async Task<(IActorRef Caller, HostId Host, StandInAgent Agent)> StartAsync(TimeSpan linger)
    {
        var cluster = Akka.Cluster.Cluster.Get(Sys);
        var up = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        cluster.RegisterOnMemberUp(() => up.SetResult());
        cluster.Join(cluster.SelfAddress);
        await up.Task.WaitAsync(Patience);

        var self = cluster.SelfAddress;
        var host = new HostId($"{self.Host}:{self.Port}", cluster.SelfUniqueAddress.Uid);
        var agent = new StandInAgent(CreateTestProbe()) { Hosts = [host] };
        Sys.ActorOf(Props.Create(() => new StandInHost(host)), "checkpoint");
        var options = CheckpointEntityOptions.From(Config.Empty) with { AbsentLinger = linger };
        var caller = CheckpointEntities.Start(
            Sys, new NodeServices(host, "node", TimeProvider.System) { Agent = agent.Ref }, options, () => new(Guid.NewGuid()));
        await caller.Ask<ActorIdentity>(new Identify(null), Patience); // It listens now.
        Sys.EventStream.Publish(new ReplicaAgentProtocol.ViewServing(1, [host]));
        return (caller, host, agent);
    }

    private static Config Configuration() => ConfigurationFactory.ParseString(
        """
        akka.loglevel = WARNING
        akka.stdout-loglevel = OFF
        akka.actor.guardian-supervisor-strategy = "Akka.Actor.DefaultSupervisorStrategy"
        akka.cluster.downing-provider-class = ""
        akka.remote.checkpoint-tcp.hostname = "127.0.0.1"
        akka.remote.checkpoint-tcp.port = 0
        akka.persistence.journal.plugin = "akka.persistence.journal.inmem"
        """)
        .WithFallback(CheckpointReference.Actors())
        .WithFallback(CheckpointReference.Cluster())
        .WithFallback(CheckpointReference.Persistence());

    /// <summary>Writes rows into the history of <see cref="Name"/>.</summary>
    private sealed class Historian : ReceivePersistentActor
    {
        public Historian() => Command<CheckpointEvents.Event>(row => Persist(row, written => Sender.Tell(written)));

        public override string PersistenceId => CheckpointEntityId.PersistenceIdOf(CheckpointEntityId.Of(Name));
    }

    /// <summary>The host's guardian, with a registry below it that has no session.</summary>
    private sealed class StandInHost : ReceiveActor
    {
        public StandInHost(HostId host) => Context.ActorOf(Props.Create(() => new NoSessions(host)), "sessions");
    }

    private sealed class NoSessions : ReceiveActor
    {
        public NoSessions(HostId host) => Receive<Checkpoint.Actors.Sessions.SessionRegistryProtocol.RollCall>(call =>
            Sender.Tell(new Checkpoint.Actors.Sessions.SessionRegistryProtocol.Present(call.Name, call.Term, call.Number, host, 1, [])));
    }
}
