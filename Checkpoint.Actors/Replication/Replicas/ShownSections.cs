using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Checkpoint.Actors.Content;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Sections that this host shows to the programs of its machine, in memory that they read without asking (<see cref="ShownReader"/>). A section is
/// shown when it was read, and hidden as soon as the host would no longer answer a read of it at once with the same bytes:
/// <code>
///   hidden --a read was answered, or an iteration came by--> shown --a change of it is ordered, or its replica changes--> hidden
/// </code>
/// All of it happens in the machine's steps and between them, so before an acknowledgement of the change leaves this host.
/// </summary>
public sealed class ShownSections
{
    private readonly SafeBuffer _memory;
    private readonly ulong[] _hashes;
    private readonly uint[] _sequences;
    private readonly byte[] _turns;
    private readonly uint[] _stamps = new uint[ShownLayout.Stamps];
    private readonly byte[] _slot = new byte[ShownLayout.SlotBytes];
    private ulong _epoch = 1;
    private long _until;
    private bool _isEmpty = true;

    /// <param name="memory">As <see cref="ShownLayout"/> has it, all zeros; each access of it is a barrier. Readers may not write to it.</param>
    /// <param name="slots">A multiple of <see cref="ShownLayout.Ways"/>.</param>
    public ShownSections(SafeBuffer memory, int slots)
    {
        (_memory, _hashes, _sequences, _turns) = (memory, new ulong[slots], new uint[slots], new byte[slots / ShownLayout.Ways]);
        memory.Write(ShownLayout.SlotsAt, (uint)slots);
        memory.Write(ShownLayout.EpochAt, _epoch);
        memory.Write(ShownLayout.MagicAt, ShownLayout.Magic);
    }

    /// <param name="until">Nanoseconds of the host's clock: until then this host may answer reads by itself. A time that is past: it may not.</param>
    public void ServeUntil(long until)
    {
        if (until == _until)
            return;
        _until = until;
        _memory.Write(ShownLayout.BootUntilAt, until);
    }

    /// <summary>The host would answer a read of it at once, with these bytes.</summary>
    /// <param name="rangeMax">Bytes: max-section-size.</param>
    public void Show(IncarnationId incarnation, ReadOnlySpan<byte> id, Section section, ulong rangeMax)
    {
        var outline = section.Outline;
        if (id.Length > ShownLayout.IdMaxBytes || outline.Size > uint.MaxValue)
            return;
        var incarnationHash = ShownLayout.HashOf(incarnation);
        var hash = ShownLayout.Hash(incarnationHash, id);
        var slot = SlotFor(hash);
        var head = _slot.AsSpan(0, ShownLayout.DataAt);
        BinaryPrimitives.WriteUInt32LittleEndian(head[ShownLayout.SizeAt..], (uint)outline.Size);
        BinaryPrimitives.WriteUInt64LittleEndian(head[ShownLayout.SlotEpochAt..], _epoch);
        BinaryPrimitives.WriteUInt32LittleEndian(head[ShownLayout.SlotStampAt..], _stamps[ShownLayout.StampOf(incarnationHash)]);
        BinaryPrimitives.WriteUInt32LittleEndian(head[ShownLayout.IdLengthAt..], (uint)id.Length);
        incarnation.Value.TryWriteBytes(head[ShownLayout.IncarnationAt..]);
        BinaryPrimitives.WriteUInt64LittleEndian(head[ShownLayout.RangeMaxAt..], rangeMax);
        BinaryPrimitives.WriteInt64LittleEndian(head[ShownLayout.ExpirationAt..], outline.ExpirationTime);
        BinaryPrimitives.WriteInt64LittleEndian(head[ShownLayout.LastUpdateAt..], outline.LastUpdate);
        id.CopyTo(head[ShownLayout.IdAt..]);
        var size = outline.Size <= ShownLayout.DataMaxBytes ? (int)outline.Size : 0;
        section.CopyTo(0, _slot.AsSpan(ShownLayout.DataAt, size));

        var at = (ulong)ShownLayout.SlotAt(slot);
        _memory.Write(at, ++_sequences[slot]);
        _memory.CopyFrom(ShownLayout.SlotAt(slot), _slot, ShownLayout.SizeAt, ShownLayout.DataAt - ShownLayout.SizeAt + size);
        _memory.Write(at, ++_sequences[slot]);
        _hashes[slot] = hash;
        _isEmpty = false;
    }

    /// <summary>A change of these sections is ordered.</summary>
    public void Hide(IncarnationId incarnation, ContentOp op)
    {
        if (_isEmpty)
            return;
        var hash = ShownLayout.HashOf(incarnation);
        if (ContentWork.ElementsOf(op) > ShownLayout.Stamps)
        {
            HideAll(hash);
            return;
        }

        if (op is ContentOp.Write write)
            foreach (var element in write.Elements)
                Hide(ShownLayout.Hash(hash, element.Id.Bytes.Span));
        else
            foreach (var id in SectionOps.IdsOf(op))
                Hide(ShownLayout.Hash(hash, id.Bytes.Span));
    }

    /// <summary>Everything of this incarnation.</summary>
    public void HideAll(IncarnationId incarnation)
    {
        if (!_isEmpty)
            HideAll(ShownLayout.HashOf(incarnation));
    }

    public void HideAll()
    {
        if (_isEmpty)
            return;
        _memory.Write(ShownLayout.EpochAt, ++_epoch);
        Array.Clear(_hashes);
        _isEmpty = true;
    }

    private void HideAll(ulong incarnationHash)
    {
        var stamp = ShownLayout.StampOf(incarnationHash);
        _memory.Write((ulong)(ShownLayout.StampsAt + (stamp * sizeof(uint))), ++_stamps[stamp]);
    }

    private void Hide(ulong hash)
    {
        var first = ShownLayout.FirstSlotOf(hash, _hashes.Length);
        for (var slot = first; slot < first + ShownLayout.Ways; slot++)
            if (_hashes[slot] == hash)
            {
                _hashes[slot] = 0;
                var at = (ulong)ShownLayout.SlotAt(slot);
                _memory.Write(at, _sequences[slot] += 2);
                _memory.Write(at + ShownLayout.IdLengthAt, ShownLayout.Hidden);
            }
    }

    /// <summary>The section's own, else a free one, else that which was taken the longest time ago.</summary>
    private int SlotFor(ulong hash)
    {
        var first = ShownLayout.FirstSlotOf(hash, _hashes.Length);
        var ways = _hashes.AsSpan(first, ShownLayout.Ways);
        if (ways.IndexOf(hash) is >= 0 and var own)
            return first + own;
        return first + (ways.IndexOf(0ul) is >= 0 and var free ? free : _turns[first / ShownLayout.Ways]++ % ShownLayout.Ways);
    }
}
