using Checkpoint.Client.Connection;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Caching;

/// <summary>
/// Makes room in a cache that is full: a cache evicts, it does not fail. The least recently used entries go first (<see cref="AccessRecorder"/>). It works on
/// threads of its own, since synchronous callers wait for it.
/// </summary>
internal sealed class CacheRoom(long maxBytes, AccessRecorder uses, CacheLog log)
{
    /// <summary>Dropped at a time, so that a full cache is not walked through for each entry.</summary>
    private const int Share = 16;

    private const int DeletionsAtATime = 128;

    /// <summary>Of one write. Each further round needs others who took the room that was made for it; so many in a row are no accident.</summary>
    private const int RoundsMax = 8;

    /// <summary>One caller at a time, so the others find that there is room.</summary>
    private readonly WorkerThreads _turn = new("cache eviction", 1);
    private long _left; // To write until the next look. Nobody knows what is there when a server begins.

    /// <summary>Makes room before the write when this server has written a share of what may be there, and when the service says that the cache is full.</summary>
    public async ValueTask<bool> WriteAsync(ICheckpoint checkpoint, long bytes, Func<ValueTask> write, CancellationToken cancel)
    {
        if (Interlocked.Add(ref _left, -bytes) <= 0)
            Interlocked.Exchange(ref _left, maxBytes / Share);
        else if (await TryAsync(write).ConfigureAwait(false))
            return true;

        var written = BlockingCalls.RunOn(_turn, async () =>
        {
            for (var round = 1; ; round++)
            {
                await MakeAsync(checkpoint, cancel).ConfigureAwait(false);
                if (await TryAsync(write, isLast: round == RoundsMax).ConfigureAwait(false))
                    return true;
            }
        });
        return await BlockingCalls.Wait(written).WaitAsync(cancel).ConfigureAwait(false);
    }

    /// <returns>False: the cache is full.</returns>
    private static async ValueTask<bool> TryAsync(Func<ValueTask> write, bool isLast = false)
    {
        try
        {
            await write().ConfigureAwait(false);
            return true;
        }
        catch (CheckpointException e) when (e.Status == AisStatus.NoSpace && !isLast)
        {
            return false;
        }
    }

    /// <summary>Drops entries, if there are too many or they are too large.</summary>
    private async ValueTask MakeAsync(ICheckpoint checkpoint, CancellationToken cancel)
    {
        var status = await checkpoint.GetStatusAsync(cancel).ConfigureAwait(false);
        var entriesMax = status.Attributes.MaxSections; // Another server may have raised it since the open.
        var entries = status.SectionCount >= entriesMax ? status.SectionCount - (entriesMax - Math.Max(1, entriesMax / Share)) : 0;
        var bytes = status.UsedBytes >= maxBytes ? status.UsedBytes - (maxBytes - (maxBytes / Share)) : 0;
        if (entries <= 0 && bytes <= 0)
            return;
        uses.Flush();
        log.Dropped(checkpoint.Name, status.SectionCount, status.UsedBytes, await DropAsync(checkpoint, entries, bytes, cancel).ConfigureAwait(false));
    }

    /// <returns>How many there were to drop.</returns>
    private static async ValueTask<int> DropAsync(ICheckpoint checkpoint, long entries, long bytes, CancellationToken cancel)
    {
        List<SectionInfo> all = [];
        await foreach (var section in checkpoint.SectionsAsync(cancel: cancel).ConfigureAwait(false))
            all.Add(section);
        List<SectionId> dropped = [];
        foreach (var section in all.OrderBy(section => section.LastUpdate))
        {
            if (entries <= 0 && bytes <= 0)
                break;
            dropped.Add(section.Id);
            entries--;
            bytes -= section.Size;
        }

        foreach (var batch in dropped.Chunk(DeletionsAtATime))
            await DeleteAsync(checkpoint, batch, cancel).ConfigureAwait(false);
        return dropped.Count;
    }

    private static async ValueTask DeleteAsync(ICheckpoint checkpoint, SectionId[] batch, CancellationToken cancel)
    {
        var transaction = new CheckpointTransaction();
        foreach (var id in batch)
            transaction.Delete(id);
        await checkpoint.CommitAsync(transaction, cancel).ConfigureAwait(false);
    }
}
