using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Store;

/// <summary>
/// The checkpoints in one host's store. It keeps the checksum of each row in memory, so a commit writes only the rows that differ, and
/// reads none. Not thread-safe.
/// </summary>
public sealed class ContentStore(IStoreRows rows)
{
    /// <summary>About 2 MiB. A larger checkpoint is deleted in steps, so that other commits need not wait for all of it.</summary>
    private const int PartsPerStep = 32;

    private readonly Dictionary<IncarnationId, Entry> _entries = [];

    /// <summary>By number, the deleted checkpoints that still have rows, and how many of their parts are left.</summary>
    private readonly Dictionary<long, int> _garbage = [];

    private readonly WireWriter[] _slices = [.. Enumerable.Range(0, StoreFormat.SlicesMax).Select(_ => new WireWriter())];
    private readonly WireWriter _row = new();

    /// <summary>The changes to <see cref="_entries"/> that take effect when the open transaction commits.</summary>
    private readonly List<Action> _onCommit = [];
    private long _lastNumber;
    private ulong _sum;
    private bool _isOfProtocol8;

    /// <value>The number of the last commit; 0 if there was none.</value>
    public long Commits { get; private set; }

    /// <summary>It was damaged while open, and takes only a <see cref="WriteBatch.IsRewrite"/>.</summary>
    public bool NeedsRewrite { get; private set; }

    public int Count => _entries.Count;

    public long Bytes => rows.Bytes;

    /// <summary>Reads and checks all rows. Call it once, before the first commit.</summary>
    /// <param name="memory">Where the tables go.</param>
    /// <returns>Null if there are no rows.</returns>
    /// <exception cref="StoreDamagedException">A row is wrong or missing.</exception>
    /// <exception cref="NotSupportedException">A later release wrote the store.</exception>
    public StoreContents? Load(ContentMemory memory)
    {
        StoreHeader? header = null;
        Entry? entry = null;
        var loader = new CheckpointLoader(memory);
        try
        {
            rows.Read(Take);
            loader.EndCheckpoint();
            if (header is not null && header.Sum != _sum)
                throw new StoreDamagedException("rows are missing, or are of another commit than the header");
        }
        catch (Exception e)
        {
            loader.Release();
            if (e is WireFormatException or ArgumentException)
                throw new StoreDamagedException($"a row cannot be decoded: {e.Message}", e);
            throw;
        }

        Commits = header?.Commit ?? 0;
        _isOfProtocol8 = header?.Version == StoreFormat.VersionOfProtocol8;
        return header is null ? null : new(header.Metadata, header.Cluster, loader.Checkpoints);

        void Take(long key, ReadOnlySpan<byte> sealedValue)
        {
            var value = StoreFormat.Open(key, sealedValue, out var checksum);
            if (header is null)
            {
                header = key == StoreFormat.HeaderKey ? StoreFormat.ReadHeader(value) : throw new StoreDamagedException("it has no header");
                return;
            }

            var (number, part, slice) = StoreFormat.PlaceOf(key);
            if (part >= 0 && entry?.Number != number && header.Version >= StoreFormat.VersionWithGarbage)
            {
                (_garbage[number], _lastNumber) = (part + 1, number);
                return;
            }

            _sum += checksum;
            if (part < 0)
            {
                var stored = StoreFormat.ReadCheckpoint(value, out var written);
                _entries.Add(stored.State.Incarnation, entry = new Entry(_lastNumber = number) { Checksum = checksum });
                loader.BeginCheckpoint(stored, written);
                return;
            }

            if (entry?.Number != number)
                throw new StoreDamagedException($"row {key} belongs to no checkpoint");
            loader.Take(part, value);
            entry.Loaded(part, slice, checksum);
        }
    }

    /// <exception cref="IOException">The commit failed, and nothing has changed.</exception>
    public void Commit(WriteBatch batch)
    {
        _isOfProtocol8 |= batch.Protocol >= ProtocolFor.LargeCollections;
        var before = _sum;
        try
        {
            if (batch.IsRewrite)
                Rewrite(batch);
            else
                rows.Commit(Commits + 1, () => Write(batch));
            Commits++;
            _onCommit.ForEach(static change => change());
        }
        catch (Exception e)
        {
            _sum = before;
            NeedsRewrite |= e is StoreDamagedException;
            throw;
        }
        finally
        {
            _onCommit.Clear();
        }
    }

    /// <summary>One short step toward giving back the space of deleted content. Call it between commits.</summary>
    /// <returns>False if there was nothing to do.</returns>
    /// <exception cref="IOException">The step failed, and nothing has changed.</exception>
    public bool Reclaim()
    {
        if (rows.Shrink())
            return true;
        if (_garbage.Count == 0)
            return false;
        var (number, parts) = _garbage.First();
        var left = Math.Max(0, parts - PartsPerStep);
        rows.Commit(Commits, () => rows.Delete(StoreFormat.KeyOf(number, left), StoreFormat.KeyOf(number + 1) - 1));
        if ((_garbage[number] = left) == 0)
            _garbage.Remove(number);
        return true;
    }

    private void Rewrite(WriteBatch batch)
    {
        _entries.Clear();
        _garbage.Clear();
        _sum = 0;
        rows.Replace(Commits + 1, () => Write(batch));
        NeedsRewrite = false;
    }

