using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;
using Agent = Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Actors.Sessions;

/// <summary>What a session does with the commands of leaders and followers.</summary>
public sealed class SessionLeaderTests
{
    private static readonly Term Job = new(new("job"), 7);
    private static readonly ContentOp Barrier = new ContentOp.Transaction([], []);

    [Fact(DisplayName = "A commit carries its term, is checked as any change, and is told its position and a generated id")]
    public void Commits()
    {
        var driver = new SessionDriver();
        var handle = driver.Open().Handle;
        Assert.Equal(AisStatus.InvalidParam, driver.Refused(new Commit(handle, Barrier, new(default, 7))));
        Assert.Equal(AisStatus.InvalidParam, driver.Refused(new Commit(handle, new ContentOp.Set("s", new byte[2000], AisTime.End), Job)));

        driver.Send(new Commit(handle, new ContentOp.CreateSection(default, AisTime.End, default), Job));
        var change = driver.ToAgent<Agent.Change>();
        driver.FromAgent(new Agent.ChangeAnswer(change.Number, new(AisStatus.Ok, GeneratedId: "made")) { Sequence = 12 });

        Assert.Equal((Job, true), (change.Term, change.WantsSequence));
        Assert.Equal(new Committed(12, "made"), driver.Answered.Body);
    }

    [Fact(DisplayName = "T2: a follower has to reach its subscription, then its last event, and then the gap that it is still owed")]
    public void Targets()
    {
        var driver = new SessionDriver(limits: SessionOptions.Defaults with { ChangeEventsMax = 1 });
        var opened = Tracked(driver);
        Assert.Equal(new CatchUpTo(5, IsUnlinked: true), CatchUp(driver, opened).Body);

        foreach (var position in new[] { 6, 9 })
        {
            driver.Updated(new(opened.Incarnation, position, default, 0, [new(SectionChangeKind.Deleted, "s", 0, 0)]));
            Assert.Equal(new CatchUpTo(position, IsUnlinked: true), CatchUp(driver, opened).Body);
        }
    }

    [Fact(DisplayName = "T2: a handle that is not tracked, or no longer is, cannot catch up")]
    public void Untracked()
    {
        var driver = new SessionDriver();
        Assert.Equal(AisStatus.TryAgain, driver.Refused(new CatchUp(driver.Open(name: "safCkpt=b").Handle)));

        var opened = Tracked(driver);

        Assert.Equal(AisStatus.TryAgain, CatchUp(driver, opened, meanwhile: () => driver.Gone(opened.Incarnation)).Status);
    }

    private static Opened Tracked(SessionDriver driver)
    {
        var opened = driver.Open();
        driver.Send(new TrackAndCompare(opened.Handle));
        driver.FromAgent(new Agent.Tracked(driver.ToAgent<Agent.TrackFrom>().Number, 5, []));
        return opened;
    }

    private static Answer CatchUp(SessionDriver driver, Opened opened, Action? meanwhile = null)
    {
        driver.Send(new CatchUp(opened.Handle));
        var number = driver.ToAgent<Agent.Query>().Number;
        meanwhile?.Invoke();
        driver.FromAgent(new Agent.QueryAnswer(number, new Agent.CaughtUp(IsUnlinked: true)));
        return driver.Answered;
    }
}
