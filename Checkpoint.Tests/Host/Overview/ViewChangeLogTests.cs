using Checkpoint.Host.Overview;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Host.Overview;

public sealed class ViewChangeLogTests
{
    private static readonly HostId A = new("a:1", 1);
    private static readonly HostId B = new("b:2", 2);
    private static readonly View Both = new(2, [A, B], [1, 2], [A], [], A);
    private static readonly View Evicted = new(3, [A], [1], [A, B], [], A);
    private static readonly View Ended = Evicted with { Dead = [B] };
    private static readonly SessionProtocol.TakeoverRow Failover = new(3, B, 0, 0, 0, null, 70_000_000);

    [Fact(DisplayName = "Each way in which a host goes has its own reason, and so has an upgrade")]
    public void Reasons()
    {
        Assert.Equal("b:2 failed: its process ended or was declared dead. The failover took 70 ms.", ReasonOf(Ended, [Failover]));
        Assert.Equal("b:2 was evicted: it did not answer in time. The failover took 70 ms.", ReasonOf(Evicted, [Failover]));
        Assert.Equal("b:2 was evicted: Akka's gossip could not reach it.", ReasonOf(Evicted with { GossipEviction = new(B, 2) }, []));
        Assert.Equal("b:2 left without a failover.", ReasonOf(Ended, [Failover with { Without = new("b:2", 1) }]));
        Assert.Equal("b:2 has left, because X.", ReasonOf(Ended, [], new AlarmSummary(Alarm.HostSlow, "b:2", "b:2 has left, because X")));
        var raised = Both with { Number = 3, Previous = [A, B], Protocol = Both.Protocol + 1 };
        Assert.Equal($"The cluster was upgraded to protocol {raised.Protocol}.", ReasonOf(raised, []));
    }

    [Fact(DisplayName = "A restarted host does not claim to know how its last run ended")]
    public void Newcomer()
    {
        var log = new ViewChangeLog();
        log.OnAdopted(Ended with { Hosts = [A, new("b:2", 3)] }, 5);
        log.OnServing(3, [], []);

        Assert.Equal(new(3, 5, IsComplete: false, "b:2 stopped or failed. b:2 joined."), Assert.Single(log.Read()));
    }

    [Fact(DisplayName = "Only the last views are kept")]
    public void Limit()
    {
        var log = new ViewChangeLog();
        for (var number = 0; number <= ViewChangeLog.KeptMax; number++)
            log.OnAdopted(Both with { Number = number }, 0);

        Assert.Equal(Enumerable.Range(1, ViewChangeLog.KeptMax), log.Read().Select(change => (int)change.Number));
    }

    private static string ReasonOf(View next, SessionProtocol.TakeoverRow[] failovers, params AlarmSummary[] alarms)
    {
        var log = new ViewChangeLog();
        log.OnAdopted(Both, 0);
        log.OnAdopted(next, 0);
        log.OnServing(next.Number, failovers, alarms);

        // A reason outlasts the alarm that gave it.
        log.OnServing(next.Number + 1, [], []);
        return log.Read()[^1].Reason;
    }
}
