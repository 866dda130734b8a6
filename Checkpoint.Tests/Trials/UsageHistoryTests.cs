using Checkpoint.Trials;
using Checkpoint.Trials.Soak;

namespace Checkpoint.Tests.Trials;

public sealed class UsageHistoryTests
{
    private static readonly Usage Level = new(Memory: 200, Descriptors: 200, Threads: 30, Store: 20);

    [Fact(DisplayName = "A host is level if it grows only in the first half, and its store rises and falls")]
    public void Warm_up_and_cycles() =>
        Assert.Empty(FaultsOf(minute => Level with { Anonymous = 10 * Math.Min(minute, 30), Store = 10 * (minute % 5) }));

    [Fact(DisplayName = "Compiled code that grows is no leak")]
    public void Compiled_code() => Assert.Empty(FaultsOf(minute => Level with { Memory = 200 + minute, Shared = minute }));

    [Fact(DisplayName = "A steady leak of each resource is named")]
    public void Leaks()
    {
        ExpectLeak("anonymous memory", minute => Level with { Anonymous = 200 + minute });
        ExpectLeak("descriptors", minute => Level with { Descriptors = 200 + (minute / 3) });
        ExpectLeak("threads", minute => Level with { Threads = 30 + (minute / 3) });
        ExpectLeak("store", minute => Level with { Store = 20 + (minute / 3.0) });
    }

    private static void ExpectLeak(string resource, Func<int, Usage> usageAt) =>
        Assert.StartsWith(resource, Assert.Single(FaultsOf(usageAt)), StringComparison.Ordinal);

    private static IReadOnlyCollection<string> FaultsOf(Func<int, Usage> usageAt)
    {
        var report = new TrialReport(TextWriter.Null);
        var history = new UsageHistory(report);
        for (var minute = 1; minute <= 60; minute++)
            history.Add(usageAt(minute));
        history.Judge();
        return report.Faults;
    }
}
