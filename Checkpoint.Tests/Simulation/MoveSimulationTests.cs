using Checkpoint.Simulation;

namespace Checkpoint.Tests.Simulation;

public sealed class MoveSimulationTests
{
    [Fact(DisplayName = "M6: through failovers, power cuts and restarts, a moved checkpoint takes no write until it is released")]
    public void First_schedules() => Run(1, 40);

    [Fact(DisplayName = "More schedules with moved checkpoints")]
    [Trait("Category", "Release")]
    public void More_schedules() => Run(41, 1000);

    private static void Run(int first, int count)
    {
        var refusals = 0;
        foreach (var seed in Enumerable.Range(first, count))
        {
            var schedule = new DiskSchedule((ulong)seed, SimProfile.Of(ScheduleKind.Moves, (ulong)seed));
            schedule.Run();
            refusals += schedule.MoveRefusals;
        }

        Assert.True(refusals > count, $"only {refusals} writes were refused");
    }
}
