using System.IO.Hashing;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Store;

/// <summary>
/// The rows of one stored checkpoint, of which it knows the checksums. A commit appends the changed records as change rows. A part is written
/// whole now and then, with the number of the first change row that still applies to it, and the rows that no part needs are deleted.
/// Not thread-safe.
/// </summary>
/// <param name="firstChangeRow">The number of the oldest one, or of the next if there is none.</param>
internal sealed class CheckpointRows(long number, ulong checksum = 0, long firstChangeRow = 0)
{
    /// <summary>A change row ends with the part that reaches this size.</summary>
    private const int ChangeRowBytes = 64 * 1024;

    /// <summary>A shorter one counts as this long, because each also takes memory, and time at a load.</summary>
    private const int ChangeRowMinBytes = 1024;

    /// <summary>
    /// While the change rows take more than half of the content, this many bytes of parts are rewritten for each byte of changes. So all
    /// parts are done before the rows take three quarters, at any rate of writes.
    /// </summary>
    private const int RewriteFactor = 4;

    private readonly List<Part> _parts = [];

    /// <summary>The parts that need change rows, the one with the oldest first.</summary>
    private readonly LinkedList<Part> _changed = new();

    private readonly Queue<(ulong Checksum, int Bytes)> _changeRows = new();
    private long _firstChangeRow = firstChangeRow;
    private ulong _checksum = checksum;
    private long _contentBytes;
    private long _changeBytes;
    private long _lastChangeBytes;

    /// <summary>By number, for the parts that were loaded with change rows. Null after the first commit.</summary>
    private Dictionary<int, ulong>? _loadedDigests;

    public long Number => number;

    public long NextChangeRow => _firstChangeRow + _changeRows.Count;

    public IEnumerable<ulong> Checksums =>
        _parts.SelectMany(part => part.Slices.Append(part.Whole)).Concat(_changeRows.Select(row => row.Checksum)).Append(_checksum);

    /// <summary>The first key of each part, and the key of each change row.</summary>
    public IEnumerable<long> Keys => _parts
        .Select(part => part.Whole == 0 ? StoreFormat.KeyOf(number, part.Number) : StoreFormat.KeyOfWhole(number, part.Number))
        .Concat(_changeRows.Select((_, index) => StoreFormat.KeyOfChanges(number, _firstChangeRow + index)));

    /// <summary>The parts that the next commits should write whole.</summary>
    public PartRewrites Rewrites()
    {
        var owed = _changeBytes > _contentBytes / 2 ? RewriteFactor * _lastChangeBytes : 0;
        List<int> due = [];
        for (var node = _changed.First; node is not null && owed > 0; node = node.Next)
        {
            due.Add(node.Value.Number);
            owed -= node.Value.Bytes;
        }

        return new(due, [.. _changed.Take(PartRewrites.OldestMax).Select(part => part.Number)]);
    }

    public void Write(StoreTransaction to, CheckpointDelta change, long view)
    {
        if (_parts.Count > change.PartCount)
            DeleteParts(to, change.PartCount);
        to.OnCommit(() => Resize(change.PartCount));

        var parts = change.Parts.Where(part => part.Number < change.PartCount).OrderBy(part => part.Number).ToList();
        var differing = change.PartCount == _parts.Count ? parts.FindAll(part => !IsAsLoaded(part, to.Row)) : parts;
        var whole = WriteChanges(to, differing);
        whole.ForEach(part => WriteWhole(to, part, isMerged: change.PartCount < _parts.Count));
        var firstNeeded = DeleteChangeRows(to, [.. whole.Select(part => part.Number)], change.PartCount);

        to.Row.Clear();
        StoreFormat.Write(to.Row, change, view, firstNeeded);
        var written = to.Replace(StoreFormat.KeyOf(number), _checksum, to.Row);
        to.OnCommit(() =>
        {
            _checksum = written;
            _loadedDigests = null;
            parts.ForEach(part => SetBytes(_parts[part.Number], part.LiveBytes));
        });
    }