    private void Write(WriteBatch batch)
    {
        var (hasGarbage, parts) = (_garbage.Count > 0, 0);
        foreach (var id in batch.Deleted)
            if (_entries.TryGetValue(id, out var entry))
            {
                _sum -= entry.Checksum + entry.SumFrom(0);
                parts += entry.Parts.Count;
                var isDeferred = batch.Protocol >= StoreFormat.GarbageProtocol && entry.Parts.Count > 1 && parts > PartsPerStep;
                var first = StoreFormat.KeyOf(entry.Number);
                rows.Delete(first, isDeferred ? first : StoreFormat.KeyOf(entry.Number + 1) - 1);
                hasGarbage |= isDeferred;
                if (isDeferred)
                    _onCommit.Add(() => _garbage.Add(entry.Number, entry.Parts.Count));
                _onCommit.Add(() => _entries.Remove(id));
            }

        foreach (var change in batch.Checkpoints)
            Write(_entries.GetValueOrDefault(change.State.Incarnation) ?? new Entry(++_lastNumber), change, batch.Metadata.WrittenInView);
        _row.Clear();
        StoreFormat.Write(_row, new StoreHeader(batch.Metadata, batch.Cluster, Commits + 1, _sum, VersionFor(hasGarbage)));
        StoreFormat.Seal(StoreFormat.HeaderKey, _row);
        rows.Put(StoreFormat.HeaderKey, _row.Written.Span);
    }

    /// <summary>It is the oldest one that fits, so that a host can go back to its earlier release.</summary>
    private ushort VersionFor(bool hasGarbage)
    {
        if (_isOfProtocol8)
            return StoreFormat.VersionOfProtocol8;
        return hasGarbage ? StoreFormat.VersionWithGarbage : StoreFormat.Version;
    }

    private void Write(Entry entry, CheckpointDelta change, long view)
    {
        _row.Clear();
        StoreFormat.Write(_row, change, view);
        var checksum = Replace(StoreFormat.KeyOf(entry.Number), entry.Checksum, _row);
        if (entry.Parts.Count > change.PartCount)
        {
            _sum -= entry.SumFrom(change.PartCount);
            rows.Delete(StoreFormat.KeyOf(entry.Number, change.PartCount), StoreFormat.KeyOf(entry.Number + 1) - 1);
        }

        _onCommit.Add(() =>
        {
            (_entries[change.State.Incarnation], entry.Checksum) = (entry, checksum);
            entry.Resize(change.PartCount);
        });
        foreach (var part in change.Parts.Where(part => part.Number < change.PartCount).OrderBy(part => part.Number))
            Write(entry, part);
    }

    private void Write(Entry entry, PartSnapshot part)
    {
        var count = StoreFormat.SlicesFor(part.LiveBytes);
        var before = part.Number < entry.Parts.Count ? entry.Parts[part.Number] : [];
        var slices = _slices.AsSpan(0, Math.Max(count, before.Length));
        foreach (var slice in slices)
            slice.Clear();
        if (!part.TryWriteEach(hash => _slices[StoreFormat.SliceOf(hash, count)]))
            throw new IOException($"part {part.Number} of a checkpoint has left the section map");
        var after = new ulong[count];
        for (var slice = 0; slice < slices.Length; slice++)
            if (Replace(StoreFormat.KeyOf(entry.Number, part.Number, slice), slice < before.Length ? before[slice] : 0, slices[slice]) is not 0 and var checksum)
                after[slice] = checksum;
        _onCommit.Add(() => entry.Parts[part.Number] = after);
    }

    /// <param name="before">The checksum of the row; 0 if there is none.</param>
    /// <param name="value">Empty deletes the row.</param>
    /// <returns>Its checksum afterwards.</returns>
    private ulong Replace(long key, ulong before, WireWriter value)
    {
        var after = value.Length == 0 ? 0 : StoreFormat.Seal(key, value);
        if (after == before)
            return after;
        if (after == 0)
            rows.Delete(key, key);
        else
            rows.Put(key, value.Written.Span);
        _sum += after - before;
        return after;
    }

    private sealed class Entry(long number)
    {
        public long Number => number;

        public ulong Checksum { get; set; }

        /// <summary>The checksums of each part's slices; 0 where a slice has no row.</summary>
        public List<ulong[]> Parts { get; } = [];

        public ulong SumFrom(int part) => Parts.Skip(part).SelectMany(slices => slices).Aggregate(0UL, (sum, checksum) => sum + checksum);

        public void Resize(int parts)
        {
            while (Parts.Count < parts)
                Parts.Add([]);
            Parts.RemoveRange(parts, Parts.Count - parts);
        }

        /// <summary>Records the checksum of a loaded row. Rows must come in key order.</summary>
        public void Loaded(int part, int slice, ulong checksum)
        {
            Resize(part + 1);
            var slices = Parts[part];
            if (slice >= slices.Length)
                Array.Resize(ref slices, (int)System.Numerics.BitOperations.RoundUpToPowerOf2((uint)slice + 1));
            (slices[slice], Parts[part]) = (checksum, slices);
        }
    }
}
