using Checkpoint.Simulation;

namespace Checkpoint.Tests.Simulation;

public sealed class LeaderSimulationTests
{
    [Fact(DisplayName = "T1 to T4: through freezes and failovers, each leader begins with every write, and no former one writes")]
    public void First_schedules() => Run(1, 30);

    [Fact(DisplayName = "More schedules with leaders")]
    [Trait("Category", "Release")]
    public void More_schedules() => Run(31, 1000);

    private static void Run(int first, int count)
    {
        var (takeovers, refusals) = (0, 0);
        foreach (var seed in Enumerable.Range(first, count))
        {
            var schedule = new SimSchedule((ulong)seed, SimProfile.Of(ScheduleKind.Leaders, (ulong)seed));
            schedule.Run();
            takeovers += schedule.Leaders!.Judge.Takeovers;
            refusals += schedule.Leaders.Judge.Refusals;
        }

        Assert.True(takeovers > 3 * count, $"only {takeovers} leaders have begun their work");
        Assert.True(refusals > count / 2, $"only {refusals} writes were refused");
    }
}
