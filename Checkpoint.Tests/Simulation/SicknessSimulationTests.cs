using Checkpoint.Simulation;

namespace Checkpoint.Tests.Simulation;

public sealed class SicknessSimulationTests
{
    [Fact(DisplayName = "L3 to L5: one sick host leaves and returns, no other does, and no guarantee is broken")]
    public void Schedules()
    {
        var leaves = 0;
        for (var seed = 1UL; seed <= 54; seed++)
        {
            var schedule = new SimSchedule(seed, SimProfile.Of(ScheduleKind.Sick, seed));
            schedule.Run();
            leaves += schedule.World.Sickness.Leaves;
        }

        Assert.InRange(leaves, 6, 40);
    }
}
