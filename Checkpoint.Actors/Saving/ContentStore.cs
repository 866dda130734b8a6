using Checkpoint.Actors.Storage;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Saving;

/// <summary>
/// The copies in one host's store. It remembers the checksum of each row, so a commit writes only the rows that differ, and reads none.
/// One thread uses it at a time.
/// </summary>
public sealed class ContentStore(IStoreRows rows)
{
    private readonly Dictionary<IncarnationId, Copy> _copies = [];
    private readonly WireWriter[] _slices = [.. Enumerable.Range(0, StoreFormat.SlicesMax).Select(_ => new WireWriter())];
    private readonly WireWriter _row = new();

    /// <summary>What the open transaction changes in <see cref="_copies"/>, once it is committed.</summary>
    private readonly List<Action> _onCommit = [];
    private long _lastCopy;
    private ulong _sum;

    /// <value>The number of the last commit; 0 if there was none.</value>
    public long Commits { get; private set; }

    public int Count => _copies.Count;

    public long Bytes => rows.Bytes;

    /// <summary>Reads and checks all rows. Call it once, before the first commit.</summary>
    /// <param name="memory">Where the tables go.</param>
    /// <returns>Null if there are no rows.</returns>
    /// <exception cref="StoreDamagedException">A row is wrong or missing.</exception>
    /// <exception cref="NotSupportedException">A later release wrote the store.</exception>
    public StoreContents? Load(ContentMemory memory)
    {
        StoreHeader? header = null;
        Copy? copy = null;
        var loader = new CopyLoader(memory);
        try
        {
            rows.Read(Take);
            loader.EndCopy();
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
        return header is null ? null : new(header.Standing, header.Cluster, loader.Copies);

        void Take(long key, ReadOnlySpan<byte> sealedValue)
        {
            var value = StoreFormat.Open(key, sealedValue, out var checksum);
            if (header is null)
            {
                header = key == StoreFormat.HeaderKey ? StoreFormat.ReadHeader(value) : throw new StoreDamagedException("it has no header");
                return;
            }

            _sum += checksum;
            var (number, part, slice) = StoreFormat.PlaceOf(key);
            if (part < 0)
            {
                var stored = StoreFormat.ReadCopy(value, out var written);
                _copies.Add(stored.State.Incarnation, copy = new Copy(_lastCopy = number) { Checksum = checksum });
                loader.BeginCopy(stored, written);
                return;
            }

            if (copy?.Number != number)
                throw new StoreDamagedException($"row {key} belongs to no copy");
            loader.Take(part, value);
            copy.Loaded(part, slice, checksum);
        }
    }

    /// <exception cref="IOException">Nothing has changed.</exception>
    public void Commit(StoreCut cut)
    {
        var before = _sum;
        try
        {
            rows.Commit(Commits + 1, () => Write(cut));
            Commits++;
            _onCommit.ForEach(static change => change());
        }
        catch
        {
            _sum = before;
            throw;
        }
        finally
        {
            _onCommit.Clear();
        }
    }

    private void Write(StoreCut cut)
    {
        foreach (var id in cut.Deleted)
            if (_copies.TryGetValue(id, out var copy))
            {
                _sum -= copy.Checksum + copy.SumFrom(0);
                rows.Delete(StoreFormat.KeyOf(copy.Number), StoreFormat.KeyOf(copy.Number + 1) - 1);
                _onCommit.Add(() => _copies.Remove(id));
            }

        foreach (var change in cut.Copies)
            Write(_copies.GetValueOrDefault(change.State.Incarnation) ?? new Copy(++_lastCopy), change, cut.Standing.Written);
        _row.Clear();
        StoreFormat.Write(_row, new StoreHeader(cut.Standing, cut.Cluster, Commits + 1, _sum));
        StoreFormat.Seal(StoreFormat.HeaderKey, _row);
        rows.Put(StoreFormat.HeaderKey, _row.Written.Span);
    }

    private void Write(Copy copy, CopyChange change, long view)
    {
        _row.Clear();
        StoreFormat.Write(_row, change, view);
        var checksum = Replace(StoreFormat.KeyOf(copy.Number), copy.Checksum, _row);
        if (copy.Parts.Count > change.PartCount)
        {
            _sum -= copy.SumFrom(change.PartCount);
            rows.Delete(StoreFormat.KeyOf(copy.Number, change.PartCount), StoreFormat.KeyOf(copy.Number + 1) - 1);
        }

        _onCommit.Add(() =>
        {
            (_copies[change.State.Incarnation], copy.Checksum) = (copy, checksum);
            copy.Resize(change.PartCount);
        });
        foreach (var part in change.Parts.Where(part => part.Number < change.PartCount).OrderBy(part => part.Number))
            Write(copy, part);
    }

    private void Write(Copy copy, PartSnapshot part)
    {
        var count = StoreFormat.SlicesFor(part.LiveBytes);
        var before = part.Number < copy.Parts.Count ? copy.Parts[part.Number] : [];
        var slices = _slices.AsSpan(0, Math.Max(count, before.Length));
        foreach (var slice in slices)
            slice.Clear();
        if (!part.TryWriteEach(hash => _slices[StoreFormat.SliceOf(hash, count)]))
            throw new IOException($"part {part.Number} of a checkpoint has left the section map");
        var after = new ulong[count];
        for (var slice = 0; slice < slices.Length; slice++)
            if (Replace(StoreFormat.KeyOf(copy.Number, part.Number, slice), slice < before.Length ? before[slice] : 0, slices[slice]) is not 0 and var checksum)
                after[slice] = checksum;
        _onCommit.Add(() => copy.Parts[part.Number] = after);
    }

    /// <param name="before">The checksum of the row; 0 if there is none.</param>
    /// <param name="value">Empty: the row goes.</param>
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

    private sealed class Copy(long number)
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

        /// <summary>In the order of the keys.</summary>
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
