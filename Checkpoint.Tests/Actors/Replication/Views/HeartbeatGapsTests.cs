using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Checkpoint.Tests.Actors.Replication;
using CsCheck;

namespace Checkpoint.Tests.Actors.Views;

public sealed class HeartbeatGapsTests
{
    private const long Millisecond = AisTime.NanosecondsPerMillisecond;

    [Fact(DisplayName = "A machine says how long it waited between two heartbeats of each other host, one that was away for a while included")]
    public void In_the_status()
    {
        var pump = new MachinePump(3);
        pump.Pass(TimeSpan.FromSeconds(10));
        Assert.Equal([pump.Hosts[0], pump.Hosts[2]], pump.Machines[1].Status().Links.Select(link => link.Host));
        var before = GapsFrom(2);
        Assert.InRange(before.P50, 72 * Millisecond, 78 * Millisecond); // A heartbeat is due every 75 ms.
        Assert.InRange(before.Max, 75 * Millisecond, 80 * Millisecond);

        pump.CutOff.Add(2);
        pump.Pass(TimeSpan.FromMilliseconds(140));
        pump.CutOff.Clear();
        pump.Pass(TimeSpan.FromMilliseconds(100));

        var after = GapsFrom(2);
        Assert.InRange(after.Max, 150 * Millisecond, 225 * Millisecond);
        Assert.Equal(before.P50, after.P50);
        Assert.InRange(after.Count, before.Count + 1, before.Count + 3);
        Assert.InRange(GapsFrom(0).Max, 75 * Millisecond, 80 * Millisecond);

        SessionProtocol.HeartbeatGaps GapsFrom(int host) => pump.Machines[1].Status().Links.Single(link => link.Host == pump.Hosts[host]).Gaps;
    }

    [Fact(DisplayName = "The percentiles of the gaps are within 1/32 of the exact ones, and their count and maximum are exact")]
    public void Percentiles() => Gen.OneOf(Gen.Long[0, 100], Gen.Long[0, 1000 * Millisecond], Gen.Long[0, long.MaxValue / 2]).Array[1, 300].Seeded().Sample(gaps =>
    {
        var counts = new GapCounts();
        Assert.Equal(new(0, 0, 0, 0, 0), counts.Summary());
        Array.ForEach(gaps, counts.Record);

        var summary = counts.Summary();

        Assert.Equal((gaps.LongLength, gaps.Max()), (summary.Count, summary.Max));
        foreach (var (percent, found) in new[] { (50, summary.P50), (99, summary.P99), (99.9, summary.P999) })
        {
            var exact = gaps.Order().ElementAt((int)Math.Ceiling(percent / 100 * gaps.Length) - 1);
            Assert.InRange(found, exact - (exact / 32), Math.Min(exact + (exact / 32), summary.Max));
        }
    });

    [Fact(DisplayName = "The round trip is the median of the last eight answers: one that was slow does not count, nor do those before")]
    public void Round_trip()
    {
        var skew = new ClockSkew();
        Assert.Null(skew.RoundTrip);
        foreach (var milliseconds in (int[])[100, 100, 100, 100, 4, 4, 4, 4, 4, 4, 4, 900])
            skew.Add(sentAt: 0, theirWall: 0, now: milliseconds * Millisecond, ourWall: 0);

        Assert.Equal(4 * Millisecond, skew.RoundTrip);
    }
}
