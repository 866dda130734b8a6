using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Views;

/// <summary>
/// A peer's heartbeats seem an hour old. Either they are, or its clock excludes time in suspend, as that of an earlier release does.
/// </summary>
public sealed class PeerSuspendTests
{
    private const long Beat = 100 * AisTime.NanosecondsPerMillisecond;
    private const long Hour = 3600 * AisTime.NanosecondsPerSecond;

    [Theory(DisplayName = "A peer whose clock has missed a suspend is measured anew once it answers promptly; heartbeats that are merely late do not move its clock")]
    [InlineData(true)]
    [InlineData(false)]
    public void Clock_offset(bool answersPromptly)
    {
        var peer = new Peer(new HostId("127.0.0.1:4711", 1));
        peer.MeasureClock(sentAt: Beat, now: Beat, driftPercent: 0);
        peer.LeaseFrom = Beat;

        for (var sentAt = 2 * Beat; sentAt <= 5 * Beat; sentAt += Beat)
        {
            if (answersPromptly)
                peer.LeaseFrom = Hour + sentAt - Beat;
            peer.MeasureClock(sentAt, now: Hour + sentAt, driftPercent: 0);
        }

        Assert.Equal(answersPromptly ? Hour : 0, peer.ClockOffset);
    }
}
