namespace Checkpoint.Redis;

/// <summary>Commands on all keys of a database. They work in steps, so they are not atomic and hold no write up.</summary>
internal static class DatabaseCommands
{
    private const int KeysAtOnce = 1024;

    /// <summary>Its steps go through the queue, so it keeps its order with the writes of clients that have given up, and ends if its own does.</summary>
    /// <param name="arrivedAt">A timestamp of the host's clock.</param>
    public static async Task<Reply> FlushAsync(IEnumerable<Database> databases, byte[][] arguments, CommandSource source, long arrivedAt)
    {
        if (arguments.Length > 2 || (arguments.Length == 2 && arguments[1].Keyword() is not ("sync" or "async")))
            throw ReplyException.Syntax;
        var hasDeleted = false;
        try
        {
            foreach (var database in databases)
                await FlushAsync(database);
            return Reply.Ok;
        }
        catch (ReplyException failed) when (hasDeleted)
        {
            return new Reply.Error($"ERR outcome unknown: some keys have been deleted ({failed.Message})");
        }

        async Task FlushAsync(Database database)
        {
            // The clients of earlier commits may have given up, so nothing else waits for those.
            await ApplyAsync(database, new(_ => Reply.Ok, source, source.Clock.GetTimestamp(), finished: null) { AwaitsCommits = true });
            var handle = await database.HandleAsync();
            var cursor = 0u;
            do
            {
                (cursor, var sections) = await handle.ScanAsync(cursor);
                foreach (var some in sections.Select(section => section.Id).Where(id => !id.IsDefault).Chunk(KeysAtOnce))
                {
                    source.Check(arrivedAt);
                    await ApplyAsync(database, new(keys => Delete(keys, some), source, source.Clock.GetTimestamp(), finished: null) { NeedsPool = true });
                    hasDeleted = true;
                }
            }
            while (cursor != 0);
        }
    }

    private static async Task ApplyAsync(Database database, Work step)
    {
        if (await database.RunOnPoolAsync(step) is Reply.Error error)
            throw new ReplyException(error);
    }

    private static Reply Delete(Keyspace keys, SectionId[] ids)
    {
        foreach (var id in ids)
            keys.Replace(id.Bytes.ToArray()).Delete();
        return Reply.Ok;
    }
}
