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
    }

    [Theory(DisplayName = "Schedules with rare races are clean")]
    [InlineData(8357)] // A checkpoint is created while the store's header is of an earlier view.
    [InlineData(40233)] // A copy is first written in a recovering view.
    [InlineData(59834)] // A read passes its deadline while it waits for a primary that then changes.
    [InlineData(143033)] // A write is acknowledged while a store commits its first complete cut.
    [InlineData(702775, ScheduleKind.Journals)] // The next view serves while the only full host still writes its last commit.
    [InlineData(713969, ScheduleKind.Throwing)] // Only a quarantined replica is left, and its log has an update that another view refused.
    public void Rare(ulong seed, ScheduleKind kind = ScheduleKind.Disks)
    {
        var run = new ScheduleRun(kind, seed, 1);

        run.Run(1, CancellationToken.None);

        Assert.Empty(run.Violations);
    }
}
