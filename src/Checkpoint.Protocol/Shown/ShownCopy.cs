using System.Runtime.InteropServices;

namespace Checkpoint.Protocol;

/// <summary>
/// Copies between barriers, as each access of a <see cref="SafeBuffer"/> is, but at once: its own ReadSpan and WriteSpan go from byte to byte, which takes
/// ten times as long for a whole slot.
/// </summary>
public static class ShownCopy
{
    /// <summary>From the memory.</summary>
    public static void CopyTo(this SafeBuffer memory, long at, byte[] bytes)
    {
        using var held = new Held(memory);
        Marshal.Copy(held.PlaceOf(at, bytes.Length), bytes, 0, bytes.Length);
    }

    /// <summary>Into the memory, where they have the same distance from <paramref name="at"/> as from the beginning of <paramref name="bytes"/>.</summary>
    public static void CopyFrom(this SafeBuffer memory, long at, byte[] bytes, int start, int length)
    {
        using var held = new Held(memory);
        Marshal.Copy(bytes, start, held.PlaceOf(at + start, length), length);
    }

    /// <summary>Mapped for as long as this lives.</summary>
    private readonly ref struct Held
    {
        private readonly SafeBuffer _memory;

        public Held(SafeBuffer memory)
        {
            var isHeld = false;
            memory.DangerousAddRef(ref isHeld);
            _memory = memory;
        }

        /// <exception cref="ArgumentOutOfRangeException">It ends behind the memory.</exception>
        public nint PlaceOf(long at, int length)
        {
            ArgumentOutOfRangeException.ThrowIfNegative(at);
            ArgumentOutOfRangeException.ThrowIfGreaterThan((ulong)at + (ulong)length, _memory.ByteLength);
            return _memory.DangerousGetHandle() + (nint)at;
        }

        public void Dispose() => _memory.DangerousRelease();
    }
}
