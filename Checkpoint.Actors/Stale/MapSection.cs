using Checkpoint.Actors.Content;
using Checkpoint.Actors.Map;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Stale;

/// <summary>
/// Puts one section together from buckets of the map; pure. Buckets are written at different times, so a split or a merge can hide a
/// section, and the pages of a long one can be of different updates. This class takes only parts with the stamps that the map has named,
/// and those are all of one update.
/// </summary>
internal sealed class MapSection(IncarnationId incarnation, SectionId id, SectionMapProtocol.Located located)
{
    private readonly Dictionary<int, PartSnapshot> _parts = [];

    /// <summary>Ignores a bucket that has an earlier or a later snapshot, so that reads of it fail.</summary>
    public void Add(SectionMapProtocol.LocatedPart wanted, Bucket? bucket)
    {
        if (bucket?.Parts.GetValueOrDefault(incarnation)?.Local is { } part && part.Stamp == wanted.Stamp)
            _parts[wanted.Number] = part;
    }

    /// <param name="section">Null if the section did not exist after that update.</param>
    /// <returns>False if the buckets cannot tell.</returns>
    public bool TryOutline(out SectionOutline? section)
    {
        SectionOutline? found = null;
        var isRead = TryRead(PageRecord.Header, header => found = header.IsEmpty ? null : SectionHeader.Read(header));
        section = found;
        return isRead;
    }

    /// <param name="to">As long as the section. All its pages must have been located.</param>
    /// <returns>False if the buckets cannot tell.</returns>
    public bool TryCopy(byte[] to)
    {
        var pages = SectionPages.CountOf(to.Length);
        if (pages == 0)
            return TryRead(PageRecord.Header, header => header[^to.Length..].CopyTo(to));
        for (var page = 0; page < pages; page++)
        {
            var range = to.AsMemory(page * ContentLimits.PageSizeBytes);
            var length = Math.Min(ContentLimits.PageSizeBytes, range.Length);
            if (!TryRead(page, bytes => SectionPages.Copy(bytes, 0, range.Span[..length])))
                return false;
        }

        return true;
    }

    private bool TryRead(int page, Action<ReadOnlySpan<byte>> read)
    {
        if (located.PartCount == 0 || _parts.Count < located.Parts.Count)
            return false;
        var key = new RecordKey(id.Bytes.Span).Of(page);
        if (_parts.TryGetValue(RecordHashTable.NumberOf(key.Hash, located.PartCount), out var part))
            return part.TryRead(key, read);
        read([]);
        return true;
    }
}
