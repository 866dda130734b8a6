using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;

namespace Checkpoint.Actors.Memory;

/// <summary>
/// One partition of a table's records, in one block: a hash index followed by a log. Not thread-safe.
/// <code>
///   index | frozen records: a snapshot may read them | records that are changed in place | free
/// </code>
/// A frozen record is replaced by appending. When a fifth of the log is dead, the live records move to a new block.
/// A snapshot is therefore a length and a reference to the block, and costs no copy.
/// </summary>
internal sealed class TablePart(ContentMemory memory, int number)
{
    /// <summary>Dead bytes may reach the live bytes divided by this.</summary>
    public const int SlackDivisor = 4;

    private const int SlotsMin = 4;
    private const int CacheLineBytes = 64;

    /// <summary>A part of the usual size divided by this fits in one page of the store, so its changes are not worth noting.</summary>
    private const int SmallPartDivisor = 16;

    /// <summary>
    /// Beyond the first few, a part notes one change for so many bytes. That bounds their memory behind a slow disk, and with more of them
    /// it is cheaper to write the part.
    /// </summary>
    private const int BytesPerChange = 512;

    private const int ChangesMin = 4;

    private ContentBlock? _block;
    private int _slots;
    private int _frozen;
    private uint _generation = 1;
    private bool _notesChanges;

    /// <summary>By hash, since the last <see cref="SnapshotForStore"/>. Null if there are none, or they are not known.</summary>
    private Dictionary<uint, RecordChange>? _changes;

    public int Number => number;

    /// <value>Live records.</value>
    public int Count { get; private set; }

    /// <value>Bytes of the live records.</value>
    public int LiveBytes { get; private set; }

    /// <value>The sequence of the last update that changed it.</value>
    public long Stamp { get; set; }

    /// <summary>It has changed since the section map was told of it.</summary>
    public bool IsChanged { get; set; }

    public RecordWalk Records => new(Bytes, Start, End, uint.MaxValue);

    private Span<byte> Bytes => _block is null ? default : _block.Span;

    /// <summary>Linear probing. A slot has the offset of a record, or 0.</summary>
    private Span<int> Index => MemoryMarshal.Cast<byte, int>(Bytes[..Start]);

    private int Start => _slots * sizeof(int);

    private int End => _block?.Used ?? 0;

    private int DeadBytes => End - Start - LiveBytes;

    public PageRecord Find(RecordKey key) => At(OffsetOf(key));

    public void PrefetchSlot(uint hash) => Prefetch(HomeOf(hash) * sizeof(int));

    /// <summary>The beginning of the record at the key's home, and of the one that a collision would have put behind it.</summary>
    public void PrefetchRecords(uint hash)
    {
        if (_block is null)
            return;
        var home = HomeOf(hash);
        Prefetch(Index[home]);
        Prefetch(Index[home] + CacheLineBytes);
        Prefetch(Index[home] + (2 * CacheLineBytes));
        Prefetch(Index[(home + 1) & (_slots - 1)]);
    }

    /// <summary>Returns the value of a record for writing. The span is valid until the next call on this part.</summary>
    /// <param name="isKept">
    /// True keeps the old bytes, truncated or padded with zeros to the new length. Otherwise the caller writes the whole value.
    /// </param>
    public Span<byte> Edit(RecordKey key, int length, bool isKept)
    {
        var size = PageRecord.SizeOf(key.Id.Length, length);
        var offset = OffsetOf(key);
        if (!FitsInPlace(offset, length) && (End + size > Bytes.Length || (offset == 0 && (Count + 1) * 4 > _slots * 3)))
        {
            Rebuild(Count + 1, LiveBytes + size);
            offset = OffsetOf(key);
        }

        var old = At(offset);
        if (FitsInPlace(offset, length))
            return old.Value;
        // If the value grows again, zeros take the place of the bytes that it loses now.
        if (length < old.Value.Length)
            Note(key.Hash, RecordChange.Of(length, old.Value.Length - length));
        var value = PageRecord.Begin(Bytes[End..], key, length).Value;
        if (isKept)
        {
            var kept = Math.Min(length, old.Value.Length);
            old.Value[..kept].CopyTo(value);
            value[kept..].Clear();
        }

        Index[SlotOf(key)] = End;
        if (old.Exists)
            EndRecord(old);
        Appended(size);
        return value;
    }

    public void Remove(RecordKey key)
    {
        if (Find(key) is not { Exists: true } record)
            return;
        Note(key.Hash, RecordChange.Removal);
        var hole = SlotOf(key);
        EndRecord(record);

        // Later entries of the probe sequence move up, so the index needs no tombstones.
        var index = Index;
        var mask = _slots - 1;
        for (var slot = (hole + 1) & mask; index[slot] != 0; slot = (slot + 1) & mask)
            if (((slot - HomeOf(At(index[slot]).Hash)) & mask) >= ((slot - hole) & mask))
                (index[hole], hole) = (index[slot], slot);
        index[hole] = 0;
    }

    /// <summary>Removes all records with this hash.</summary>
    public void RemoveAll(uint hash)
    {
        for (var slot = HomeOf(hash); _block is not null && Index[slot] != 0;)
        {
            var record = At(Index[slot]);
            if (record.Hash == hash)
                Remove(new RecordKey(record.Id).Of(record.Page)); // A later record may move into this slot.
            else
                slot = (slot + 1) & (_slots - 1);
        }
    }

