using System.Buffers.Binary;

namespace Checkpoint.Protocol;

/// <summary>What a reader of a whole section is told besides its bytes: <c>i64 sequence | i64 expiration time | i64 last update</c>.</summary>
/// <param name="Sequence">Of the update that made the section what it is, its expiration time included.</param>
/// <param name="ExpirationTime">Nanoseconds since 1970 UTC; <see cref="AisTime.End"/> is never.</param>
/// <param name="LastUpdate">Nanoseconds since 1970 UTC, by create, write or overwrite.</param>
public readonly record struct SectionHead(long Sequence, long ExpirationTime, long LastUpdate)
{
    /// <summary>Of <see cref="ToArray"/>.</summary>
    public const int SizeBytes = 3 * sizeof(long);

    /// <summary>Its bytes.</summary>
    public byte[] ToArray()
    {
        var bytes = new byte[SizeBytes];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, Sequence);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(8), ExpirationTime);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(16), LastUpdate);
        return bytes;
    }

    /// <summary>What <see cref="ToArray"/> wrote.</summary>
    /// <exception cref="WireFormatException">Another length.</exception>
    public static SectionHead Read(ReadOnlySpan<byte> bytes) => bytes.Length == SizeBytes
        ? new(
            BinaryPrimitives.ReadInt64LittleEndian(bytes),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[16..]))
        : throw new WireFormatException($"a section's head of {bytes.Length} bytes");
}
