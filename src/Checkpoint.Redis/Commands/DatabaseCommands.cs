using System.Globalization;

namespace Checkpoint.Redis;

/// <summary>Commands on all keys of a database. They work in steps, so they are not atomic and hold no write up.</summary>
internal static class DatabaseCommands
{
    /// <summary>Steps of the host's scan for one SCAN, whatever its COUNT.</summary>
    private const int PagesMax = 16;

    private const int DeletedAtOnce = 1024;

    public static async Task<Reply> ScanAsync(Database database, byte[][] arguments, long now)
    {
        if (!ulong.TryParse(arguments[1], NumberStyles.None, CultureInfo.InvariantCulture, out var given))
            throw new ReplyException("ERR invalid cursor");
        var (pattern, count, type) = OptionsOf(arguments);
        var (handle, cursor, pages) = (await database.HandleAsync(), uint.CreateSaturating(given), 0);
        List<Reply> keys = [];
        do
        {
            (cursor, var sections) = await handle.ScanAsync(cursor);
            count -= sections.Count;
            keys.AddRange(
                from section in sections
                where !section.Id.IsDefault && section.Facts.ExpirationTime > now
                where type is null || type == Key.NameOf((KeyType)section.Facts.Tag.Type)
                where pattern is null || Glob.Matches(pattern, section.Id.Bytes.Span)
                select new Reply.Bulk(section.Id.Bytes));
        }
        while (cursor != 0 && count > 0 && ++pages < PagesMax);
        return new Reply.List([$"{cursor}", new Reply.List(keys)]);
    }

    public static async Task<Reply> FlushAsync(Database database, byte[][] arguments)
    {
        if (arguments.Length > 2 || (arguments.Length == 2 && arguments[1].Keyword() is not ("sync" or "async")))
            throw ReplyException.Syntax;
        var (handle, cursor) = (await database.HandleAsync(), 0u);
        try
        {
            do
            {
                (cursor, var sections) = await handle.ScanAsync(cursor);
                foreach (var some in sections.Where(section => !section.Id.IsDefault).Chunk(DeletedAtOnce))
                    await handle.CommitAsync(new([], [.. some.Select(section => new ContentOp.DeleteSection(section.Id))]));
            }
            while (cursor != 0);
            return Reply.Ok;
        }
        catch (HostException failed) when (!failed.IsUnknown)
        {
            return new Reply.Error($"ERR outcome unknown: some keys may have been deleted ({failed.Message})");
        }
    }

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
