using Checkpoint.Protocol;

namespace Checkpoint.Actors.Memory;

/// <summary>
/// A part of a table as of one update. Immutable, so any thread may read it. It shares the table's block, and keeps it allocated until it
/// is disposed of.
/// </summary>
public sealed class PartSnapshot : IDisposable
{
    private readonly ContentBlock? _block;
    private readonly int _start;
    private readonly int _end;
    private readonly uint _generation;
    private int _isDisposed;

    internal PartSnapshot(int number, long stamp, int count, int liveBytes, ContentBlock? block, int start, int end, uint generation) =>
        (Number, Stamp, Count, LiveBytes, _block, _start, _end, _generation) = (number, stamp, count, liveBytes, block, start, end, generation);

    /// <value>Its index among the table's parts.</value>
    public int Number { get; }

    /// <value>
    /// The sequence of the last update that changed it. Parts with equal number and stamp have the same records on all hosts.
    /// </value>
    public long Stamp { get; }

    /// <value>Records.</value>
    public int Count { get; }

    /// <value>Bytes of the records; a little more than they take on the wire.</value>
    public int LiveBytes { get; }

    /// <summary>By hash, what has changed since the store's last snapshot. Null if that is not known, or the store has used it.</summary>
    internal Dictionary<uint, RecordChange>? Changes { get; set; }

    /// <summary>Whether replacing this snapshot with <paramref name="later"/> frees a large block.</summary>
    public bool HoldsMoreThan(PartSnapshot later) => _block != later._block && _end >= ContentMemory.LargeBytes;

    /// <summary>
    /// Writes the records sorted by id and page, so that equal parts have equal bytes. It may run while another thread disposes of the
    /// snapshot.
    /// </summary>
    /// <returns>False if its block is freed; nothing is written then.</returns>
    public bool TryWriteSorted(WireWriter to)
    {
        if (_block is not { } block)
            return true;
        if (!block.TryHold())
            return false;
        try
        {
            List<int> offsets = new(Count);
            for (var walk = new RecordWalk(block.Span, _start, _end, _generation); walk.MoveNext();)
                offsets.Add(walk.Offset);
            offsets.Sort((x, y) => Compare(new(block.Span[x..]), new(block.Span[y..])));
            foreach (var offset in offsets)
                new PageRecord(block.Span[offset..]).WriteTo(to);
            return true;
        }
        finally
        {
            block.Release();
        }
    }

    /// <summary>Passes each record to the visitor. It may run while another thread disposes of the snapshot.</summary>
    /// <returns>False if its block is freed; none is visited then.</returns>
    internal bool TryVisit(Action<PageRecord> visit)
    {
        if (_block is not { } block)
            return true;
        if (!block.TryHold())
            return false;
        try
        {
            foreach (var record in new RecordWalk(block.Span, _start, _end, _generation))
                visit(record);
            return true;
        }
        finally
        {
            block.Release();
        }
    }

    /// <summary>
    /// Passes a record's value to <paramref name="read"/>, or an empty one if there is no such record. It scans the part, because the index
    /// belongs to the live table. It may run while another thread disposes of the snapshot.
    /// </summary>
    /// <returns>False if its block is freed; nothing is read then.</returns>
    internal bool TryRead(RecordKey key, Action<ReadOnlySpan<byte>> read)
    {
        if (_block?.TryHold() == false)
            return false;
        try
        {
            var value = ReadOnlySpan<byte>.Empty;
            foreach (var record in new RecordWalk(_block is null ? default : _block.Span, _start, _end, _generation))
                if (record.Is(key))
                    value = record.Value;
            read(value);
            return true;
        }
        finally
        {
            _block?.Release();
        }
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
            _block?.Release();
    }

    /// <summary>For the snapshot's owner only. The result has an owner of its own.</summary>
    internal PartSnapshot Share() => new(Number, Stamp, Count, LiveBytes, _block?.Hold(), _start, _end, _generation);

    /// <summary>For the snapshot's owner only.</summary>
    /// <param name="offset">A <see cref="RecordWalk.Offset"/> of an earlier walk, or 0 for the beginning.</param>
    internal RecordWalk From(int offset)
    {
        ObjectDisposedException.ThrowIf(_isDisposed != 0, this);
        return new(_block is null ? default : _block.Span, Math.Max(offset, _start), _end, _generation);
    }

    /// <summary>For the snapshot's owner only. It scans the part. Empty if there is no such record.</summary>
    internal ReadOnlySpan<byte> ValueOf(scoped RecordKey key)
    {
        foreach (var record in From(0))
            if (record.Is(key))
                return record.Value;
        return default;
    }

    private static int Compare(PageRecord x, PageRecord y) => x.Id.SequenceCompareTo(y.Id) is not 0 and var byId ? byId : x.Page.CompareTo(y.Page);
}
