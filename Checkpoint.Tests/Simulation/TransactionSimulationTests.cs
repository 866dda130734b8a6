using Checkpoint.Simulation;

namespace Checkpoint.Tests.Simulation;

public sealed class TransactionSimulationTests
{
    [Fact(DisplayName = "X1, X2: conflicting transactions are atomic, and fencing numbers rise, in every schedule of faults")]
    public void Transactions()
    {
        var told = Run(withoutCondition: false);

        Assert.True(told.Sum(one => one.Made) > 100 && told.Sum(one => one.Refused) > 20, string.Join(' ', told));
    }

    [Fact(DisplayName = "Without their conditions, the check finds a lost coin")]
    public void Check() =>
        Assert.Contains(
            "lost or made a coin", Assert.Throws<SimViolation>(() => Run(withoutCondition: true)).Message, StringComparison.Ordinal);

    private static List<(int Made, int Refused)> Run(bool withoutCondition) => [.. Enumerable.Range(1, 10).Select(seed =>
    {
        var profile = SimProfile.Of(ScheduleKind.Transactions, (ulong)seed) with { CountsWithoutCondition = withoutCondition };
        var schedule = new SimSchedule((ulong)seed, profile);
        schedule.Run();
        return schedule.World.Transactions.Told;
    })];
}
