using Checkpoint.Simulation;

namespace Checkpoint.Tests.Simulation;

public sealed class DiskSimulationTests
{
    [Theory(DisplayName = "D1 to D8, J1, J2: schedules with power cuts, clean stops and harmed disks keep what each level promises")]
    [InlineData(ScheduleKind.Disks)]
    [InlineData(ScheduleKind.Journals)]
    public void First_schedules(ScheduleKind kind) => Run(kind, 1, 100);

    [Theory(DisplayName = "More schedules with power cuts, clean stops and harmed disks")]
    [Trait("Category", "Long")]
    [InlineData(ScheduleKind.Disks)]
    [InlineData(ScheduleKind.Journals)]
    public void More_schedules(ScheduleKind kind) => Run(kind, 101, 200);

    private static void Run(ScheduleKind kind, ulong first, int count)
    {
        var run = new ScheduleRun(kind, first, count);

        run.Run(1, CancellationToken.None);

        Assert.Empty(run.Violations);
        Assert.Equal(count, run.Done);
        Assert.True(run.Restores > run.Done, $"only {run.Restores} checkpoints were restored from a store");
    }
}