    /// <exception cref="InvalidOperationException">An invariant is broken.</exception>
    public void Verify()
    {
        var oldest = _changed.Select(part => part.OldestChangeRow).ToList();
        Invariant.Require(oldest.SequenceEqual(oldest.Order()), "the changed parts are in the order of their oldest change rows");
        Invariant.Require(oldest.TrueForAll(row => row >= _firstChangeRow && row <= NextChangeRow), "no part needs a deleted change row");
        Invariant.Require(_contentBytes == _parts.Sum(part => (long)part.Bytes), "the bytes of the content are those of its parts");
        Invariant.Require(_changeBytes == _changeRows.Sum(row => (long)row.Bytes), "the bytes of the changes are those of their rows");
    }

    public void Resize(int parts)
    {
        while (_parts.Count < parts)
            _parts.Add(new(_parts.Count));
        foreach (var part in _parts[parts..])
        {
            SetBytes(part, 0);
            ClearChanges(part);
        }

        _parts.RemoveRange(parts, _parts.Count - parts);
    }

    public void OnSliceLoaded(int part, ulong rowChecksum) => _parts[part].Slices = [.. _parts[part].Slices, rowChecksum];

    /// <summary>A whole part was loaded or committed.</summary>
    public void OnWhole(int part, ulong rowChecksum, long appliesFrom)
    {
        var stored = _parts[part];
        stored.Slices = [];
        stored.Whole = rowChecksum;
        stored.AppliesFrom = appliesFrom;
        ClearChanges(stored);
    }

    /// <summary>The next change row has an entry for a part.</summary>
    /// <returns>False if the part was written whole after that row.</returns>
    public bool OnChange(int part)
    {
        var stored = _parts[part];
        if (NextChangeRow < stored.AppliesFrom)
            return false;
        if (stored.Changed is not null)
            return true;
        stored.OldestChangeRow = NextChangeRow;
        stored.Changed = _changed.AddLast(stored);
        return true;
    }

    /// <summary>The next change row was loaded or committed.</summary>
    public void OnChangeRow(ulong rowChecksum, int length)
    {
        var bytes = Math.Max(length, ChangeRowMinBytes);
        _changeRows.Enqueue((rowChecksum, bytes));
        _changeBytes += bytes;
        _lastChangeBytes += bytes;
    }

    /// <summary>
    /// All rows were loaded into these parts. The first commit is given every part whole, and the host is not ready before its end. So it
    /// must recognize the parts that the rows already have, or it would merge all change rows at once.
    /// </summary>
    public void OnLoaded(IReadOnlyList<TablePart> parts, WireWriter buffer)
    {
        if (_changed.Count == 0 || parts.Count != _parts.Count)
            return;
        _loadedDigests = [];
        foreach (var stored in _changed)
        {
            var digest = 0UL;
            foreach (var record in parts[stored.Number].Records)
                digest += DigestOf(record, buffer);
            _loadedDigests.Add(stored.Number, digest);
        }
    }

    private static void RequireInMap(PartSnapshot part, bool wasRead)
    {
        if (!wasRead)
            throw new IOException($"part {part.Number} of a checkpoint has left the section map");
    }

    /// <summary>A part's digest is the sum over its records, because their order differs between hosts.</summary>
    private static ulong DigestOf(PageRecord record, WireWriter buffer)
    {
        buffer.Clear();
        record.WriteTo(buffer);
        return XxHash3.HashToUInt64(buffer.Written.Span);
    }

    private bool IsAsLoaded(PartSnapshot part, WireWriter buffer)
    {
        if (_loadedDigests is null || !_loadedDigests.TryGetValue(part.Number, out var loaded))
            return false;
        var digest = 0UL;
        RequireInMap(part, part.TryVisit(record => digest += DigestOf(record, buffer)));
        return digest == loaded;
    }

    private void DeleteParts(StoreTransaction to, int first)
    {
        var gone = _parts[first..];
        to.Delete(StoreFormat.KeyOf(number, first), StoreFormat.KeyOf(number, _parts.Count) - 1, gone.SelectMany(part => part.Slices));
        to.Delete(StoreFormat.KeyOfWhole(number, first), StoreFormat.KeyOfWhole(number, _parts.Count), gone.Select(part => part.Whole));
    }

