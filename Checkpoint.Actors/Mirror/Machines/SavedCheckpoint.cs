using Checkpoint.Actors.Content;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Mirror;

internal readonly record struct SectionTotals(int Count, long Bytes);

/// <summary>A checkpoint as of a mirror's saved round. It owns its snapshots.</summary>
internal sealed record SavedCheckpoint(IncarnationState State, IReadOnlyList<PartSnapshot> Parts) : IDisposable
{
    public SavedCheckpoint Share() => this with { Parts = [.. Parts.Select(part => part.Share())] };

    public SnapshotDump Dump() => new(State, Share().Parts);

    /// <summary>It reads all records, because a mirror keeps no account of sections.</summary>
    public IEnumerable<SectionOutline> Outlines() => Parts.SelectMany(OutlinesOf);

    /// <summary>The bytes that a host counts for it. It reads all records.</summary>
    public long CountFootprint()
    {
        var bytes = 0L;
        foreach (var part in Parts)
        {
            foreach (var record in part.From(0))
            {
                if (record.Page == PageRecord.Header)
                    bytes += SectionPages.FootprintOf(record.Id.Length, SectionHeader.Read(record.Value).Size);
            }
        }

        return bytes;
    }

    /// <inheritdoc cref="Outlines"/>
    public SectionTotals Count()
    {
        var count = 0;
        var bytes = 0L;
        foreach (var section in Outlines())
        {
            count++;
            bytes += section.Size;
        }

        return new(count, bytes);
    }

    /// <returns>Null if there is no such section.</returns>
    public SectionOutline? Outline(SectionId id) => ValueOf(new(id.Bytes.Span)) is { IsEmpty: false } header ? SectionHeader.Read(header) : null;

    public byte[] Read(SectionId id, int size)
    {
        var key = new RecordKey(id.Bytes.Span);
        var bytes = new byte[size];
        ValueOf(key)[^SectionHeader.BytesBehind(size)..].CopyTo(bytes);
        for (var page = 0; page < SectionPages.CountOf(size); page++)
        {
            var start = page * ContentLimits.PageSizeBytes;
            SectionPages.Copy(ValueOf(key.Of(page)), 0, bytes.AsSpan(start, Math.Min(ContentLimits.PageSizeBytes, size - start)));
        }

        return bytes;
    }

    public void Dispose()
    {
        foreach (var part in Parts)
            part.Dispose();
    }

    private static List<SectionOutline> OutlinesOf(PartSnapshot part)
    {
        List<SectionOutline> outlines = [];
        foreach (var record in part.From(0))
        {
            if (record.Page == PageRecord.Header)
                outlines.Add(SectionHeader.Read(record.Value));
        }

        return outlines;
    }

    private ReadOnlySpan<byte> ValueOf(scoped RecordKey key) => Parts[RecordHashTable.NumberOf(key.Hash, Parts.Count)].ValueOf(key);
}
