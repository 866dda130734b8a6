namespace Checkpoint.Redis;

/// <summary>FLUSHDB and FLUSHALL. One commit empties a database.</summary>
internal static class DatabaseCommands
{
    /// <summary>It keeps its order with the writes of clients that have given up, and ends if its own client does.</summary>
    /// <param name="arrivedAt">A timestamp of the host's clock.</param>
    public static async Task<Reply> FlushAsync(IEnumerable<Database> databases, byte[][] arguments, CommandSource source, long arrivedAt)
    {
        if (arguments.Length > 2 || (arguments.Length == 2 && arguments[1].Keyword() is not ("sync" or "async")))
            throw ReplyException.Syntax;
        var hasDeleted = false;
        try
        {
            foreach (var database in databases)
            {
                source.Check(arrivedAt);

                // The clients of earlier commits may have given up, so nothing else waits for those.
                var work = new Work(DeleteAll, source, source.Clock.GetTimestamp(), finished: null) { AwaitsCommits = true };
                if (await database.RunOnPoolAsync(work) is Reply.Error error)
                    throw new ReplyException(error);
                hasDeleted = true;
            }

            return Reply.Ok;
        }
        catch (ReplyException failed) when (hasDeleted)
        {
            return new Reply.Error($"ERR outcome unknown: some keys have been deleted ({failed.Message})");
        }
    }

    private static Reply DeleteAll(Keyspace keys)
    {
        keys.DeletesAll = true;
        return Reply.Ok;
    }
}