    public void Note(uint hash, RecordChange change)
    {
        if (!_notesChanges)
            return;
        _changes ??= [];
        ref var noted = ref CollectionsMarshal.GetValueRefOrAddDefault(_changes, hash, out _);
        noted = noted.Union(change);
        if (_changes.Count > ChangesMin + (LiveBytes / BytesPerChange))
            ForgetChanges();
    }

    /// <summary>The store then writes the whole part.</summary>
    public void ForgetChanges()
    {
        _notesChanges = false;
        _changes = null;
    }

    /// <summary>Call this after a change. It rebuilds the block if too much of it is dead.</summary>
    public void Compact()
    {
        if (DeadBytes <= LiveBytes / SlackDivisor)
            return;
        try
        {
            Rebuild(Count, LiveBytes);
        }
        catch (OutOfMemoryException)
        {
            // The part is still intact, and its next change tries again. A deletion must not fail for lack of memory.
        }
    }

    /// <summary>Makes room for that many additional records and bytes.</summary>
    public void Reserve(int records, int bytes) => Rebuild(Count + records, LiveBytes + bytes);

    /// <summary>Moves the records whose hash has all these bits to another part; with no bits, all records.</summary>
    public void MoveTo(TablePart other, uint bits)
    {
        var (count, bytes) = (0, 0);
        foreach (var record in Records)
            if ((record.Hash & bits) == bits)
                (count, bytes) = (count + 1, bytes + record.Size);
        if (count == 0)
            return;
        other.Reserve(count, bytes);
        foreach (var record in Records)
            if ((record.Hash & bits) == bits)
            {
                other.Append(record);
                EndRecord(record);
            }

        Rebuild(Count, LiveBytes);
    }

    /// <summary>It has the changes since the last such snapshot, if they are known.</summary>
    public PartSnapshot SnapshotForStore()
    {
        var snapshot = Snapshot(_changes);
        _changes = null;
        _notesChanges = LiveBytes > memory.PartBytes / SmallPartDivisor;
        return snapshot;
    }

    public PartSnapshot Snapshot(Dictionary<uint, RecordChange>? changes = null)
    {
        _frozen = End;
        return new(number, Stamp, Count, LiveBytes, _block?.Hold(), Start, End, _generation++) { Changes = changes };
    }

    /// <summary>The value of a record from an offset on. Later updates do not change these bytes.</summary>
    public FrozenBytes Freeze(RecordKey key, int from)
    {
        var offset = OffsetOf(key);
        if (offset == 0)
            return default;
        _frozen = End;
        var record = At(offset);
        return new(_block!.Hold(), offset + record.ValueOffset + from, record.Value.Length - from);
    }

    public void Release()
    {
        _block?.Release();
        (_block, _slots, _frozen, Count, LiveBytes) = (null, 0, 0, 0, 0);
    }

    /// <summary>It is only a hint, which the runtime offers on x86 alone.</summary>
    private unsafe void Prefetch(int offset)
    {
        var bytes = Bytes;
        if (Sse.IsSupported && (uint)offset < bytes.Length)
            Sse.Prefetch0(Unsafe.AsPointer(ref bytes[offset]));
    }

    private bool FitsInPlace(int offset, int length) => offset != 0 && offset >= _frozen && At(offset).Value.Length == length;

    private PageRecord At(int offset) => offset == 0 ? default : new(Bytes[offset..]);

    private int OffsetOf(RecordKey key) => _block is null ? 0 : Index[SlotOf(key)];

    /// <summary>The records of a part agree in the low bits of their hashes, so the slot comes from a product's high bits.</summary>
    private int HomeOf(uint hash) => (int)(unchecked(hash * 0x9E3779B1u) >> (BitOperations.LeadingZeroCount((uint)_slots) + 1));

    /// <summary>The key's slot, or the free one that it would get.</summary>
    private int SlotOf(RecordKey key)
    {
        var index = Index;
        var slot = HomeOf(key.Hash);
        while (index[slot] != 0 && !At(index[slot]).Is(key))
            slot = (slot + 1) & (_slots - 1);
        return slot;
    }

    private void EndRecord(PageRecord record)
    {
        Volatile.Write(ref record.EndedIn, _generation);
        (Count, LiveBytes) = (Count - 1, LiveBytes - record.Size);
    }

    private void Appended(int size)
    {
        _block!.Used += size;
        (Count, LiveBytes) = (Count + 1, LiveBytes + size);
    }

    /// <summary>The key must be new to this part, and the room must be reserved.</summary>
    private void Append(PageRecord record)
    {
        var index = Index;
        var slot = HomeOf(record.Hash);
        while (index[slot] != 0)
            slot = (slot + 1) & (_slots - 1);
        index[slot] = End;
        record.Whole.CopyTo(Bytes[End..]);
        Appended(record.Size);
    }

    /// <summary>A large block gets more room: pages that were never written are not resident.</summary>
    private void Rebuild(int records, int bytes)
    {
        if (records == 0)
        {
            Release();
            return;
        }

        var slots = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Max(SlotsMin, (records * 3 / 2) + 1));
        var room = bytes >= ContentMemory.LargeBytes ? bytes / 2 : bytes / SlackDivisor;
        var block = new ContentBlock(memory, checked((slots * sizeof(int)) + bytes + room)) { Used = slots * sizeof(int) };
        var old = _block;
        var moved = Records;
        (_block, _slots, _frozen, _generation, Count, LiveBytes) = (block, slots, 0, 1, 0, 0);
        Index.Clear();
        foreach (var record in moved)
            Append(record);
        old?.Release();
    }
}
