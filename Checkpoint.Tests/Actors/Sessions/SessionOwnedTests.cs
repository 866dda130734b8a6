using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Actors.Sessions;

public sealed class SessionOwnedTests
{
    [Fact(DisplayName = "A session that ends has its ephemeral sections deleted, and asks until none is left; closing the handle deletes none")]
    public void End()
    {
        var driver = new SessionDriver();
        var handle = driver.Open().Handle;
        driver.Send(new Change(handle, new ContentOp.CreateSection(new("leader"), AisTime.End, default) { Owner = SectionOwner.Asker }));
        var create = driver.ToAgent<ReplicaAgentProtocol.Change>();
        Assert.Contains(new SessionEffect.Owns(SessionDriver.IncarnationOf("safCkpt=a")), driver.Effects);
        driver.FromAgent(new ReplicaAgentProtocol.ChangeAnswer(create.Number, ContentResult.Ok));
        driver.Send(new Close(handle));
        driver.FromEntity(new Checkpoint.Actors.Checkpoints.CheckpointProtocol.Done(driver.ToEntity<Checkpoint.Actors.Checkpoints.CheckpointProtocol.Close>().Number));
        Assert.DoesNotContain(driver.Effects, effect => effect is SessionEffect.ToAgent);

        driver.End();
        var first = Deletion(driver);
        Assert.True(first.Number > create.Number, "a create that comes later is known by its number");
        driver.FromAgent(new ReplicaAgentProtocol.ChangeAnswer(first.Number, new ContentResult(AisStatus.Timeout, "the view changed")));
        driver.After(TimeSpan.FromSeconds(1));
        driver.FromAgent(new ReplicaAgentProtocol.ChangeAnswer(Deletion(driver).Number, ContentResult.Ok));
        var last = Deletion(driver);
        Assert.DoesNotContain(driver.Effects, effect => effect is SessionEffect.Finished);
        driver.FromAgent(new ReplicaAgentProtocol.ChangeAnswer(last.Number, new ContentResult(AisStatus.NotExist, "nothing is left")));
        Assert.IsType<SessionEffect.Finished>(Assert.Single(driver.Effects));
    }

    [Fact(DisplayName = "What takes the place of a session that failed deletes its ephemeral sections, with a number above those of its creates")]
    public void Adopted()
    {
        var failed = new SessionDriver();
        failed.Send(new Change(failed.Open().Handle, ContentOp.CreateSection.Ephemeral(new("leader"), default)));
        var create = failed.ToAgent<ReplicaAgentProtocol.Change>();
        var driver = new SessionDriver();

        driver.Adopt(Assert.Single(failed.Effects.OfType<SessionEffect.Owns>()).Incarnation);

        var deletion = Deletion(driver);
        Assert.Equal((create.Incarnation, true), (deletion.Incarnation, deletion.Number > create.Number));
        Assert.DoesNotContain(driver.Effects, effect => effect is SessionEffect.Finished);
        driver.FromAgent(new ReplicaAgentProtocol.ChangeAnswer(deletion.Number, new ContentResult(AisStatus.NotExist, "nothing is left")));
        Assert.IsType<SessionEffect.Finished>(Assert.Single(driver.Effects));
    }

    [Fact(DisplayName = "No client says itself that a session has ended")]
    public void Not_a_clients()
    {
        var driver = new SessionDriver();
        Assert.Equal(AisStatus.InvalidParam, driver.Refused(new Change(driver.Open().Handle, new ContentOp.DeleteEphemeral(SessionDriver.Session, []))));
    }

    private static ReplicaAgentProtocol.Change Deletion(SessionDriver driver)
    {
        var change = driver.ToAgent<ReplicaAgentProtocol.Change>();
        Assert.Equal(SessionDriver.Session, Assert.IsType<ContentOp.DeleteEphemeral>(change.Op).Session);
        return change;
    }
}
