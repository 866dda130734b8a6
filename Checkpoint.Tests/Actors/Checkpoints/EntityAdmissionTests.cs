using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit2;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Sessions;
using static Checkpoint.Actors.Sessions.SessionRegistryProtocol;

namespace Checkpoint.Tests.Actors.Checkpoints;

/// <summary>The admission carries the roll calls of its entities.</summary>
public sealed class EntityAdmissionTests : TestKit
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly string Id = CheckpointEntityId.Of(Some.Name);

    private readonly IActorRef _admission;
    private readonly TestProbe _registry;

    public EntityAdmissionTests()
        : base(CheckpointReference.Actors())
    {
        var memory = new MemoryWatch(() => (0, long.MaxValue), () => { });
        _admission = Sys.ActorOf(EntityAdmission.Props(Some.A, memory, new HostCounters(), CreateTestProbe()));
        _registry = CreateTestProbe();
    }

    [Fact(DisplayName = "A registry never learns an entity's address, and its answer reaches the entity with the entity's number")]
    public void Answer()
    {
        var entity = StartRun();
        var call = CallRoll(entity, number: 1);

        Assert.Equal(_admission, _registry.LastSender);
        _registry.Reply(AnswerWith(call.Number));
        Assert.Equal(1UL, entity.ExpectMsg<Present>(Patience).Number);
    }

    [Fact(DisplayName = "A late answer to an earlier run does not fit the call of the next run that has the same number")]
    public void Late_answer()
    {
        var earlier = StartRun();
        var late = CallRoll(earlier, number: 1);
        earlier.Send(_admission, new EntityAdmission.Stopped(Id));
        var entity = StartRun();
        CallRoll(entity, number: 1);

        _registry.Reply(AnswerWith(late.Number));

        Assert.NotEqual(1UL, entity.ExpectMsg<Present>(Patience).Number);
    }

    [Fact(DisplayName = "A refusal stays a refusal")]
    public void Refusal()
    {
        var entity = StartRun();
        CallRoll(entity, number: 1);

        _registry.Reply(AnswerWith(RollCallTerms.RefusalNumber));

        Assert.Equal(RollCallTerms.RefusalNumber, entity.ExpectMsg<Present>(Patience).Number);
    }

    private static Present AnswerWith(ulong number) => new(Some.Name, 1, number, Some.B, 1, []);

    private TestProbe StartRun()
    {
        var entity = CreateTestProbe();
        entity.Send(_admission, new EntityAdmission.Running(Id));
        return entity;
    }

    private RollCall CallRoll(TestProbe entity, ulong number)
    {
        new EntityAdmission.RegistryRoute(_admission, _registry.Ref).Tell(new RollCall(Some.Name, 1, number), entity);
        return _registry.ExpectMsg<RollCall>(Patience);
    }
}
