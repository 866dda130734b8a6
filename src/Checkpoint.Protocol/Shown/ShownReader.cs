using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Checkpoint.Protocol;

/// <summary>
/// Reads sections that the host of this machine shows, without asking it. What is found is what the host would answer at that moment: first the bytes are
/// copied, then the host's right to answer is looked at, then that nothing it had shown was taken back in the meantime. Any thread may read.
/// </summary>
/// <param name="memory">Each access of it is a barrier, so they happen in the order in which they stand here.</param>
public sealed class ShownReader(SafeBuffer memory) : IDisposable
{
    private readonly int _slots = (int)memory.Read<uint>(ShownLayout.SlotsAt);

    /// <summary>Null when this is no such memory, or its clock is another one than this process's.</summary>
    /// <param name="clock">CLOCK_BOOTTIME.</param>
    public static ShownReader? TryOpen(SafeBuffer memory, TimeProvider clock)
    {
        var isKnown = memory.ByteLength >= ShownLayout.FirstSlotAt && memory.Read<ulong>(ShownLayout.MagicAt) == ShownLayout.Magic;
        if (isKnown && memory.Read<uint>(ShownLayout.SlotsAt) is >= ShownLayout.Ways and <= int.MaxValue and var slots
            && (ulong)ShownLayout.BytesFor((int)slots) <= memory.ByteLength)
        {
            // The clock is read last: the host sets its time anew for every program that connects.
            var given = memory.Read<long>(ShownLayout.BootGivenAt);
            if (given <= clock.GetTimestamp())
                return new ShownReader(memory);
        }

        memory.Dispose();
        return null;
    }

    /// <returns>The bytes from <paramref name="offset"/> on, <paramref name="size"/> at most; null: the host is to be asked.</returns>
    /// <param name="size">Bytes, or <see cref="ReadElement.Whole"/>.</param>
    /// <param name="clock">Its timestamps are CLOCK_BOOTTIME in nanoseconds.</param>
    public byte[]? TryRead(IncarnationId incarnation, ReadOnlySpan<byte> id, long offset, long size, TimeProvider clock) =>
        TryRead(incarnation, id, offset, size, clock, out _);

    /// <param name="expiration">The section's expiration time, in nanoseconds since 1970 UTC.</param>
    public byte[]? TryRead(
        IncarnationId incarnation, ReadOnlySpan<byte> id, long offset, long size, TimeProvider clock, out long expiration)
    {
        expiration = 0;
        if (id.Length > ShownLayout.IdMaxBytes || offset < 0 || (size <= 0 && size != ReadElement.Whole))
            return null;
        var incarnationHash = ShownLayout.HashOf(incarnation);
        var first = ShownLayout.FirstSlotOf(ShownLayout.Hash(incarnationHash, id), _slots);
        for (var slot = first; slot < first + ShownLayout.Ways; slot++)
        {
            var at = (ulong)ShownLayout.SlotAt(slot);
            var sequence = memory.Read<uint>(at);
            var copy = memory.Read<Head>(at);
            ReadOnlySpan<byte> head = copy;
            if ((sequence & 1) != 0 || !IsOf(head, incarnation, id))
                continue;
            var length = BinaryPrimitives.ReadUInt32LittleEndian(head[ShownLayout.SizeAt..]);
            if (length > ShownLayout.DataMaxBytes || offset > length || !IsPlain(head, offset, size))
                return null;
            expiration = BinaryPrimitives.ReadInt64LittleEndian(head[ShownLayout.ExpirationAt..]);
            var data = new byte[size == ReadElement.Whole ? length - offset : Math.Min(size, length - offset)];
            memory.CopyTo((long)at + ShownLayout.DataAt + offset, data);
            return IsRightful(clock) && IsStillShown(sequence, head, at, ShownLayout.StampOf(incarnationHash)) ? data : null;
        }

        return null;
    }

    public void Dispose() => memory.Dispose();

    /// <summary>No profile refuses such a range.</summary>
    private static bool IsPlain(ReadOnlySpan<byte> head, long offset, long size) =>
        size == ReadElement.Whole || (ulong)offset + (ulong)size <= BinaryPrimitives.ReadUInt64LittleEndian(head[ShownLayout.RangeMaxAt..]);

    private static bool IsOf(ReadOnlySpan<byte> head, IncarnationId incarnation, ReadOnlySpan<byte> id) =>
        BinaryPrimitives.ReadUInt32LittleEndian(head[ShownLayout.IdLengthAt..]) == (uint)id.Length
        && head.Slice(ShownLayout.IdAt, id.Length).SequenceEqual(id)
        && new Guid(head.Slice(ShownLayout.IncarnationAt, 16)) == incarnation.Value;

    private bool IsRightful(TimeProvider clock) => memory.Read<long>(ShownLayout.BootUntilAt) is var until && clock.GetTimestamp() < until;

    /// <summary>None of these comes back once it has changed, so all held when the right was looked at.</summary>
    private bool IsStillShown(uint sequence, ReadOnlySpan<byte> head, ulong at, int stamp) =>
        memory.Read<uint>(at) == sequence
        && memory.Read<uint>((ulong)(ShownLayout.StampsAt + (stamp * sizeof(uint)))) == BinaryPrimitives.ReadUInt32LittleEndian(head[ShownLayout.SlotStampAt..])
        && memory.Read<ulong>(ShownLayout.EpochAt) == BinaryPrimitives.ReadUInt64LittleEndian(head[ShownLayout.SlotEpochAt..])
        && memory.Read<ulong>(ShownLayout.MutexAt) == memory.Read<ulong>(ShownLayout.AliveAt);

    /// <summary>What stands before a section's bytes.</summary>
    [InlineArray(ShownLayout.DataAt)]
    private struct Head
    {
        private byte _first;
    }
}
