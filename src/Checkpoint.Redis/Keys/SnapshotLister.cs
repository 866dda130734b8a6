namespace Checkpoint.Redis;

/// <summary>A command needs a snapshot of all keys, so the run is discarded and repeated on one.</summary>
internal sealed class NeedsSnapshotException : RetryException;

/// <summary>Lists keys for one run, in the state in which it reads them, and gives the conditions under which that still holds.</summary>
internal sealed class SnapshotLister(ISectionSnapshot snapshot)
{
    private readonly List<ScanPage> _shown = [];

    /// <summary>A listing has reached its end, so the run relies on there being no further keys.</summary>
    public bool HasReachedEnd { get; private set; }

    /// <summary>No key was created after the snapshot.</summary>
    public SectionCondition NoNewKey => new(SectionId.Default, SectionCondition.AbsentSince(snapshot.Sequence));

    /// <summary>The keys that a command has shown are unchanged.</summary>
    public IEnumerable<SectionCondition> ShownKeys =>
        _shown.SelectMany(page => page.Sections).Select(section => new SectionCondition(section.Id, section.Facts.Sequence)).Distinct();

    /// <summary>It stops at the request's <see cref="ListingRequest.FoundMax"/>, and fails if the keys take more bytes.</summary>
    public ScanPage Show(ListingRequest request, long maxBytes)
    {
        List<(SectionId Id, SectionFacts Facts)> found = [];
        var cursor = request.Cursor;
        var bytes = 0L;
        do
        {
            (cursor, var sections) = snapshot.Scan(cursor);
            foreach (var section in sections.Where(section => request.Chooses(section.Id, RedisKeys.TypeOf(section.Facts.Tag.Type))))
            {
                found.Add(section);
                bytes += section.Id.Length + RequestParser.ArgumentOverhead;
            }
        }
        while (cursor != 0 && found.Count < request.FoundMax && bytes <= maxBytes);

        HasReachedEnd |= cursor == 0;
        if (cursor != 0 && found.Count < request.FoundMax)
            throw new LimitException($"a command, script or transaction may list {maxBytes} bytes of keys, so use SCAN");
        var page = new ScanPage(cursor, found);
        _shown.Add(page);
        return page;
    }
}
