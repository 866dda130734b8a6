namespace Checkpoint.Actors.Memory;

/// <summary>
/// Keeps at least the entries that were set last, and at most twice as many. It forgets half at once and reuses that half's table,
/// so it allocates nothing later on. Entries without references also cost the collector no time. Not thread-safe.
/// </summary>
/// <param name="countMin">How many entries it keeps at least.</param>
internal sealed class RecentMap<TKey, TValue>(int countMin)
    where TKey : struct
    where TValue : struct
{
    /// <summary>A host that has had this many entries takes all the room at once, so that its memory soon stops growing.</summary>
    private const int BusyCount = 1024;

    private Dictionary<TKey, TValue> _newer = [];
    private Dictionary<TKey, TValue> _older = [];

    public bool TryGet(TKey key, out TValue value) => _newer.TryGetValue(key, out value) || _older.TryGetValue(key, out value);

    public void Set(TKey key, TValue value)
    {
        _newer[key] = value;
        if (_newer.Count == Math.Min(BusyCount, countMin))
        {
            _newer.EnsureCapacity(countMin);
            _older.EnsureCapacity(countMin);
        }

        if (_newer.Count < countMin)
            return;
        (_newer, _older) = (_older, _newer);
        _newer.Clear();
    }
}
