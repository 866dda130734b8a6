using Checkpoint.Simulation;

namespace Checkpoint.Tests.Simulation;

public sealed class DiskSimulationTests
{
    [Fact(DisplayName = "D1 to D7: schedules with power cuts, clean stops and harmed disks keep what each level promises")]
    public void Schedules()
    {
        var run = new ScheduleRun(ScheduleKind.Disks, 1, 300);

        run.Run(1, CancellationToken.None);

        Assert.Empty(run.Violations);
        Assert.Equal(300, run.Done);
    }
}
