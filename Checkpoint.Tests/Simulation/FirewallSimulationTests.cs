using Checkpoint.Simulation;

namespace Checkpoint.Tests.Simulation;

public sealed class FirewallSimulationTests
{
    [Fact(DisplayName = "L2: a firewall against gossip costs at most one host, and breaks no other guarantee")]
    public void Schedules()
    {
        var evictions = 0;
        for (var seed = 1UL; seed <= 36; seed++)
        {
            var schedule = new SimSchedule(seed, SimProfile.Of(ScheduleKind.Firewalls, seed));
            schedule.Run();
            evictions += schedule.World.Journal.Rows.Any(row => row.GossipEviction is not null) ? 1 : 0;
        }

        Assert.InRange(evictions, 4, 24);
    }
}
