using Checkpoint.Protocol;

namespace Checkpoint.Tests.Mirrors;

public sealed class MirrorReportTests
{
    private const long Second = AisTime.NanosecondsPerSecond;

    private static readonly MirrorReport Current = new("far", MirrorState.Following, "", "near", HasRound: true, Lag: Second, LagMax: 30 * Second);

    [Theory(DisplayName = "A host adds the age of a report to the lag, and takes a mirror without reports for disconnected")]
    [InlineData(-5, "1.0 s behind, sent by near", null)]
    [InlineData(29, "30.0 s behind, not connected", null)]
    [InlineData(30, "31.0 s behind, not connected", "mirror-behind")]
    public void Age(int seconds, string summary, string? alarm)
    {
        var report = Current.After(seconds * Second);

        Assert.Equal((summary, alarm), (report.Summary, report.Alarm?.Kind));
        Assert.NotEqual(true, report.Alarm?.StopsService);
    }

    [Fact(DisplayName = "A report of any length fits its section and stays one line, and other content there is no report")]
    public void Section()
    {
        var section = MirrorCodec.ToSection(Current with { Detail = $"one\ntwo{new string('€', 5000)}" });

        Assert.Equal(MirrorReport.SectionBytes, section.Length);
        Assert.StartsWith("one two€", MirrorCodec.FromSection(section)!.Detail);
        Assert.Null(MirrorCodec.FromSection("hello"u8.ToArray()));
    }
}
