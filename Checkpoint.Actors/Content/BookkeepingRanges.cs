namespace Checkpoint.Actors.Content;

/// <summary>
/// Remembers between which updates a section has had only <see cref="Protocol.ContentOp.Transaction.Bookkeeping"/>, so that WATCH can
/// overlook those. A range stays true after a later write, so writes need not remove it. A forgotten range only aborts a transaction that
/// could have succeeded, so the ranges are neither stored nor transferred. Not thread-safe.
/// </summary>
internal sealed class BookkeepingRanges
{
    /// <summary>Of each of the two generations. With ids of 32 bytes, at least the last 8,192 sections are remembered.</summary>
    private const int BytesMax = 1 << 20;

    private const int OverheadBytes = 96;

    private Dictionary<SectionId, (long First, long Last)> _newer = [];
    private Dictionary<SectionId, (long First, long Last)> _older = [];
    private long _newerBytes;

    /// <param name="before">The section's sequence before the bookkeeping.</param>
    /// <param name="after">Its sequence afterwards.</param>
    public void Add(SectionId id, long before, long after)
    {
        var first = Find(id) is { } range && range.Last == before ? range.First : before;
        if (!_newer.ContainsKey(id))
            MakeRoom(OverheadBytes + id.Length);
        _newer[id] = (first, after);
    }

    /// <summary>Whether all updates of the section after the first sequence, up to the last one, are known to be bookkeeping.</summary>
    public bool Covers(SectionId id, long first, long last) => Find(id) is { } range && range.First <= first && last <= range.Last;

    private (long First, long Last)? Find(SectionId id) =>
        _newer.TryGetValue(id, out var range) || _older.TryGetValue(id, out range) ? range : null;

    private void MakeRoom(int bytes)
    {
        _newerBytes += bytes;
        if (_newerBytes <= BytesMax)
            return;
        _older = _newer;
        _newer = [];
        _newerBytes = bytes;
    }
}
