namespace Checkpoint.Protocol.Collections;

/// <summary>
/// Converts between the expiration times of Redis, in milliseconds, and those of sections, whose nanoseconds end in the year 2262.
/// From 2261 on, each nanosecond stands for a millisecond, and after 600,000 years for a second. So later times keep their order.
/// </summary>
internal static class KeyTime
{
    private const long Millisecond = AisTime.NanosecondsPerMillisecond;
    private const long MillisecondsPerSecond = 1000;

    /// <summary>The beginning of the year 2261.</summary>
    private const long FarMilliseconds = 9_183_110_400_000;

    private const long Far = FarMilliseconds * Millisecond;

    /// <summary>So many further milliseconds are kept exactly.</summary>
    private const long ExactCount = 20_000_000_000_000_000;

    /// <summary>The end of that millisecond, so that a lock never ends before its holder's own timer.</summary>
    public static long Of(long milliseconds) => (milliseconds - FarMilliseconds) switch
    {
        < 0 => ((milliseconds + 1) * Millisecond) - 1,
        < ExactCount and var beyond => Far + beyond,
        var beyond => Far + ExactCount + ((beyond - ExactCount) / MillisecondsPerSecond),
    };

    /// <summary>The time of a key that has so many milliseconds left.</summary>
    public static long After(long now, long milliseconds) =>
        milliseconds < (Far - now) / Millisecond ? now + (milliseconds * Millisecond) : Of(Saturating.Add(now / Millisecond, milliseconds));

    /// <summary>0.9 stored every later time as the last nanosecond of 2262, which is beyond the results of <see cref="Of"/>.</summary>
    public static long MillisecondsOf(long time)
    {
        if (time < Far || time > Of(long.MaxValue))
            return time / Millisecond;
        var exact = Math.Min(time - Far, ExactCount);
        return FarMilliseconds + exact + ((time - Far - exact) * MillisecondsPerSecond);
    }
}
