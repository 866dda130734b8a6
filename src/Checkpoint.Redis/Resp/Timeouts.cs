namespace Checkpoint.Redis;

/// <summary>Reads the timeouts of blocking commands. Results are nanoseconds, and <see cref="long.MaxValue"/> stands for no limit.</summary>
internal static class Timeouts
{
    /// <summary>Redis refuses a timeout whose end does not fit in 64 bits of milliseconds. This leaves room for any present time.</summary>
    private const long MillisecondsMax = long.MaxValue - (AisTime.End / AisTime.NanosecondsPerMillisecond);

    public static long OfSeconds(byte[] argument) =>
        Of(long.CreateSaturating(Math.Ceiling(1000 * argument.Real("ERR timeout is not a float or out of range"))));

    public static long OfMilliseconds(byte[] argument) => Of(argument.Integer("ERR timeout is not an integer or out of range"));

    private static long Of(long milliseconds) => milliseconds switch
    {
        < 0 => throw new ReplyException("ERR timeout is negative"),
        > MillisecondsMax => throw new ReplyException("ERR timeout is out of range"),
        0 => long.MaxValue,
        _ => Saturating.Multiply(milliseconds, AisTime.NanosecondsPerMillisecond),
    };
}
