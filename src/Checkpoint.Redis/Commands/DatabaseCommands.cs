namespace Checkpoint.Redis;

/// <summary>FLUSHDB and FLUSHALL. One commit empties a database. A cluster of 0.9 needs several for very many keys.</summary>
internal static class DatabaseCommands
{
    /// <summary>A listing can exceed it by one page, and must still fit into a transaction.</summary>
    private const int KeysAtOnce = 250_000;

    private const int IdBytesAtOnce = 64 << 20;

    /// <summary>About what the deletion of a key takes of the bytes that a session may have in flight.</summary>
    private const int DeletionBytes = 512;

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
                await FlushAsync(database);
            return Reply.Ok;
        }
        catch (ReplyException failed) when (hasDeleted)
        {
            return new Reply.Error($"ERR outcome unknown: some keys have been deleted ({failed.Message})");
        }

        async Task FlushAsync(Database database)
        {
            var step = (HasDeleted: false, IsLast: false);
            do
            {
                source.Check(arrivedAt);

                // The clients of earlier commits may have given up, so nothing else waits for those.
                var work = new Work(Delete, source, source.Clock.GetTimestamp(), finished: null) { AwaitsCommits = true };
                if (await database.RunOnPoolAsync(work) is Reply.Error error)
                    throw new ReplyException(error);
                hasDeleted |= step.HasDeleted;
            }
            while (!step.IsLast);

            Reply Delete(Keyspace keys)
            {
                keys.DeletesAll = keys.IsUpgraded;
                step = keys.DeletesAll ? (true, true) : DeleteFirstKeys(keys);
                return Reply.Ok;
            }
        }
    }

    /// <summary>A commit in a cluster of 0.9 has to name each key that it deletes.</summary>
    private static (bool HasDeleted, bool IsLast) DeleteFirstKeys(Keyspace keys)
    {
        var request = new ListingRequest(0, null, null) { FoundMax = Math.Min(KeysAtOnce, keys.MaxBytes / DeletionBytes) };
        var page = keys.Lister.Scan(request, Math.Min(IdBytesAtOnce, keys.MaxBytes / 4));
        foreach (var (id, _) in page.Sections)
            keys.Replace(id.Bytes.ToArray()).Delete();
        return (page.Sections.Count > 0, page.Next == 0);
    }
}
