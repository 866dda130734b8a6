using Checkpoint.Actors.Existence;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Existence;

public sealed class ReattachHoldTests
{
    private const long Second = AisTime.NanosecondsPerSecond;

    private readonly ReattachHold _hold = new(TimeSpan.FromSeconds(10));

    [Fact(DisplayName = "Attaches that are further apart than the grace are no series, and hold nothing")]
    public void No_series()
    {
        for (var attach = 0; attach < 2 * ReattachHold.SeriesMin; attach++)
            _hold.OnReattach(attach * 11 * Second);

        Assert.Equal(long.MinValue, _hold.Until);
    }

    [Fact(DisplayName = "A series of attaches that never ends holds lost openers only for a limited time")]
    public void Endless_series()
    {
        for (var second = 0; second < 100 * ReattachHold.GracesMax; second++)
            _hold.OnReattach(second * Second);

        Assert.Equal(ReattachHold.GracesMax * 10 * Second, _hold.Until);
    }
}
