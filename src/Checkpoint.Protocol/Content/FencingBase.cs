using System.Buffers.Binary;

namespace Checkpoint.Protocol;

/// <summary>
/// Where the fencing numbers of one life of <see cref="ActiveNames.Checkpoint"/> begin. A number is this base plus the sequence of an update, so it rises
/// within a life. The base is the time of the life's creation in microseconds, since the clock is all that survives a loss of hosts and journal. It is exact in a double.
/// The base travels in the incarnation's id, a UUID of version 8, so every replica has it.
/// </summary>
public static class FencingBase
{
    private const int Version = 8;
    private const long Max = (1L << 56) - 1;
    private const long MicrosecondsPerSecond = 1_000_000;

    /// <returns>Null for a life that an earlier release created. It goes on counting by views, on hosts of either release.</returns>
    public static long? Of(IncarnationId incarnation) =>
        incarnation.Value.Version == Version ? BinaryPrimitives.ReadInt64BigEndian(incarnation.Value.ToByteArray(bigEndian: true).AsSpan(8)) & Max : null;

    /// <summary>The id of a new life. Its numbers lie above those of the last life that the journal knows, also when the clock was set back.</summary>
    /// <param name="wall">Nanoseconds since 1970 UTC.</param>
    /// <param name="view">The present one. It is later than any in which the last life served.</param>
    /// <param name="last">The last life and its creation time; null when the journal knows none.</param>
    public static IncarnationId Next(IncarnationId random, long wall, long view, (IncarnationId Incarnation, long CreationTime)? last)
    {
        var floor = last is var (incarnation, createdAt) && Of(incarnation) is { } before
            ? before + Math.Max(MicrosecondsPerSecond, (wall - createdAt) / 1000)
            : SectionOwner.FirstOfView(view);
        var first = Math.Max(wall / 1000, floor);
        if (first > Max)
            return random; // Counting by views is higher still.
        var bytes = random.Value.ToByteArray(bigEndian: true);
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(8), first);
        (bytes[6], bytes[8]) = ((byte)((Version << 4) | (bytes[6] & 0x0f)), 0x80);
        return new IncarnationId(new Guid(bytes, bigEndian: true));
    }
}
