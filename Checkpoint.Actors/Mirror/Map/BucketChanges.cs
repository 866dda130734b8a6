using System.Runtime.InteropServices;
using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Mirror;

/// <summary>The change of one part.</summary>
/// <param name="Count">Its records afterwards; negative if the part is removed.</param>
/// <param name="Bytes">The size of those records.</param>
/// <param name="Entries">In the form of <see cref="ChangeCodec"/>.</param>
internal readonly record struct PartChange(PartKey Key, int Count, int Bytes, ReadOnlyMemory<byte> Description, ReadOnlyMemory<byte> Entries);

/// <summary>Finds the changes between two states of a bucket by comparing their snapshots, so the write path notes nothing. Not thread-safe.</summary>
internal sealed class BucketChanges
{
    private const int Removed = -1;

    /// <summary>As in <see cref="RecordChange"/>.</summary>
    private const int BlockBytes = 256;

    private readonly WireWriter _to = new();
    private readonly Dictionary<uint, RecordChange> _changes = [];

    /// <summary>By hash, the offsets of old records that have left their place in the order.</summary>
    private readonly Dictionary<uint, int> _displaced = [];

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static List<PartChange> Read(ReadOnlyMemory<byte> bytes)
    {
        List<PartChange> changes = [];
        for (var from = new WireReader(bytes); from.Remaining > 0;)
        {
            var key = new PartKey(from.Incarnation(), from.I32());
            var count = from.I32();
            changes.Add(count < 0 ? new(key, count, 0, default, default) : new(key, count, from.I32(), from.Bytes(), from.Bytes()));
        }

        return changes;
    }

    /// <summary>The caller owns the snapshots, unless <paramref name="before"/> is empty.</summary>
    /// <returns>Null if a block of <paramref name="after"/> is freed.</returns>
    public byte[]? Between(BucketContent before, BucketContent after)
    {
        _to.Clear();
        foreach (var gone in before.Parts.Where(part => after.Find(part.Key) is null))
            WriteKey(gone.Key, Removed);
        foreach (var part in after.Parts.Where(part => !before.Has(part)))
        {
            var isWritten = TryWrite(before.Find(part.Key), part);
            if (!isWritten)
                return null;
        }

        return _to.ToArray();
    }

    private static bool HaveOneKey(PageRecord one, PageRecord other) => one.Hash == other.Hash && one.Id.SequenceEqual(other.Id);

    private static PageRecord RecordAt(PartSnapshot part, int offset)
    {
        var walk = part.From(offset);
        walk.MoveNext();
        return walk.Current;
    }

    private void WriteKey(PartKey key, int count)
    {
        _to.Incarnation(key.Incarnation);
        _to.I32(key.Number);
        _to.I32(count);
    }

    private bool TryWrite(MirrorPart? before, MirrorPart after)
    {
        _changes.Clear();
        if (before is null)
            after.Records.TryVisit(record => Note(record, []));
        else
            Compare(before.Records, after.Records);

        WriteKey(after.Key, after.Records.Count);
        _to.I32(after.Records.LiveBytes);
        _to.Bytes(after.Description);
        var lengthAt = _to.Length;
        _to.U32(0);
        var isWritten = ChangeCodec.TryWrite(_to, after.Records, _changes);
        _to.PatchU32(lengthAt, (uint)(_to.Length - lengthAt - sizeof(uint)));
        return isWritten;
    }

    /// <summary>Records keep their order in a block, and a changed one moves to the end. So one pass pairs nearly all of them.</summary>
    private void Compare(PartSnapshot before, PartSnapshot after)
    {
        _displaced.Clear();
        var newer = after.From(0);
        var hasNewer = newer.MoveNext();
        for (var older = before.From(0); older.MoveNext();)
        {
            var old = older.Current;
            if (!hasNewer || !HaveOneKey(old, newer.Current))
            {
                Displace(old.Hash, older.Offset);
                continue;
            }

            NoteIfChanged(newer.Current, old);
            hasNewer = newer.MoveNext();
        }

        for (; hasNewer; hasNewer = newer.MoveNext())
            PairWithDisplaced(newer.Current, before);
        foreach (var hash in _displaced.Keys)
            _changes[hash] = RecordChange.Removal;
    }

    /// <summary>A removal writes all records of a hash anew, which also settles two that share one.</summary>
    private void Displace(uint hash, int offset)
    {
        var isFirst = _displaced.TryAdd(hash, offset);
        if (!isFirst)
            _changes[hash] = RecordChange.Removal;
    }

    private void PairWithDisplaced(PageRecord record, PartSnapshot before)
    {
        var old = _displaced.TryGetValue(record.Hash, out var offset) ? RecordAt(before, offset) : default;
        if (!old.Exists || !HaveOneKey(old, record))
        {
            Note(record, []);
            return;
        }

        _displaced.Remove(record.Hash);
        NoteIfChanged(record, old);
    }

    private void NoteIfChanged(PageRecord record, PageRecord old)
    {
        if (!record.Value.SequenceEqual(old.Value))
            Note(record, old.Value);
    }

    private void Note(PageRecord record, ReadOnlySpan<byte> old)
    {
        ref var change = ref CollectionsMarshal.GetValueRefOrAddDefault(_changes, record.Hash, out _);
        var value = record.Value;
        for (var start = 0; start < value.Length; start += BlockBytes)
        {
            var end = Math.Min(start + BlockBytes, value.Length);
            if (end > old.Length || !value[start..end].SequenceEqual(old[start..end]))
                change = change.Union(RecordChange.Of(start, end - start));
        }
    }
}
