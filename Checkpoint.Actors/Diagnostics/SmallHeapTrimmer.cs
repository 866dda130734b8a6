using Checkpoint.Protocol;

namespace Checkpoint.Actors.Diagnostics;

/// <summary>
/// Makes malloc return its free pages regularly, because content that is replaced all the time spreads over ever more of them.
/// One thread tells it of the time.
/// </summary>
public sealed class SmallHeapTrimmer(Func<long> contentBytes, Action trim)
{
    /// <summary>Nanoseconds.</summary>
    public const long Period = 60 * AisTime.NanosecondsPerSecond;

    /// <summary>Trimming locks malloc, so with more content it could delay the writes.</summary>
    public const long ContentBytesMax = 64L * 1024 * 1024;

    private long _dueAt = long.MinValue;

    public static SmallHeapTrimmer OfProcess(Func<long> contentBytes) =>
        new(contentBytes, static () => ThreadPool.UnsafeQueueUserWorkItem(static _ => NativeHeap.GiveBack(), null));

    /// <param name="now">Monotonic nanoseconds.</param>
    public void Tick(long now)
    {
        if (now < _dueAt)
            return;
        _dueAt = now + Period;
        if (contentBytes() <= ContentBytesMax)
            trim();
    }
}
