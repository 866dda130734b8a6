using System.Numerics;

namespace Checkpoint.Actors.Memory;

/// <summary>
/// The records of one table, spread over parts by linear hashing: one part is split or merged at a time, so no update moves more than a few
/// parts. The number of parts depends only on the order of updates, so it is the same on all hosts. Not thread-safe.
/// </summary>
internal sealed class RecordHashTable(ContentMemory memory)
{
    /// <summary>Parts are merged when their mean size falls below <see cref="ContentMemory.PartBytes"/> divided by this.</summary>
    private const int MergeDivisor = 4;

    /// <summary>A table with more parts is freed on another thread, since each part takes a system call.</summary>
    internal const int FreedAtOnceMax = 64;

    private List<TablePart> _parts = [new(memory, 0)];
    private List<TablePart>? _changed;
    private long _liveBytes;

    public IReadOnlyList<TablePart> Parts => _parts;

    /// <summary>The sequence of the update that is being applied. Changed parts get it as their stamp.</summary>
    public long Sequence { get; set; }

    /// <summary>Called for both parts after a split or a merge.</summary>
    public Action<TablePart>? Reshaped { get; set; }

    /// <value>Records.</value>
    public long Count => _parts.Sum(part => (long)part.Count);

    public bool HasChanges => _changed is not null;

    private bool IsSparse => _liveBytes < (long)(_parts.Count - 1) * memory.PartBytes / MergeDivisor;

    public TablePart PartOf(RecordKey key) => _parts[NumberOf(key.Hash, _parts.Count)];

    public PageRecord Find(RecordKey key) => PartOf(key).Find(key);

    /// <summary>First all slots, and then the records that those name.</summary>
    public void Prefetch(ReadOnlySpan<uint> hashes)
    {
        foreach (var hash in hashes)
            _parts[NumberOf(hash, _parts.Count)].PrefetchSlot(hash);
        foreach (var hash in hashes)
            _parts[NumberOf(hash, _parts.Count)].PrefetchRecords(hash);
    }

    /// <summary>The number of the part that holds this hash, in a table with that many parts.</summary>
    public static int NumberOf(uint hash, int parts)
    {
        var range = BitOperations.RoundUpToPowerOf2((uint)parts);
        var number = hash & (range - 1);
        return (int)(number < parts ? number : number - (range / 2));
    }

    /// <summary>Creates or changes a record. Neither span may point into this table.</summary>
    /// <param name="length">The new length of the value. Bytes that neither span covers are kept, and added ones are zero.</param>
    /// <param name="front">Goes to the start of the value.</param>
    /// <param name="at">Where <paramref name="data"/> goes.</param>
    public void Write(RecordKey key, int length, ReadOnlySpan<byte> front, int at, ReadOnlySpan<byte> data)
    {
        var part = PartOf(key);
        var before = part.LiveBytes;
        var value = part.Edit(key, length, isKept: front.Length + data.Length < length);
        front.CopyTo(value);
        data.CopyTo(value[at..]);
        part.Note(key.Hash, RecordChange.Of(0, front.Length).Union(RecordChange.Of(at, data.Length)));
        Rebalance(part, before);
    }

    public void Remove(RecordKey key)
    {
        var part = PartOf(key);
        var before = part.LiveBytes;
        part.Remove(key);
        if (part.LiveBytes != before)
            Rebalance(part, before);
    }

    /// <summary>
    /// Removes pages of a section, the last one first, and only then compacts their parts. <see cref="Remove"/> would copy each page several
    /// times before its turn.
    /// </summary>
    /// <param name="mergesLast">That saves further copies. But the parts then get other stamps, so all hosts must make the same choice.</param>
    /// <returns>About the bytes that each step has copied.</returns>
    public IEnumerable<long> RemovePages(ReadOnlyMemory<byte> id, int first, int end, bool mergesLast)
    {
        for (var page = end - 1; page >= first; page--)
        {
            var key = new RecordKey(id.Span).Of(page);
            var part = PartOf(key);
            var before = part.LiveBytes;
            part.Remove(key);
            var existed = part.LiveBytes != before;
            if (existed)
                OnChanged(part, before);
            var parts = _parts.Count;
            if (existed && !mergesLast)
                Reshape();
            yield return id.Length + (_parts.Count == parts ? 0 : memory.PartBytes);
        }

        for (var page = first; page < end; page++)
        {
            var part = PartOf(new RecordKey(id.Span).Of(page));
            part.Compact();
            yield return id.Length + part.LiveBytes;
        }

        while (mergesLast && IsSparse)
        {
            var moved = _parts[^1].LiveBytes;
            Merge();
            yield return 2L * moved;
        }
    }

