using System.Buffers;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Microsoft.Extensions.Caching.Distributed;

namespace Checkpoint.Caching;

/// <summary>
/// The entries of a cache, one section each. All of it may be done twice, and by several servers at a time: the last value that was set is there, with its own
/// expiration.
/// </summary>
internal sealed class CacheEntries(SharedCheckpoint shared, CacheRoom room, AccessRecorder uses, int maxEntrySize, TimeProvider clock, CacheLog log)
{
    /// <summary>Attempts to move an expiration. One fails when another server has set, moved or touched the entry meanwhile.</summary>
    private const int MovesMax = 8;

    /// <returns>The value, the caller's own; null when there is no entry.</returns>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync(SectionId id, CancellationToken cancel)
    {
        var section = await shared.DoAsync(checkpoint => checkpoint.TryReadAsync(id, cancel: cancel), cancel).ConfigureAwait(false);
        if (section is not { } content || EntryHead.TryRead(content.Span) is not { } head || head.IsOver(clock.GetUtcNow()))
            return null;
        if (head.MaySlide(clock.GetUtcNow()) && !await IsThereAsync(id, cancel).ConfigureAwait(false))
            return null;
        uses.WasRead(id);
        return content[EntryHead.Bytes..];
    }

    /// <summary>A use of the entry without its value.</summary>
    /// <returns>False when there is no entry.</returns>
    public async ValueTask<bool> RefreshAsync(SectionId id, CancellationToken cancel)
    {
        var isThere = await SlideAsync(id, cancel).ConfigureAwait(false);
        if (isThere)
            uses.WasRead(id);
        return isThere;
    }

    /// <exception cref="ArgumentException">It is too large, or its expiration is past.</exception>
    public async ValueTask SetAsync(SectionId id, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options, CancellationToken cancel)
    {
        if (value.Length > maxEntrySize)
            throw new ArgumentException($"the value has {value.Length} bytes; {nameof(CheckpointCacheOptions.MaxEntrySize)} is {maxEntrySize}", nameof(value));

        var now = clock.GetUtcNow();
        var head = EntryHead.Of(options, now);
        var content = new byte[EntryHead.Bytes + value.Length];
        head.Write(content);
        value.CopyTo(content.AsSpan(EntryHead.Bytes));
        var expiration = SectionExpiration.At(head.ExpirationFrom(now));
        await shared.DoAsync(
            checkpoint => room.WriteAsync(checkpoint, content.Length, () => checkpoint.SetAsync(id, content, expiration, cancel: cancel), cancel),
            cancel).ConfigureAwait(false);
        uses.WasSet(id);
    }

    /// <returns>False when there was no entry.</returns>
    public ValueTask<bool> RemoveAsync(SectionId id, CancellationToken cancel) =>
        shared.DoAsync(checkpoint => checkpoint.TryDeleteSectionAsync(id, cancel: cancel), cancel);

    /// <summary>Moves the expiration of an entry that slides, if enough of its window has passed. Its value stays where it is: this costs the same for one of any size.</summary>
    /// <returns>False when there is no entry.</returns>
    private ValueTask<bool> SlideAsync(SectionId id, CancellationToken cancel) => shared.DoAsync(
        async checkpoint =>
        {
            for (var move = 1; move <= MovesMax; move++)
            {
                var section = await checkpoint.TryReadSectionAsync(id, EntryHead.Bytes, cancel).ConfigureAwait(false);
                var now = clock.GetUtcNow();
                if (section is null || EntryHead.TryRead(section.Data.Span) is not { } head || section.Expiration <= now)
                    return move > 1;
                if (!head.IsToMove(section.Expiration, now)
                    || await checkpoint.TrySetExpirationAsync(id, head.ExpirationFrom(now), section.Position, cancel).ConfigureAwait(false))
                    break;
            }

            return true;
        },
        cancel);

    private async ValueTask<bool> IsThereAsync(SectionId id, CancellationToken cancel)
    {
        try
        {
            return await SlideAsync(id, cancel).ConfigureAwait(false);
        }
        catch (CheckpointException e)
        {
            log.NotMoved(e); // The service may be out of memory, or lost since the read: a value is better than none.
            return true;
        }
    }
}
