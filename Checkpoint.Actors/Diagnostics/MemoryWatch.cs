namespace Checkpoint.Actors.Diagnostics;

/// <summary>
/// Says when the managed heap comes close to what it may have (its own limit, or the container's share), in two steps. First nothing may grow any
/// more; what programs have open goes on, and a standby can still open its checkpoint. Then nothing may be opened either, since a host
/// that collects its last bytes again and again answers nobody, and one that has none ends. It says so until there is clearly room again.
/// Resident memory, which includes the content, is compared with the container's limit: growth stops, then snapshots end, then writes wait.
/// One thread tells it of the time, any may ask.
/// </summary>
/// <param name="look">How much of the heap was in use after the last collection, and how large it may become. Gaps do not count: a background collection leaves them, and new objects fill them.</param>
/// <param name="collect">Asks for a collection in the background: what was counted may be garbage.</param>
public sealed class MemoryWatch(Func<(long HeapBytes, long MaxBytes)> look, Action collect)
{
    private const long LookInterval = 100_000_000;
    private const long CollectInterval = 5_000_000_000;
    private const long GiveBackInterval = 1_000_000_000;
    private const int RoomPercent = 75;
    private const int ExhaustedPercent = 85;
    private const int NearlyOverPercent = 90;
    private const int ResidentWatchedPercent = 25;
    private const int ResidentSenderPercent = 68;
    private const int ResidentFullPercent = 79;
    private const int ResidentShortPercent = 83;
    private const int ResidentCriticalPercent = 85;

    private readonly HeapTrimmer _freed = new(static () => ThreadPool.UnsafeQueueUserWorkItem(static _ => NativeHeap.GiveBack(), null));
    private long _lookAt = long.MinValue;
    private long _giveBackAt = long.MinValue;
    private long _fullUntil = long.MinValue;
    private long _collectAt = long.MinValue;
    private volatile bool _isExhausted;
    private volatile bool _isNearlyOver;
    private volatile int _resident;
    private volatile bool _isResidentFull;

    /// <summary>Of this process.</summary>
    /// <param name="contentBytes">Native memory that holds content.</param>
    /// <param name="limit">Bytes of resident memory; null if there is none.</param>
    public static MemoryWatch OfProcess(Func<long> contentBytes, long? limit = null) => new(
        () => GC.GetGCMemoryInfo(GCKind.Any) is var info ? (info.HeapSizeBytes - info.FragmentedBytes, info.TotalAvailableMemoryBytes) : default,
        () => GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false))
    {
        ContentBytes = contentBytes,
        GiveBack = ResidentMemory.Shrink,
        ResidentPercent = () => limit is { } bytes ? (int)(ResidentMemory.Bytes() * 100 / bytes) : 0,
    };

    /// <summary>Of the limit. Unless it is low, it is read at every tick: overwrites under a snapshot take memory as fast as they can copy.</summary>
    public Func<int> ResidentPercent { get; init; } = () => 0;

    /// <summary>Returns garbage to the kernel. Called while <see cref="IsCritical"/>.</summary>
    public Action GiveBack { get; init; } = () => { };

    /// <summary>A mirror's sender frees its snapshots, well before they could cost a write.</summary>
    internal bool IsTooShortToSend => _resident >= ResidentSenderPercent || IsExhausted;

    /// <summary>Exports give up the blocks that they pin.</summary>
    public bool IsShort => _resident >= ResidentShortPercent;

    /// <summary>Even overwrites wait, until snapshots and garbage are freed.</summary>
    public bool IsCritical => _resident >= ResidentCriticalPercent;

    /// <summary>Bytes of native memory that hold content.</summary>
    public Func<long> ContentBytes { get; init; } = () => 0;

    public GcPauses Pauses { get; } = new(GC.GetTotalPauseDuration);

    /// <summary>No section may be made or become longer.</summary>
    public bool IsExhausted => _isExhausted || _isResidentFull;

    /// <summary>Nothing may be opened: no handle, no iteration, no tracker.</summary>
    public bool IsNearlyOver => _isNearlyOver || IsCritical;

    /// <param name="now">Monotonic nanoseconds.</param>
    public void Tick(long now)
    {
        Pauses.Sample();
        if (now >= _lookAt || _resident >= ResidentWatchedPercent)
            _resident = ResidentPercent();
        if (_resident >= ResidentFullPercent)
            _fullUntil = now + CollectInterval; // Under load it swings with every snapshot.
        _isResidentFull = now < _fullUntil;
        if (IsCritical && now >= _giveBackAt)
        {
            _giveBackAt = now + GiveBackInterval;
            GiveBack();
        }

        if (now < _lookAt)
            return;
        _lookAt = now + LookInterval;
        _freed.Sample(ContentBytes());
        var (heap, max) = look();
        _isExhausted = IsAbove(heap, max, _isExhausted ? RoomPercent : ExhaustedPercent);
        _isNearlyOver = IsAbove(heap, max, _isNearlyOver ? ExhaustedPercent : NearlyOverPercent);
        if (!IsExhausted || now < _collectAt)
            return;
        _collectAt = now + CollectInterval;
        collect();
    }

    private static bool IsAbove(long heap, long max, int percent) => heap > max / 100 * percent;
}
