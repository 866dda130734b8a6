using System.Runtime.InteropServices;

namespace Checkpoint.Trials.Faults;

/// <summary>
/// A section that is more than one message: C clients, the gateway and the links between hosts send it in pieces. It has numbers of 8 bytes, each one more than that
/// before it, and the checker is told the first. Of a section that is torn it is told everything, which nobody has written.
/// </summary>
public static class LargeSection
{
    /// <summary>Above what a link has on its way at a time (4 pieces of 128 KiB), and what a socket takes at once.</summary>
    public const int Bytes = 640 * 1024;

    public static byte[] From(byte[] first)
    {
        var content = new byte[Bytes];
        var numbers = MemoryMarshal.Cast<byte, long>(content.AsSpan());
        numbers[0] = BitConverter.ToInt64(first);
        for (var i = 1; i < numbers.Length; i++)
            numbers[i] = numbers[i - 1] + 1;
        return content;
    }

    public static byte[] FirstOf(byte[] content) => content.Length == Bytes && content.AsSpan().SequenceEqual(From(content)) ? content[..sizeof(long)] : content;
}
