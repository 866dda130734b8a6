using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.TestKit;
using Akka.TestKit.Xunit2;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Xunit;
using static Checkpoint.Actors.Checkpoints.CheckpointProtocol;
using static Checkpoint.Tests.Actors.Checkpoints.Some;

namespace Checkpoint.Tests.Actors.Checkpoints;

/// <summary>The admissions of two hosts whose views change at different times.</summary>
public sealed class CheckpointMoveTests : TestKit
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>At home on A while it is in the view, and then on B.</summary>
    private static readonly Unlink Command = new(Name, 1, NoDeadline);

    private readonly MemoryWatch _memory;
    private readonly IActorRef _a;
    private readonly IActorRef _b;
    private long _percent;

    public CheckpointMoveTests()
        : base(EntityTestKit.Base())
    {
        _memory = new MemoryWatch(() => (_percent, 100), () => { });
        (_a, _b) = (Region(A), Region(B));
    }

    [Fact(DisplayName = "Hosts that know different views refuse what is not at home on them; nobody passes a command on, and no view means no home")]
    public async Task Two_views()
    {
        await RefusedAsync(_a);
        View(_a, 1, A, B);
        View(_b, 1, A, B);
        Assert.IsType<Done>(await AskAsync(_a));
        await RefusedAsync(_b);
        View(_a, 2, B);
        await RefusedAsync(_a);
        await RefusedAsync(_b);
        View(_b, 2, B);
        Assert.IsType<Done>(await AskAsync(_b));
    }

    [Fact(DisplayName = "Whatever comes while an entity ends itself is answered, and the next command has another run")]
    public async Task Ends()
    {
        View(_a, 1, A);
        for (var i = 0; i < 200; i++)
        {
            _a.Tell(new Ping(Name, 2, NoDeadline), ActorRefs.NoSender); // The stand-in ends itself.
            _a.Tell(Command, TestActor);
            Assert.Equal(1UL, (await ExpectMsgAsync<IReply>(Patience)).Number);
        }

        await AwaitConditionAsync(async () => await AskAsync(_a) is Done, Patience);
    }

    [Fact(DisplayName = "A host that leaves lets its entities finish, and says when none is left")]
    public async Task Leave()
    {
        View(_a, 1, A);
        await AskAsync(_a);
        await _a.Ask<EntityAdmission.Left>(EntityAdmission.LeaveNow.Instance, Patience);
        View(_a, 1); // As the caller tells it.
        await RefusedAsync(_a);
        await _b.Ask<EntityAdmission.Left>(EntityAdmission.LeaveNow.Instance, Patience);
    }

    [Fact(DisplayName = "A host whose memory is nearly over opens no checkpoint for anybody; closes, unlinks and re-attached handles find their entity")]
    public async Task Memory_nearly_over()
    {
        View(_a, 1, A);
        _percent = 91;
        _memory.Tick(0);
        Assert.Equal(AisStatus.NoMemory, Assert.IsType<Refused>(await AskAsync(_a, Open(Opener(C)))).Status);
        Assert.IsType<Done>(await AskAsync(_a));
        Assert.IsType<Done>(await AskAsync(_a, Open(Opener(C), reattach: Incarnation(1))));
    }

    [Fact(DisplayName = "So many entities start at a time; one that has done its first command, or has ended, makes room")]
    [Trait("Category", "Long")]
    public async Task Many_starts()
    {
        View(_a, 1, A);
        foreach (var i in Enumerable.Range(0, EntityAdmission.StartsMax))
            Assert.IsType<Done>(await AskAsync(_a, OpenOf(i)));
        await RefusedAsync(_a);
        Assert.IsType<Done>(await AskAsync(_a, OpenOf(0)));

        Assert.IsType<Done>(await AskAsync(_a, Command with { Name = NameOf(0) })); // The stand-in says that it has started.
        Assert.IsType<Done>(await AskAsync(_a, OpenOf(-1)));
        await RefusedAsync(_a);
        _a.Tell(new Ping(NameOf(1), 2, NoDeadline), ActorRefs.NoSender); // It ends.
        await AwaitConditionAsync(async () => await AskAsync(_a) is Done, Patience);

        static CheckpointName NameOf(int number) => new($"safCkpt=many{number}");
        static Open OpenOf(int number) => Open(Opener(A)) with { Name = NameOf(number) };
    }

    private static void View(IActorRef region, long number, params HostId[] hosts) => region.Tell(new ReplicaAgentProtocol.ViewServing(number, hosts));

    private static Task<IReply> AskAsync(IActorRef region, CheckpointCommand? command = null) =>
        region.Ask<IReply>(command ?? Command, Patience);

    private static async Task RefusedAsync(IActorRef region) => Assert.Equal(AisStatus.TryAgain, Assert.IsType<Refused>(await AskAsync(region)).Status);

    private IActorRef Region(HostId host)
    {
        var shard = Sys.ActorOf(Props.Create(() => new StandInShard()));
        var admission = Sys.ActorOf(EntityAdmission.Props(host, _memory, new HostCounters(), shard));
        EntityTestKit.StartLostCommands(this, shard.Path, admission);
        shard.Tell(admission);
        return admission;
    }

    private sealed class StandInShard : ReceiveActor
    {
        private IActorRef _admission = ActorRefs.Nobody;

        public StandInShard()
        {
            Receive<IActorRef>(admission => _admission = admission);
            Receive<ShardingEnvelope>(envelope =>
                (Context.Child(envelope.EntityId) is var child && !child.IsNobody() ? child : Context.ActorOf(Props.Create<StandInEntity>(_admission), envelope.EntityId))
                .Forward(envelope.Message));
        }
    }

    private sealed class StandInEntity : ReceiveActor
    {
        private readonly IActorRef _admission;

        protected override void PreStart() => _admission.Tell(new EntityAdmission.Running(Self.Path.Name));

        protected override void PostStop() => _admission.Tell(new EntityAdmission.Stopped(Self.Path.Name));

        public StandInEntity(IActorRef admission)
        {
            _admission = admission;
            Receive<Unlink>(unlink =>
            {
                admission.Tell(new EntityAdmission.Started(Self.Path.Name));
                Sender.Tell(new Done(unlink.Number));
            });
            Receive<Open>(open => Sender.Tell(new Done(open.Number)));
            Receive<Ping>(_ => Context.Stop(Self));
            Receive<CheckpointActor.StopWhenIdle>(_ => Context.Stop(Self));
        }
    }
}
