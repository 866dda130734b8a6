using System.Data.Common;
using Akka.Event;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Host.Configuration;

namespace Checkpoint.Host.Journal;

/// <summary>
/// Takes the last row of names that are gone out of the journal. An entity that ends without a checkpoint marks all its rows deleted,
/// and Akka.Persistence.Sql keeps the newest of them for its sequence number: a marked row that is the newest of its id belongs to an
/// absent name. Every host does it, at times of its own: a row that another host took is simply not there.
/// <para>
/// The row fences a writer that is late: whoever used the name since has written newer rows. Each command asks the agent
/// for its lease first, so only a host that stood still between that answer and its write, all the while, could come later than the row's age
/// (an hour at least); it was left out long before. The hosts forget a name's term in half of it, since without the row terms begin at 1
/// again. An entity in memory goes on with the number after its last one, whether that row is there or not.
/// </para>
/// </summary>
public sealed class JournalPurge(JournalOptions journal, TimeProvider clock, Random random, ILoggingAdapter log)
{
    /// <summary>A statement's rows: on SQLite all writers of all hosts wait while it deletes, some milliseconds.</summary>
    public const int RowsMax = 200;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    // Only read here, so that looking through a large journal holds nobody up. `created` is in ticks of UTC by the writer's clock.
    private const string Find =
        """
        SELECT r.persistence_id FROM journal r
        WHERE r.persistence_id > @after AND r.deleted = @marked AND r.identifier = @serializer AND r.created < @before
          AND NOT EXISTS (SELECT 1 FROM journal n WHERE n.persistence_id = r.persistence_id AND n.sequence_number > r.sequence_number)
        ORDER BY r.persistence_id
        LIMIT @rows
        """;

    /// <summary>Purges every ten minutes, half of it more or less, until told to stop. A journal that is away costs a turn and a line in the log.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            while (true)
            {
                await Task.Delay(Interval * (0.5 + random.NextDouble()), clock, stop);
                await TurnAsync(stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The host ends.
        }
    }

    /// <returns>Rows that this call took away.</returns>
    /// <exception cref="DbException">The journal is away, or too busy.</exception>
    public async Task<int> PurgeAsync(CancellationToken stop)
    {
        var before = (clock.GetUtcNow() - journal.AbsentRowsKept).UtcTicks;
        await using var connection = await JournalConnection.OpenAsync(journal, stop);

        var (purged, after) = (0, "");
        while (await FindAsync(connection, after, before, stop) is { Count: > 0 } ids)
        {
            purged += await DeleteAsync(connection, ids, before, stop);
            after = ids[^1];
        }

        return purged;
    }

    private async Task TurnAsync(CancellationToken stop)
    {
        try
        {
            if (await PurgeAsync(stop) is > 0 and var purged)
                log.Info("purged the rows of {0} names that are absent for {1}", purged, journal.AbsentRowsKept);
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            log.Warning("journal rows of deleted checkpoints could not be purged; will retry: {0}", e.Message.ReplaceLineEndings(" "));
        }
    }

    private static async Task<List<string>> FindAsync(DbConnection connection, string after, long before, CancellationToken stop)
    {
        await using var command = connection.Command(
            Find, [("@after", after), ("@marked", true), ("@serializer", CheckpointJournalSerializer.Id), ("@before", before), ("@rows", RowsMax)]);
        List<string> ids = [];
        await using var reader = await command.ExecuteReaderAsync(stop);
        while (await reader.ReadAsync(stop))
            ids.Add(reader.GetString(0));
        return ids;
    }

    /// <summary>A name may have been used since it was found: its new rows are young, and stay. A marked row holds nothing that anybody replays.</summary>
    private static async Task<int> DeleteAsync(DbConnection connection, List<string> ids, long before, CancellationToken stop)
    {
        (string Name, object Value)[] named = [.. ids.Select((id, index) => ($"@id{index}", (object)id))];
        await using var command = connection.Command(
            $"DELETE FROM journal WHERE persistence_id IN ({string.Join(',', named.Select(id => id.Name))}) AND deleted = @marked AND created < @before",
            [.. named, ("@marked", true), ("@before", before)]);
        return await command.ExecuteNonQueryAsync(stop);
    }
}