    /// <summary>For a state transfer, which delivers the parts in order.</summary>
    public TablePart Restore(int number, long stamp, int records, int bytes)
    {
        if (number > 0)
            _parts.Add(new(memory, number));
        var part = _parts[number];
        part.Reserve(records, bytes);
        _liveBytes += bytes;
        if (stamp > 0 || records > 0)
            MarkChanged(part);
        part.Stamp = stamp;
        return part;
    }

    /// <summary>For a restore from disk, which has filled the parts directly.</summary>
    public void Recount() => _liveBytes = _parts.Sum(part => (long)part.LiveBytes);

    /// <summary>As <see cref="MarkWhole"/>, for every part that changed after this sequence.</summary>
    public void MarkChangedAfter(long sequence) => MarkWhole(_parts.Where(part => part.Stamp > sequence).Select(part => part.Number));

    /// <summary>Makes the next <see cref="TakeChanges"/> include those of these parts that still exist, so that the store writes them whole.</summary>
    public void MarkWhole(IEnumerable<int> numbers)
    {
        foreach (var number in numbers.Where(number => number < _parts.Count))
        {
            _parts[number].ForgetChanges();
            AddToChanged(_parts[number]);
        }
    }

    /// <summary>The parts that have changed since the last call. One that was merged into another is empty.</summary>
    public PartSnapshot[] TakeChanges(bool isForStore = false)
    {
        Dictionary<int, TablePart> newest = []; // A number that was merged away may have been split off again.
        foreach (var part in _changed ?? [])
            (newest[part.Number], part.IsChanged) = (part, false);
        _changed = null;
        return [.. newest.Values.Select(part => isForStore ? part.SnapshotForStore() : part.Snapshot())];
    }

    /// <summary>Frees all blocks that no snapshot holds. The table is empty afterwards.</summary>
    public void Release()
    {
        var parts = _parts;
        (_parts, _changed, _liveBytes) = ([new(memory, 0)], null, 0);
        if (parts.Count <= FreedAtOnceMax)
            Release(parts);
        else
            ThreadPool.UnsafeQueueUserWorkItem(Release, parts, preferLocal: false);
    }

    private static void Release(List<TablePart> parts) => parts.ForEach(static part => part.Release());

    /// <summary>The hash bit that distinguishes a part from the one that it was split from.</summary>
    internal static uint BitOf(int number) => 1u << BitOperations.Log2((uint)number);

    private void Rebalance(TablePart part, int bytesBefore)
    {
        OnChanged(part, bytesBefore);
        part.Compact();
        Reshape();
    }

    private void OnChanged(TablePart part, int bytesBefore)
    {
        _liveBytes += part.LiveBytes - bytesBefore;
        MarkChanged(part);
    }

    private void Reshape()
    {
        while (_liveBytes > (long)_parts.Count * memory.PartBytes && _parts.Count < memory.PartsMax)
            Split();
        while (IsSparse)
            Merge();
    }

    private void Split()
    {
        var number = _parts.Count;
        var (source, added) = (_parts[number - (int)BitOf(number)], new TablePart(memory, number));
        source.MoveTo(added, BitOf(number));
        _parts.Add(added);
        MarkBothChanged(source, added);
    }

    private void Merge()
    {
        var last = _parts[^1];
        var target = _parts[last.Number - (int)BitOf(last.Number)];
        last.MoveTo(target, bits: 0);
        last.Release();
        _parts.RemoveAt(last.Number);
        MarkBothChanged(target, last);
    }

    private void MarkBothChanged(TablePart one, TablePart other)
    {
        MarkChanged(one);
        MarkChanged(other);
        one.ForgetChanges();
        other.ForgetChanges();
        Reshaped?.Invoke(one);
        Reshaped?.Invoke(other);
    }

    private void MarkChanged(TablePart part)
    {
        part.Stamp = Sequence;
        AddToChanged(part);
    }

    private void AddToChanged(TablePart part)
    {
        if (!part.IsChanged)
            (_changed ??= []).Add(part);
        part.IsChanged = true;
    }
}
