using Checkpoint.Simulation;

namespace Checkpoint.Tests.Simulation;

public sealed class RemoteSimulationTests
{
    [Fact(DisplayName = "None of the first schedules with remote sessions breaks R1 to R6")]
    public void First_schedules()
    {
        var writes = 0;
        for (var seed = 1UL; seed <= 40; seed++)
        {
            var schedule = new SimSchedule(seed, SimProfile.Of(ScheduleKind.Remotes, seed));
            schedule.Run();
            writes += schedule.World.Remotes.Writes;
        }

        Assert.InRange(writes, 1_000, int.MaxValue);
    }
}
