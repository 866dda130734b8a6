using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>
/// A section in its table, valid until the table changes. One of at most a page has its bytes behind its header. A longer one has a record for each
/// page that was written; what no record has reads as zeros (ais-ckpt 2.9).
/// </summary>
public readonly ref struct Section
{
    private readonly RecordHashTable _records;
    private readonly RecordKey _key;
    private readonly ReadOnlySpan<byte> _header;

    internal Section(RecordHashTable records, RecordKey key)
    {
        _records = records;
        _key = key;
        _header = records.Find(key).Value;
        Outline = Exists ? SectionHeader.Read(_header) : default;
    }

    public bool Exists => !_header.IsEmpty;

    public SectionOutline Outline { get; }

    /// <summary>Fills <paramref name="to"/> with the bytes from <paramref name="offset"/> on, and with zeros behind the end.</summary>
    public void CopyTo(long offset, Span<byte> to)
    {
        while (!to.IsEmpty)
        {
            var (page, start, length) = SectionPages.FirstOf(offset, to.Length);
            SectionPages.Copy(PageOf(page), start, to[..length]);
            to = to[length..];
            offset += length;
        }

        GC.KeepAlive(_records); // Its blocks have finalizers.
    }

    internal FrozenBytes Freeze(int page)
    {
        if (SectionPages.CountOf(Outline.Size) > 0)
            return _records.PartOf(_key.Of(page)).Freeze(_key.Of(page), 0);
        return page == 0 ? _records.PartOf(_key).Freeze(_key, _header.Length - (int)Outline.Size) : default;
    }

    private ReadOnlySpan<byte> PageOf(int page)
    {
        if (SectionPages.CountOf(Outline.Size) > 0)
            return _records.Find(_key.Of(page)).Value;
        return page == 0 ? _header[^(int)Outline.Size..] : default;
    }
}
