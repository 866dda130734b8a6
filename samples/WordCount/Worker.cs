using Checkpoint;
using Checkpoint.Client;

namespace WordCount;

/// <summary>
/// Counts the words of a file, together with another worker that waits to go on where this one dies.
/// <code>
///   Standby --active (RunAsActiveAsync)--> fence raised, others fenced, counts loaded --> Leading --file's end--> finished
///      ^                                                                                    |
///      `----------------------not active any more, or fenced by a later one-----------------'
/// </code>
/// </summary>
public sealed class Worker(WorkerOptions options, TimeProvider clock, TextWriter output)
{
    /// <summary>What one worker of the cluster at a time is the active one of.</summary>
    private const string Role = "wordcount";

    /// <summary>Who is not active any more is told within half a second.</summary>
    private static readonly TimeSpan LostPatience = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan HoldInterval = TimeSpan.FromMilliseconds(10);

    private readonly Retry _retry = new(clock, options.Patience);

    /// <summary>Ends when the file is counted.</summary>
    public async Task RunAsync(CancellationToken cancel)
    {
        await using var client = await CheckpointClient.ConnectAsync(
            new CheckpointClientOptions
            {
                ContactPoints = options.Contacts,
                ClientName = $"wordcount/{options.Name}/{Environment.ProcessId}",
                CallTimeout = options.CallTimeout,
                JoinTimeout = options.CallTimeout,
                SilenceMax = options.CallTimeout,
                ConnectTimeout = options.Patience,
                Clock = clock,
            },
            cancel);
        Say($"uses {client.HostName}");
        client.ConnectionChanged += (_, changed) =>
        {
            if (changed.Status != ConnectionStatus.Closed)
                Say(changed.Status == ConnectionStatus.Connected ? $"uses {changed.HostName}" : $"lost its host: {changed.Reason}");
        };

        Say("waits");
        var end = await client.RunAsActiveAsync(Role, (fencing, lost) => LeadAsync(client, fencing, lost), cancel);
        Say($"finished pieces {end.Pieces} offset {end.Offset}");
    }

    /// <param name="lost">Another worker may lead: what this one has on its way is refused by that one's fence.</param>
    /// <returns>The file's end.</returns>
    private async Task<Cursor> LeadAsync(CheckpointClient client, long fencing, CancellationToken lost)
    {
        await using var store = await CountStore.OpenAsync(client, fencing, _retry, lost);
        try
        {
            if (await CountAsync(store, lost) is { } end)
                return end;
        }
        catch (CheckpointException fenced) when (fenced.Status == AisStatus.NotExist)
        {
            // The other one's first act.
        }

        Say("is fenced: another worker leads");
        await Task.Delay(LostPatience, clock, lost);
        await store.LowerAllFencesAsync(lost); // Nobody leads: the fence came with counts of another cluster, or of the worker in C.
        return await LeadAsync(client, fencing, lost);
    }

    /// <returns>Null when another worker leads.</returns>
    private async Task<Cursor?> CountAsync(CountStore store, CancellationToken lost)
    {
        await using var file = File.OpenRead(options.File);
        using var counter = new WordCounter();
        await store.RaiseFenceAsync(lost);
        while (await store.FenceOthersAsync(lost))
        {
            var cursor = await store.LoadAsync(lost);
            Say($"leads pieces {cursor.Pieces} offset {cursor.Offset} words {store.Words}");
            try
            {
                if (await CountFromAsync(cursor, file, counter, store, lost) is { } end)
                {
                    await store.LowerFenceAsync(lost);
                    return end;
                }
            }
            catch (CheckpointException fault) when (Retry.IsPassing(fault.Status))
            {
                Say($"does not know whether its last piece was counted ({fault.Message})");
            }

            // The last piece is counted or not. Behind a new fence it cannot be counted any more once the cursor has been read.
            await store.RaiseFenceAsync(lost);
        }

        return null;
    }

    /// <returns>The file's end; null when it has waited to be killed, and was not.</returns>
    private async Task<Cursor?> CountFromAsync(Cursor cursor, FileStream file, WordCounter counter, CountStore store, CancellationToken cancel)
    {
        var reader = new PieceReader(file, cursor.Offset, options.Piece);
        while (reader.TryRead(counter, out var piece))
        {
            cursor = new Cursor(piece.End, cursor.Pieces + 1);
            var write = store.Prepare(counter.Take(), cursor);
            if (options.Hold.Point is var point && cursor.Pieces > point)
            {
                await HoldAsync(point, cursor.Pieces == point + 1 ? write : null, cancel);
                return null;
            }

            await SendAsync(write, cancel);
            Say($"acked {cursor.Pieces} {cursor.Offset}");
        }

        return cursor;
    }

    /// <summary>TRY_AGAIN was certainly not done, so it is sent again; whatever else is the caller's.</summary>
    private async Task SendAsync(PieceWrite write, CancellationToken cancel)
    {
        var began = clock.GetTimestamp();
        while (true)
        {
            try
            {
                await write.SendAsync(cancel);
                return;
            }
            catch (CheckpointException fault) when (fault.Status == AisStatus.TryAgain && clock.GetElapsedTime(began) < options.Patience)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(20), clock, cancel);
            }
        }
    }

    /// <param name="write">Null when a leader before has sent the piece after the point.</param>
    private async Task HoldAsync(long point, PieceWrite? write, CancellationToken cancel)
    {
        _ = write?.SendAsync(cancel).AsTask(); // On its way, whatever becomes of it.
        Say($"holds {point}");
        while (options.Hold.Point == point)
            await Task.Delay(HoldInterval, clock, cancel);
    }

    private void Say(string what)
    {
        lock (output)
        {
            output.WriteLine(what);
            output.Flush();
        }
    }
}
