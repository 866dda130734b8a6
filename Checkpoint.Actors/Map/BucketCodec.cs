using System.Collections.Immutable;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Map;

/// <summary>
/// A bucket's bytes (docs/WIRE.md, "Buckets"). Canonical, parts and pages sorted: the Replicator compares values by the hash of their
/// bytes, and replicas that hold the same must not look different.
/// </summary>
public static class BucketCodec
{
    public const byte Version = 2;

    /// <summary>Of a part: the incarnation, its stamp, the length of its pages.</summary>
    private const int PartOverheadBytes = 28;

    /// <summary>A part that does not fit into <see cref="MapLimits.BucketSizeMaxBytes"/> is omitted. It stays in this host's map.</summary>
    public static byte[] Encode(Bucket bucket, HeldIncarnations held)
    {
        var writer = new WireWriter();
        writer.U8(Version);
        var (countAt, count) = (writer.Length, 0u);
        writer.U32(count);
        foreach (var (incarnation, part) in bucket.Parts)
        {
            if (!held.Contains(incarnation) || part.Encode() is not { } pages || writer.Length + PartOverheadBytes + pages.Length > MapLimits.BucketSizeMaxBytes)
                continue;
            writer.Incarnation(incarnation);
            writer.I64(part.Stamp);
            writer.Bytes(pages.Span);
            count++;
        }

        writer.PatchU32(countAt, count);
        return writer.ToArray();
    }

    /// <summary>Drops parts of incarnations that are not held. Pages are copied: a slice would keep the whole frame alive.</summary>
    /// <exception cref="WireFormatException">No bucket of this version, or one above the limit.</exception>
    public static Bucket Decode(ReadOnlyMemory<byte> bytes, HeldIncarnations held)
    {
        if (bytes.Length > MapLimits.BucketSizeMaxBytes)
            throw new WireFormatException($"a bucket of {bytes.Length} bytes is above the limit of {MapLimits.BucketSizeMaxBytes}");
        var reader = new WireReader(bytes);
        var version = reader.U8();
        if (version != Version)
            throw new WireFormatException($"bucket version {version}, this host knows {Version}");

        var parts = ImmutableSortedDictionary.CreateBuilder<IncarnationId, BucketPart>();
        for (var count = reader.Count(PartOverheadBytes); count > 0; count--)
        {
            var (incarnation, stamp, pages) = (reader.Incarnation(), reader.I64(), reader.Bytes());
            CheckPages(pages);
            if (!parts.TryAdd(incarnation, new(stamp, pages.ToArray())))
                throw new WireFormatException($"incarnation {incarnation} twice");
        }

        reader.End();
        return Bucket.Of(held, parts, null);
    }

    private static void CheckPages(ReadOnlyMemory<byte> pages)
    {
        for (var reader = new WireReader(pages); reader.Remaining > 0;)
            _ = (reader.Raw(reader.U16()), reader.I32(), reader.Bytes());
    }
}
