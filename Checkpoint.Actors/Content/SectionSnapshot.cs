using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>It shares those parts of a table that have pages of its sections, so it copies nothing and costs at most one step for each part.</summary>
internal sealed class SectionSnapshot : ISectionSnapshot
{
    private readonly Dictionary<int, PartSnapshot> _parts = [];
    private readonly int _partCount;

    /// <param name="ids">Null for all sections.</param>
    public SectionSnapshot(SectionTable table, IReadOnlyCollection<SectionId>? ids)
    {
        Sequence = table.Sequence;
        _partCount = table.Records.Parts.Count;
        var needsAll = ids is null || ids.Count >= _partCount || ids.Sum(id => (long)PagesOf(table, id)) >= _partCount;
        var numbers = needsAll ? Enumerable.Range(0, _partCount) : ids!.SelectMany(id => PartsOf(table, id)).Distinct();
        foreach (var number in numbers)
            _parts[number] = table.Records.Parts[number].Snapshot();
    }

    public long Sequence { get; }

    public ScanPage Scan(uint cursor)
    {
        var (number, next) = SectionScan.PartAt(cursor, _partCount);
        List<(SectionId, SectionFacts)> sections = [];
        foreach (var record in _parts[number].From(0))
            if (SectionScan.IsListed(record, cursor))
                sections.Add((new(record.Id.ToArray()), SectionHeader.Read(record.Value).Facts));
        return new(next, sections);
    }

    public FoundSection? Read(SectionId id, long offset, int bytes)
    {
        var key = new RecordKey(id.Bytes.Span);
        var header = ValueOf(key);
        if (header.IsEmpty)
            return new(SectionFacts.Absent, default);
        var section = SectionHeader.Read(header);
        if (section.IsCorrupted)
            return null;

        var behindHeader = header[^SectionHeader.BytesBehind(section.Size)..];
        var data = new byte[Math.Clamp(section.Size - offset, 0, bytes)];
        for (var done = 0; done < data.Length;)
        {
            var (page, start, length) = SectionPages.FirstOf(offset + done, data.Length - done);
            SectionPages.Copy(behindHeader.IsEmpty ? ValueOf(key.Of(page)) : behindHeader, start, data.AsSpan(done, length));
            done += length;
        }

        return new(section.Facts, data);
    }

    public void Dispose()
    {
        foreach (var part in _parts.Values)
            part.Dispose();
    }

    private static int PagesOf(SectionTable table, SectionId id) => SectionPages.CountOf(table.Outline(id)?.Size ?? 0);

    private IEnumerable<int> PartsOf(SectionTable table, SectionId id) =>
        Enumerable.Range(PageRecord.Header, 1 + PagesOf(table, id)).Select(page => PartOf(new RecordKey(id.Bytes.Span).Of(page)));

    private int PartOf(RecordKey key) => RecordHashTable.NumberOf(key.Hash, _partCount);

    private ReadOnlySpan<byte> ValueOf(scoped RecordKey key) => _parts[PartOf(key)].ValueOf(key);
}
