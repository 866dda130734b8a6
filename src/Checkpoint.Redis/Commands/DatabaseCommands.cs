namespace Checkpoint.Redis;

/// <summary>Commands on all keys of a database. They work in steps, so they are not atomic and hold no write up.</summary>
internal static class DatabaseCommands
{
    private const int KeysAtOnce = 1024;

    public static async Task<Reply> FlushAsync(IEnumerable<Database> databases, byte[][] arguments)
    {
        if (arguments.Length > 2 || (arguments.Length == 2 && arguments[1].Keyword() is not ("sync" or "async")))
            throw ReplyException.Syntax;
        var hasDeleted = false;
        try
        {
            foreach (var database in databases)
                await FlushAsync(await database.HandleAsync());
            return Reply.Ok;
        }
        catch (ReplyException failed) when (hasDeleted && failed is not HostException { IsUnknown: true })
        {
            return new Reply.Error($"ERR outcome unknown: some keys have been deleted ({failed.Message})");
        }

        async Task FlushAsync(DatabaseHandle handle)
        {
            var cursor = 0u;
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
        }
    }
}
