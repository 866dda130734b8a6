namespace Checkpoint.Redis;

/// <summary>Lists keys for a SCAN or RANDOMKEY. It goes page by page beside the queue, so it holds no write up.</summary>
internal sealed class KeyLister(Database database, Work work, TimeSpan timeout)
{
    private const int KeysAtOnce = 1024;

    /// <summary>Gives the work its listing, or refuses it.</summary>
    public async Task ListAsync(ListingRequest request)
    {
        var began = work.Source.Clock.GetTimestamp();
        work.NeedsPool = true;
        try
        {
            if (await TryListAsync(request) is { } listing)
                work.Listings[request] = listing;
        }
        catch (ReplyException refused)
        {
            work.Refuse(refused.Reply);
        }

        work.RunTime += work.Source.Clock.GetElapsedTime(began);
    }

    private static long BytesOf(IEnumerable<SectionId> ids) => ids.Sum(id => (long)id.Length + RequestParser.ArgumentOverhead);

    /// <returns>Null if the work was refused for lack of room.</returns>
    private async Task<Listing?> TryListAsync(ListingRequest request)
    {
        var handle = await database.HandleAsync();
        var bytes = work.Listings.Values.Sum(listing => BytesOf(listing.Ids));
        var cursor = request.Cursor;
        var visited = 0L;
        var pages = 0;
        List<SectionId> ids = [];
        do
        {
            var page = await handle.ScanAsync(cursor);
            var found = await ChooseAsync(request, page);
            ids.AddRange(found);
            cursor = page.Next;
            visited += page.Sections.Count;
            pages++;
            bytes += BytesOf(found);
            if (bytes > handle.MaxBytes)
                throw ReplyException.TooLarge($"a command, script or transaction may list {handle.MaxBytes} bytes of keys, so use SCAN; nothing was applied");
            var hasRoom = await work.ReserveAsync(bytes, timeout);
            if (!hasRoom)
                return null;
        }
        while (cursor != 0 && visited < request.VisitedMax && ids.Count < request.FoundMax && pages < request.PagesMax);

        return new(cursor, ids);
    }

    private async Task<List<SectionId>> ChooseAsync(ListingRequest request, ScanPage page)
    {
        var now = database.ReadWallClock();
        List<SectionId> ids = new(page.Sections.Count);
        List<SectionId> due = [];
        foreach (var (id, facts) in page.Sections)
        {
            if (request.Chooses(id, RedisKeys.TypeOf(facts.Tag.Type)))
                (facts.ExpirationTime > now ? ids : due).Add(id);
        }

        // Only the primary can say that a key has expired, and a read of the key asks it.
        foreach (var overdue in due.Chunk(KeysAtOnce))
        {
            SectionId[] living = [];
            var read = new Work(
                keys =>
                {
                    living = Array.FindAll(overdue, id => keys.Find(id.Bytes.ToArray()).Exists);
                    return Reply.Ok;
                },
                work.Source,
                work.BeganAt,
                finished: null)
            {
                IsQueued = false,
                NeedsPool = true,
            };
            if (await database.RunOnPoolAsync(read) is Reply.Error error)
                throw new ReplyException(error);
            ids.AddRange(living);
        }

        return ids;
    }
}
