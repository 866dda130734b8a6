namespace Checkpoint.Actors.Diagnostics;

/// <summary>
/// Says when the managed heap and the content come close to what the heap may have (its own limit, or the container's share), in two steps. First nothing may grow any
/// more; what programs have open goes on, and a standby can still open its checkpoint. Then nothing may be opened either, since a host
/// that collects its last bytes again and again answers nobody, and one that has none ends. It says so until there is clearly room again.
/// One thread tells it of the time, any may ask.
/// </summary>
/// <param name="look">How much of the heap was in use after the last collection, and how large it may become. Gaps do not count: a background collection leaves them, and new objects fill them.</param>
/// <param name="collect">Asks for a collection in the background: what was counted may be garbage.</param>
public sealed class MemoryWatch(Func<(long HeapBytes, long MaxBytes)> look, Action collect)
{
    private const long LookInterval = 100_000_000;
    private const long CollectInterval = 5_000_000_000;
    private const int RoomPercent = 75;
    private const int ExhaustedPercent = 85;
    private const int NearlyOverPercent = 90;

    private readonly HeapTrimmer _freed = new(static () => ThreadPool.UnsafeQueueUserWorkItem(static _ => NativeHeap.GiveBack(), null));
    private long _lookAt = long.MinValue;
    private long _collectAt = long.MinValue;
    private volatile bool _isExhausted;
    private volatile bool _isNearlyOver;

    /// <summary>Of this process.</summary>
    /// <param name="contentBytes">Native memory that holds content. It counts as a part of the heap.</param>
    public static MemoryWatch OfProcess(Func<long> contentBytes) => new(
        () => GC.GetGCMemoryInfo(GCKind.Any) is var info ? (info.HeapSizeBytes - info.FragmentedBytes + contentBytes(), info.TotalAvailableMemoryBytes) : default,
        () => GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false)) { ContentBytes = contentBytes };

    /// <summary>Bytes of native memory that hold content.</summary>
    public Func<long> ContentBytes { get; private init; } = () => 0;

    public GcPauses Pauses { get; } = new(GC.GetTotalPauseDuration);

    /// <summary>No section may be made or become longer.</summary>
    public bool IsExhausted => _isExhausted;

    /// <summary>Nothing may be opened: no handle, no iteration, no tracker.</summary>
    public bool IsNearlyOver => _isNearlyOver;

    /// <param name="now">Monotonic nanoseconds.</param>
    public void Tick(long now)
    {
        Pauses.Sample();
        if (now < _lookAt)
            return;
        _lookAt = now + LookInterval;
        _freed.Sample(ContentBytes());
        var (heap, max) = look();
        _isExhausted = IsAbove(heap, max, _isExhausted ? RoomPercent : ExhaustedPercent);
        _isNearlyOver = IsAbove(heap, max, _isNearlyOver ? ExhaustedPercent : NearlyOverPercent);
        if (!_isExhausted || now < _collectAt)
            return;
        _collectAt = now + CollectInterval;
        collect();
    }

    private static bool IsAbove(long heap, long max, int percent) => heap > max / 100 * percent;
}
