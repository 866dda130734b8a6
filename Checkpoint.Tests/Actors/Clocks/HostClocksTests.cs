using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Views;

public sealed class HostClocksTests
{
    [Fact(DisplayName = "Of hosts that come and go for ever those heard last are known, as they were heard last")]
    public void Bounded()
    {
        var clocks = new HostClocks();
        for (var run = 0; run < 3 * HostClocks.KeptMax; run++)
        {
            clocks.Set(Host(0), 1_000 + run, now: run); // One that stays.
            clocks.Set(Host(run + 1), run, now: run);
        }

        const int Last = 3 * HostClocks.KeptMax;
        Assert.Equal(1_000 + Last - 1, clocks.OffsetOf(Host(0)));
        Assert.Equal(Last - 1, clocks.OffsetOf(Host(Last)));
        Assert.Equal(HostClocks.KeptMax - 1, Enumerable.Range(1, Last).Count(run => clocks.OffsetOf(Host(run)) is not null));
        Assert.Null(clocks.OffsetOf(Host(1)));
    }

    private static HostId Host(int run) => new("host:1", run);
}