    /// <returns>The parts that have to be written whole instead.</returns>
    private List<PartSnapshot> WriteChanges(StoreTransaction to, List<PartSnapshot> parts)
    {
        List<PartSnapshot> whole = [];
        var next = NextChangeRow;
        to.OnCommit(() => _lastChangeBytes = 0);
        to.ChangeRow.Clear();
        foreach (var part in parts)
        {
            var hasKey = next - _firstChangeRow < StoreFormat.ChangeRowsMax;
            var isAppended = hasKey && TryAppendChanges(to, part);
            if (isAppended)
                to.OnCommit(() => OnChange(part.Number));
            else
                whole.Add(part);
            if (to.ChangeRow.Length < ChangeRowBytes)
                continue;
            PutChangeRow(to, next);
            next++;
        }

        if (to.ChangeRow.Length > 0)
            PutChangeRow(to, next);
        return whole;
    }

    /// <returns>False if its changes are not known, or not smaller than the part.</returns>
    private bool TryAppendChanges(StoreTransaction to, PartSnapshot part)
    {
        var changes = part.Changes;
        part.Changes = null; // The map keeps the snapshot until the part changes again.
        if (changes is null || part.Number >= _parts.Count)
            return false;
        to.Row.Clear();
        RequireInMap(part, ChangeCodec.TryWrite(to.Row, part, changes));
        if (to.Row.Length >= part.LiveBytes - (part.Count * PageRecord.OverheadBytes))
            return false;
        to.ChangeRow.Raw(to.Row.Written.Span);
        return true;
    }

    private void PutChangeRow(StoreTransaction to, long row)
    {
        var length = to.ChangeRow.Length;
        var written = to.Replace(StoreFormat.KeyOfChanges(number, row), before: 0, to.ChangeRow);
        to.ChangeRow.Clear();
        to.OnCommit(() => OnChangeRow(written, length));
    }

    /// <param name="isMerged">It may have got the records of other parts, to which earlier change rows applied.</param>
    private void WriteWhole(StoreTransaction to, PartSnapshot part, bool isMerged)
    {
        var before = _parts.ElementAtOrDefault(part.Number);
        if (before is { Slices.Length: > 0 })
            to.Delete(StoreFormat.KeyOf(number, part.Number), StoreFormat.KeyOf(number, part.Number + 1) - 1, before.Slices);

        // A part that keeps its number and its records keeps its row, so a restarted host does not write everything again.
        var appliesFrom = before is { Changed: null } && !isMerged ? before.AppliesFrom : NextChangeRow;
        var row = to.Row;
        row.Clear();
        row.I64(appliesFrom);
        RequireInMap(part, part.TryVisit(record => record.WriteTo(row)));
        var written = to.Replace(StoreFormat.KeyOfWhole(number, part.Number), before?.Whole ?? 0, row);
        to.OnCommit(() => OnWhole(part.Number, written, appliesFrom));
    }

    /// <returns>The number of the first one that stays.</returns>
    private long DeleteChangeRows(StoreTransaction to, HashSet<int> whole, int partCount)
    {
        var oldest = _changed.FirstOrDefault(part => part.Number < partCount && !whole.Contains(part.Number));
        var firstNeeded = oldest?.OldestChangeRow ?? NextChangeRow;
        foreach (var (index, row) in _changeRows.Take((int)(firstNeeded - _firstChangeRow)).Index())
        {
            var key = StoreFormat.KeyOfChanges(number, _firstChangeRow + index);
            to.Delete(key, key, [row.Checksum]);
        }

        to.OnCommit(() =>
        {
            for (; _firstChangeRow < firstNeeded; _firstChangeRow++)
                _changeBytes -= _changeRows.Dequeue().Bytes;
        });
        return firstNeeded;
    }

    private void SetBytes(Part part, int bytes)
    {
        _contentBytes += bytes - part.Bytes;
        part.Bytes = bytes;
    }

    private void ClearChanges(Part part)
    {
        if (part.Changed is { } node)
            _changed.Remove(node);
        part.Changed = null;
    }

    private sealed class Part(int number)
    {
        public int Number => number;

        /// <summary>0 until its first commit since the load.</summary>
        public int Bytes { get; set; }

        /// <summary>The checksums of the slices that it was loaded from.</summary>
        public ulong[] Slices { get; set; } = [];

        /// <summary>The checksum of its one row; 0 while it is stored in slices.</summary>
        public ulong Whole { get; set; }

        /// <summary>Its row already has the changes of all change rows before this one.</summary>
        public long AppliesFrom { get; set; }

        /// <summary>Its place among the parts that need change rows; null if it needs none.</summary>
        public LinkedListNode<Part>? Changed { get; set; }

        public long OldestChangeRow { get; set; }
    }
}
