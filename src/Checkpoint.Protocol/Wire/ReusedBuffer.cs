using System.Buffers;
using System.Runtime.InteropServices;

namespace Checkpoint.Protocol;

/// <summary>
/// The memory of one large message, which returns to a pool when its last holder has released it. Whoever takes it is its first holder, and
/// releases it with <see cref="EndFirstHold"/>. A hold that is never released does no harm, because the collector then frees the memory.
/// Any use after the return throws. One thread at a time may use it.
/// </summary>
internal sealed class ReusedBuffer : MemoryManager<byte>
{
    /// <summary>The collector deals with smaller arrays at no cost worth counting.</summary>
    public const int BytesMin = 32 * 1024;

    /// <summary>Larger arrays would make the pool itself large.</summary>
    public const int BytesMax = 1024 * 1024;

    private const byte Poison = 0xDB;

    private byte[]? _array;
    private int _holders = 1;
    private bool _hasFirstHolder = true;

    private ReusedBuffer(int length) => _array = ArrayPool<byte>.Shared.Rent(length);

    /// <summary>For tests: returned memory is filled with a pattern, so that a span which has outlived it cannot go unnoticed.</summary>
    public static bool IsPoisoning { get; set; }

    public bool IsReturned => _array is null;

    private byte[] Array => _array ?? throw new ObjectDisposedException(nameof(ReusedBuffer));

    /// <summary>Its content is undefined. Outside of the two limits it is an ordinary array.</summary>
    public static Memory<byte> Take(int length) =>
        length is >= BytesMin and <= BytesMax ? new ReusedBuffer(length).CreateMemory(length) : GC.AllocateUninitializedArray<byte>(length);

    /// <returns>Null unless the bytes lie in one.</returns>
    public static ReusedBuffer? Of(ReadOnlyMemory<byte> bytes) =>
        MemoryMarshal.TryGetMemoryManager<byte, ReusedBuffer>(bytes, out var buffer) ? buffer : null;

    /// <returns>False if it has been returned.</returns>
    public bool TryHold()
    {
        _holders++;
        return !IsReturned;
    }

    public void Release()
    {
        if (--_holders > 0 || _array is not { } array)
            return;
        _array = null;
        if (IsPoisoning)
            array.AsSpan().Fill(Poison);
        ArrayPool<byte>.Shared.Return(array);
    }

    /// <summary>Only the first call counts.</summary>
    public void EndFirstHold()
    {
        if (!_hasFirstHolder)
            return;
        _hasFirstHolder = false;
        Release();
    }

    public override Span<byte> GetSpan() => Array;

    public override MemoryHandle Pin(int elementIndex = 0) => Array.AsMemory(elementIndex).Pin();

    public override void Unpin()
    {
        // The handle of Pin is the array's own.
    }

    protected override bool TryGetArray(out ArraySegment<byte> segment)
    {
        segment = Array;
        return true;
    }

    protected override void Dispose(bool disposing) => EndFirstHold();
}
