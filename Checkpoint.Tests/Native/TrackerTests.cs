namespace Checkpoint.Tests.Native;

/// <summary>The C library's change tracker without a host (Checkpoint.Native/tests/tracker.c). A callback is shown as id=offset+size.</summary>
public sealed class TrackerTests
{
    [Fact(DisplayName = "S20: callbacks are exact while a program keeps up, merged when it does not, and limited by its sections")]
    public async Task Transcript()
    {
        var run = await NativeRun.OfAsync(NativeBuild.PathOf("tracker-rules"), [], socket: "", TimeSpan.FromSeconds(60));

        Assert.Equal(
            """
            a write, a creation without data, and an expiry: a=4+2 a=0+0
            a thousand writes of each: a=4+2 b=20+5 a=0+10 b=0+25
            a thousand sections that came and went unseen: b=0+10 c=0+10 0=0+0 1=0+0 a=0+0
            a thousand sections that were read and deleted: b=0+10 c=0+10 0=0+0 1=0+0 2=0+0 3=0+0 4=0+0 5=0+0 6=0+0 and a report
            a read of x returns after its deletion was dropped: a=0+0 b=0+0 c=0+0 d=0+0 x=0+0
            own creations:
            another program has deleted b during a reconnect: b=0+0
            a gap, and a partial write before the section is listed: a=4+2 a=0+10
            a missed deletion of a, and creations of a and c without data: a=0+0
            a failed read of a, and its creation without data: a=0+0
            a thousand empty sections that came and went unseen: 0=0+0 1=0+0 2=0+0 3=0+0
            after a failed read:
            when reads work again: b=0+10 a=0+10
            after a failed iteration: a=0+10

            """,
            run.Out + run.Error);
        Assert.Equal(0, run.ExitCode);
    }
}
