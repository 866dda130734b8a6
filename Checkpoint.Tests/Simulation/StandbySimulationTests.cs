using Checkpoint.Simulation;
using Checkpoint.Tests.Native;

namespace Checkpoint.Tests.Simulation;

public sealed class StandbySimulationTests
{
    [Fact(DisplayName = "S20: a C standby's own copy equals its checkpoint after stalls, moves, failovers and restores")]
    public void First_schedules() => Run(1, 60);

    [Fact(DisplayName = "More schedules with C standbys")]
    [Trait("Category", "Long")]
    public void More_schedules() => Run(61, 400);

    private static void Run(int first, int count)
    {
        NativeBuild.RequireCompiler();
        var (copies, merged, restores) = (0, 0, 0);
        foreach (var seed in Enumerable.Range(first, count))
        {
            var schedule = new DiskSchedule((ulong)seed, SimProfile.Of(ScheduleKind.Standbys, (ulong)seed));

            schedule.Run();

            copies += schedule.CheckedCopies;
            merged += schedule.MergedCallbacks;
            restores += schedule.Restores;
        }

        Assert.True(copies > count, $"only {copies} copies were checked");
        Assert.True(merged > copies, $"only {merged} callbacks were merged");
        Assert.True(restores > count / 2, $"only {restores} checkpoints were restored from a store");
    }
}
