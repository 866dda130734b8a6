using System.Buffers.Binary;
using System.Globalization;

namespace Checkpoint.Protocol.Collections;

/// <summary>The id of an entry in a stream: milliseconds in the upper half, and a sequence number in the lower one.</summary>
public readonly record struct StreamId(UInt128 Value)
{
    internal const int SizeBytes = 16;

    public static readonly StreamId Max = new(UInt128.MaxValue);

    public StreamId(ulong time, ulong sequence)
        : this(new UInt128(time, sequence))
    {
    }

    public ulong Time => (ulong)(Value >> 64);

    /// <summary>After <see cref="Max"/> comes 0-0.</summary>
    public StreamId Next => new(unchecked(Value + 1));

    /// <summary>Reads "TIME-SEQUENCE" or "TIME". As in Redis, each number may follow spaces and a plus sign.</summary>
    /// <param name="sequence">For a text without one.</param>
    public static StreamId? TryParse(ReadOnlySpan<byte> text, ulong sequence = 0)
    {
        const int TextMaxBytes = 127;
        if (text.Length > TextMaxBytes)
            return null;
        var dash = text.IndexOf((byte)'-');
        var first = NumberOf(dash < 0 ? text : text[..dash]);
        var second = dash < 0 ? sequence : NumberOf(text[(dash + 1)..]);
        return first is null || second is null ? null : new(first.Value, second.Value);
    }

    public override string ToString() => $"{Time}-{unchecked((ulong)Value)}";

    internal static StreamId Read(ref WireReader from) => Decode(from.Raw(SizeBytes).Span);

    internal static StreamId Decode(ReadOnlySpan<byte> bytes) =>
        bytes.Length == SizeBytes ? new(BinaryPrimitives.ReadUInt128BigEndian(bytes)) : throw new WireFormatException("an id has a wrong length");

    /// <summary>The bytes are in the order of the ids.</summary>
    internal byte[] Encode()
    {
        var bytes = new byte[SizeBytes];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, Value);
        return bytes;
    }

    private static ulong? NumberOf(ReadOnlySpan<byte> text) =>
        ulong.TryParse(text, NumberStyles.AllowLeadingWhite | NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;
}
