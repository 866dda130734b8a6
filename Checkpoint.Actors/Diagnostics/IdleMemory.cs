using Checkpoint.Protocol;

namespace Checkpoint.Actors.Diagnostics;

/// <summary>
/// Gives back what a start or a time of load has left behind, once a host has had next to nothing to do for a while: the collector and malloc keep free memory,
/// and without load nothing makes them look at it. One thread tells it of the time.
/// </summary>
/// <param name="allocated">Bytes that the process has allocated so far.</param>
/// <param name="giveBack">Called on the thread that tells of the time.</param>
public sealed class IdleMemory(Func<long> allocated, Action giveBack)
{
    /// <summary>Of so much time at most a tenth may have gone into work. Nanoseconds.</summary>
    public const long Period = 20 * AisTime.NanosecondsPerSecond;

    /// <summary>Allocated since the last time: less is not worth a collection. A host at rest takes about a minute for it.</summary>
    public const long BytesMin = 16L * 1024 * 1024;

    /// <summary>A larger host is not disturbed to save a few megabytes.</summary>
    private const long HeapBytesMax = 64L * 1024 * 1024;

    /// <summary>A busy machine takes up to this long to move a mebibyte of objects, while all threads stand still. Nanoseconds.</summary>
    private const long PausePerMebibyte = 10 * AisTime.NanosecondsPerMillisecond;

    private long _now;
    private long _beganAt = long.MinValue;
    private long _busy;
    private long _allocated;

    /// <summary>Of this process. It stands still for the collection, which another thread begins.</summary>
    /// <param name="contentBytes">A host with much content is not stopped to save a few megabytes.</param>
    /// <param name="lease">Nanoseconds.</param>
    public static IdleMemory OfProcess(Func<long> contentBytes, long lease) => new(
        () => GC.GetTotalAllocatedBytes(),
        () => ThreadPool.UnsafeQueueUserWorkItem(_ => Collect(contentBytes(), lease), null));

    /// <param name="now">Monotonic nanoseconds.</param>
    /// <param name="wasAtRest">Nothing was under way since the last time.</param>
    public void Tick(long now, bool wasAtRest)
    {
        if (_beganAt == long.MinValue)
            (_beganAt, _now) = (now, now);
        if (!wasAtRest)
            _busy += now - _now;
        _now = now;
        if (now - _beganAt < Period)
            return;
        var isIdle = _busy <= Period / 10;
        (_beganAt, _busy) = (now, 0);
        if (!isIdle || allocated() is var bytes && bytes - _allocated < BytesMin)
            return;
        _allocated = bytes;
        giveBack();
    }

    /// <summary>A pause of more than half the lease could end the terms of this host's leaders.</summary>
    public static bool CanCompact(long objectBytes, long lease) => (objectBytes >> 20) * PausePerMebibyte <= lease / 2;

    private static void Collect(long contentBytes, long lease)
    {
        // Not the size after the last collection: while one runs in the background, that is the size after the background one before it.
        var objectBytes = GC.GetTotalMemory(forceFullCollection: false);
        if (objectBytes + contentBytes > HeapBytesMax)
            return;

        // A background collection removes the garbage among the objects, so that the next time may find few enough.
        if (CanCompact(objectBytes, lease))
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        else
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        NativeHeap.GiveBack();
    }
}
