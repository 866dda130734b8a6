using Checkpoint.Simulation;

namespace Checkpoint.Tests.Simulation;

public sealed class DiskSimulationTests
{
    [Theory(DisplayName = "D1 to D7, J1, J2: schedules with power cuts, clean stops and harmed disks keep what each level promises")]
    [InlineData(ScheduleKind.Disks)]
    [InlineData(ScheduleKind.Journals)]
    public void Schedules(ScheduleKind kind)
    {
        var run = new ScheduleRun(kind, 1, 300);

        run.Run(1, CancellationToken.None);

        Assert.Empty(run.Violations);
        Assert.Equal(300, run.Done);
        Assert.True(run.Restores > run.Done, $"only {run.Restores} checkpoints were restored from a store");
    }
}
