using System.Globalization;

namespace Checkpoint.Redis;

/// <summary>Commands on all keys of a database. They work in steps, so they are not atomic and hold no write up.</summary>
internal static class DatabaseCommands
{
    /// <summary>Steps of the host's scan for one SCAN, whatever its COUNT.</summary>
    private const int PagesMax = 16;

    private const int KeysAtOnce = 1024;

    /// <param name="read">Runs a read of keys as the client's own.</param>
    public static async Task<Reply> ScanAsync(
        Database database, byte[][] arguments, long now, Func<Func<Keyspace, Reply>, Task<Reply>> read)
    {
        if (!ulong.TryParse(arguments[1], NumberStyles.None, CultureInfo.InvariantCulture, out var given))
            throw new ReplyException("ERR invalid cursor");
        var (pattern, count, type) = OptionsOf(arguments);
        var handle = await database.HandleAsync();
        var cursor = uint.CreateSaturating(given);
        var pages = 0;
        List<Reply> keys = [];
        List<SectionId> overdue = [];
        do
        {
            (cursor, var sections) = await handle.ScanAsync(cursor);
            count -= sections.Count;
            pages++;
            var chosen =
                from section in sections
                where !section.Id.IsDefault
                where type is null || type == Key.NameOf((KeyType)section.Facts.Tag.Type)
                where pattern is null || Glob.Matches(pattern, section.Id.Bytes.Span)
                select section;
            foreach (var section in chosen)
            {
                if (section.Facts.ExpirationTime > now)
                    keys.Add(new Reply.Bulk(section.Id.Bytes));
                else
                    overdue.Add(section.Id);
            }
        }
        while (cursor != 0 && count > 0 && pages < PagesMax);

        // Only the primary can say that a key has expired, and a read of the key asks it.
        foreach (var some in overdue.Chunk(KeysAtOnce))
        {
            var living = await read(keyspace => Existing(keyspace, some));
            keys.AddRange(living is Reply.List list ? list.Items : throw new ReplyException(((Reply.Error)living).Text));
        }

        return new Reply.List([$"{cursor}", new Reply.List(keys)]);
    }

    public static async Task<Reply> FlushAsync(Database database, byte[][] arguments)
    {
        if (arguments.Length > 2 || (arguments.Length == 2 && arguments[1].Keyword() is not ("sync" or "async")))
            throw ReplyException.Syntax;
        var handle = await database.HandleAsync();
        var cursor = 0u;
        var hasDeleted = false;
        try
        {
            do
            {
                (cursor, var sections) = await handle.ScanAsync(cursor);
                foreach (var some in sections.Where(section => !section.Id.IsDefault).Chunk(KeysAtOnce))
                {
                    await handle.CommitAsync(new([], [.. some.Select(section => new ContentOp.DeleteSection(section.Id))]));
                    hasDeleted = true;
                }
            }
            while (cursor != 0);
            return Reply.Ok;
        }
        catch (HostException failed) when (hasDeleted && !failed.IsUnknown)
        {
            return new Reply.Error($"ERR outcome unknown: some keys have been deleted ({failed.Message})");
        }
    }

    private static Reply.List Existing(Keyspace keys, SectionId[] ids) =>
        new([.. ids.Where(id => keys.Find(id.Bytes.ToArray()).Exists).Select(id => new Reply.Bulk(id.Bytes))]);

    private static (byte[]? Pattern, long Count, string? Type) OptionsOf(byte[][] arguments)
    {
        (byte[]? Pattern, long Count, string? Type) options = (null, 10, null);
        foreach (var pair in arguments.Skip(2).Chunk(2))
            options = (pair.Length == 2 ? pair[0].Keyword() : "") switch
            {
                "match" => options with { Pattern = Glob.Checked(pair[1]) },
                "count" when pair[1].Integer() is > 0 and var count => options with { Count = count },
                "type" => options with { Type = pair[1].Keyword() },
                _ => throw ReplyException.Syntax,
            };
        return options;
    }
}
