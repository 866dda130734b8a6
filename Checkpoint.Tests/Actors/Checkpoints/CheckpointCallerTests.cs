using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit2;
using Checkpoint.Actors;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Microsoft.Extensions.Time.Testing;
using static Checkpoint.Actors.Checkpoints.CheckpointProtocol;
using static Checkpoint.Tests.Actors.Checkpoints.Some;

namespace Checkpoint.Tests.Actors.Checkpoints;

public sealed class CheckpointCallerTests : TestKit
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private readonly FakeTimeProvider _clock = new();
    private readonly TestProbe _region;
    private readonly TestProbe _agent;
    private readonly IActorRef _caller;

    public CheckpointCallerTests()
        : base(EntityTestKit.Base())
    {
        (_region, _agent) = (CreateTestProbe(), CreateTestProbe());
        _region.IgnoreMessages(message => message is ReplicaAgentProtocol.ViewServing);
        _agent.IgnoreMessages(message => message is not ReplicaAgent.Post);
        var node = new NodeServices(A, "node-a", _clock) { Agent = _agent };
        _caller = Sys.ActorOf(CheckpointCaller.Props(node, _region));
    }

    [Fact(DisplayName = "A question goes to the region of the host where the view has the entity; after that host's death it comes to the next one at once")]
    public async Task Home()
    {
        var name = Enumerable.Range(0, 99).Select(i => new CheckpointName($"safCkpt=c{i}")).First(name => CheckpointHome.Of(name, [A, B]) == B);
        await SettleAsync(); // It listens now.
        Sys.EventStream.Publish(new ReplicaAgentProtocol.ViewServing(2, [A, B]));
        _caller.Tell(Unlink() with { Name = name }, TestActor);
        var lost = await PostedAsync<Unlink>(B);
        Sys.EventStream.Publish(new ReplicaAgentProtocol.ViewServing(3, [A]));
        Assert.Equal(lost, await _region.ExpectMsgAsync<Unlink>(Patience));
    }

    [Fact(DisplayName = "A refusal by a name's former home does not count when the next one has been asked: that may do it")]
    public async Task Former_home()
    {
        var name = Enumerable.Range(0, 99).Select(i => new CheckpointName($"safCkpt=c{i}")).First(name => CheckpointHome.Of(name, [A, B]) == B);
        await SettleAsync(); // It listens now.
        Sys.EventStream.Publish(new ReplicaAgentProtocol.ViewServing(1, [A]));
        _caller.Tell(Unlink() with { Name = name }, TestActor);
        var question = await _region.ExpectMsgAsync<Unlink>(Patience);
        Sys.EventStream.Publish(new ReplicaAgentProtocol.ViewServing(2, [A, B]));
        await PostedAsync<Unlink>(B);

        _region.Reply(new Refused(question.Number, AisStatus.NotExist, "it was not there yet"));
        Deliver(B, new Done(question.Number));

        await ExpectMsgAsync<Done>(Patience);
    }

    [Fact(DisplayName = "Another host's command goes to the region with the time that it has left, and the answer goes back to that host")]
    public async Task From_elsewhere()
    {
        Deliver(C, Unlink());
        Assert.Equal(Unlink(), await _region.ExpectMsgAsync<Unlink>(Patience));

        _region.Reply(new Done(7));

        Assert.Equal(new Done(7), await PostedAsync<Done>(C));
    }

    [Theory(DisplayName = "A letter that is no command and no reply is dropped with a warning, and the next one is taken")]
    [InlineData("U2", "FF")]
    [InlineData("?", "")]
    [InlineData("Q", "010000006101000000000000000200000000000000")]
    public async Task Bad_letter(string manifest, string hex)
    {
        await EventFilter.Warning(contains: "Dropped a message").ExpectOneAsync(Patience, () =>
        {
            _caller.Tell(new ReplicaAgent.Delivered(C, manifest, Convert.FromHexString(hex)));
            return Task.CompletedTask;
        });

        Deliver(C, Unlink());
        await _region.ExpectMsgAsync<Unlink>(Patience);
    }

    [Fact(DisplayName = "A host that leaves asks the next homes of what was at home on it, also when another view comes on its way")]
    public async Task Leave()
    {
        await SettleAsync(); // It listens now.
        Sys.EventStream.Publish(new ReplicaAgentProtocol.ViewServing(2, [A, B]));
        _caller.Tell(EntityAdmission.LeaveNow.Instance, TestActor);
        await _region.ExpectMsgAsync<EntityAdmission.LeaveNow>(Patience);
        _region.Reply(EntityAdmission.Left.Instance);
        await ExpectMsgAsync<EntityAdmission.Left>(Patience);
        _caller.Tell(Unlink(), TestActor);
        var question = await PostedAsync<Unlink>(B);
        Sys.EventStream.Publish(new ReplicaAgentProtocol.ViewServing(3, [A, B, C]));
        Assert.Equal(question, await PostedAsync<Unlink>(CheckpointHome.Of(Name, [B, C])!));
    }

    [Fact(DisplayName = "A command that was lost on its way comes again by itself, and its asker gets one answer")]
    public async Task Lost()
    {
        _caller.Tell(Unlink(), TestActor);
        var lost = await _region.ExpectMsgAsync<Unlink>(Patience);
        await SettleAsync(); // Its timer is set.
        _clock.Advance(TimeSpan.FromMilliseconds(200));
        var second = await _region.ExpectMsgAsync<Unlink>(Patience);
        Assert.Equal(lost, second);
        _region.Reply(new Done(second.Number));
        _region.Reply(new Done(second.Number)); // A copy's answer.

        Assert.Equal(7UL, (await ExpectMsgAsync<Done>(Patience)).Number);
        await SettleAsync();
        await ExpectNoMsgAsync(TimeSpan.Zero);
        _clock.Advance(TimeSpan.FromSeconds(1));
        await SettleAsync();
        await _region.ExpectNoMsgAsync(TimeSpan.Zero);
    }

    [Fact(DisplayName = "An attach that was lost comes again as it was, at a new view and by itself")]
    public async Task Attach_lost()
    {
        var attach = Some.Open(Opener(A), 7, NanosecondClock.Of(_clock).GetTimestamp() + (10 * Second), Incarnation(1)) with { Asker = Session(1) };
        _caller.Tell(attach, TestActor);
        var lost = await _region.ExpectMsgAsync<Open>(Patience);
        Assert.Equal(Incarnation(1), lost.Reattach);
        await SettleAsync();
        Sys.EventStream.Publish(new ReplicaAgentProtocol.ViewServing(2, [A, B]));
        Assert.Equal(lost, await _region.ExpectMsgAsync<Open>(Patience));
        await SettleAsync();
        _clock.Advance(TimeSpan.FromMilliseconds(200));
        Assert.Equal(lost, await _region.ExpectMsgAsync<Open>(Patience));
        _region.Reply(new Opened(lost.Number, Incarnation(1), Attributes));
        Assert.Equal(Incarnation(1), (await ExpectMsgAsync<Opened>(Patience)).Incarnation);
    }

    [Fact(DisplayName = "A new view asks again at once")]
    public async Task New_view()
    {
        _caller.Tell(Unlink(), TestActor);
        var lost = await _region.ExpectMsgAsync<Unlink>(Patience);
        await SettleAsync();
        Sys.EventStream.Publish(new ReplicaAgentProtocol.ViewServing(2, [A, B]));
        Assert.Equal(lost, await _region.ExpectMsgAsync<Unlink>(Patience));
    }

    [Fact(DisplayName = "It stops with the region, so that the host does not seem to serve")]
    public async Task Region_stops()
    {
        Watch(_caller);
        Sys.Stop(_region);
        await ExpectTerminatedAsync(_caller, Patience);
    }

    private Unlink Unlink() => new(Name, 7, NanosecondClock.Of(_clock).GetTimestamp() + (10 * Second)) { Asker = Session(1) };

    private void Deliver(HostId from, object message) => _caller.Tell(new ReplicaAgent.Delivered(
        from, CheckpointMessageCodec.ManifestOf(message), CheckpointMessageCodec.Encode(message, NanosecondClock.Of(_clock).GetTimestamp())));

    private async Task<T> PostedAsync<T>(HostId to)
    {
        var post = await _agent.ExpectMsgAsync<ReplicaAgent.Post>(Patience);
        Assert.Equal(to, post.To);
        return Assert.IsType<T>(CheckpointMessageCodec.Decode(post.Manifest, post.Body, NanosecondClock.Of(_clock).GetTimestamp()));
    }

    private Task SettleAsync() => _caller.Ask<ActorIdentity>(new Identify(null), Patience);
}
