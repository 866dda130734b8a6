using System.Text;
using Checkpoint.Actors.Map;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Map;

/// <summary>Snapshots of parts, as a table would give them to the map.</summary>
internal static class MapParts
{
    public static PartSnapshot Part(long stamp, params (string Section, byte[] Bytes)[] pages) => Part(0, stamp, new ContentMemory(), pages);

    /// <summary>The snapshot is the only holder of its block.</summary>
    public static PartSnapshot Part(int number, long stamp, ContentMemory memory, params (string Section, byte[] Bytes)[] pages)
    {
        var part = new TablePart(memory, number) { Stamp = stamp };
        foreach (var (section, bytes) in pages)
            bytes.CopyTo(part.Edit(new RecordKey(Encoding.UTF8.GetBytes(section)).Of(0), bytes.Length, isKept: false));
        var snapshot = part.Snapshot();
        part.Release();
        return snapshot;
    }

    /// <summary>A table of one part, with all its pages.</summary>
    public static SectionMapProtocol.PartsChanged Changed(IncarnationId incarnation, long sequence, params (string Section, byte[] Bytes)[] pages) =>
        new(incarnation, [Part(sequence, pages)]);

    public static Bucket With(this Bucket bucket, IncarnationId incarnation, PartSnapshot? part) =>
        bucket.With(new Dictionary<IncarnationId, PartSnapshot?> { [incarnation] = part });

    /// <summary>The bucket as another host gets it.</summary>
    public static Bucket Gossiped(this Bucket bucket, HeldIncarnations held) => BucketCodec.Decode(BucketCodec.Encode(bucket, held), held);

    public static List<(SectionId Section, byte[] Bytes)> PagesOf(BucketPart part)
    {
        List<(SectionId, byte[])> pages = [];
        for (var reader = new WireReader(part.Encode()!.Value); reader.Remaining > 0;)
        {
            var (section, _, bytes) = (reader.Section(), reader.I32(), reader.Bytes());
            pages.Add((section, bytes.ToArray()));
        }

        return pages;
    }
}
