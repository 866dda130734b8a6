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

    private readonly SetBatcher _sets = new();

    /// <returns>The value, the caller's own; null when there is no entry.</returns>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync(SectionId id, CancellationToken cancel)
    {
        var found = await shared.DoAsync(checkpoint => FindAsync(checkpoint, id, ReadElement.Whole, cancel), cancel).ConfigureAwait(false);
        if (found is not { } entry)
            return null;
        var isThere = !entry.IsToMove || await IsThereAsync(id, cancel).ConfigureAwait(false);
        if (!isThere)
            return null;
        uses.WasRead(id, entry.Life);
        return entry.Value;
    }

    /// <summary>A use of the entry without its value.</summary>
    public async Task RefreshAsync(SectionId id, CancellationToken cancel)
    {
        var found = await shared.DoAsync(checkpoint => FindAsync(checkpoint, id, EntryHead.Bytes, cancel), cancel).ConfigureAwait(false);
        if (found is not { } entry)
            return;
        var isThere = !entry.IsToMove || await SlideAsync(id, cancel).ConfigureAwait(false);
        if (isThere)
            uses.WasRead(id, entry.Life);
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
            checkpoint => room.WriteAsync(checkpoint, content.Length, () => _sets.SetAsync(checkpoint, id, content, expiration, cancel), cancel),
            cancel).ConfigureAwait(false);
        uses.WasSet(id);
    }

    /// <returns>False when there was no entry.</returns>
    public ValueTask<bool> RemoveAsync(SectionId id, CancellationToken cancel)
    {
        uses.Forget(id);
        _sets.SendEarlierSet(id);
        return shared.DoAsync(checkpoint => checkpoint.TryDeleteSectionAsync(id, cancel: cancel), cancel);
    }

    /// <summary>Reads the first bytes of an entry together with its expiration, which takes one request at most.</summary>
    private async ValueTask<Entry?> FindAsync(ICheckpoint checkpoint, SectionId id, long size, CancellationToken cancel)
    {
        if ((checkpoint as SessionCheckpoint)?.TryReadCached(id, size) is { } cached)
            return EntryOf(cached.Data, cached.Expiration);
        var section = await checkpoint.TryReadSectionAsync(id, size, cancel).ConfigureAwait(false);
        return section is null ? null : EntryOf(section.Data, section.Expiration);
    }

    /// <returns>Null if the section is no entry, or has expired.</returns>
    private Entry? EntryOf(ReadOnlyMemory<byte> section, DateTimeOffset? expiration)
    {
        var now = clock.GetUtcNow();
        if (EntryHead.TryRead(section.Span) is not { } head || head.IsOver(now) || expiration <= now)
            return null;
        var end = head.ExpirationFrom(now) ?? DateTimeOffset.MaxValue;
        return new(section[EntryHead.Bytes..], head.IsToMove(expiration, now), end - now);
    }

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

    /// <param name="IsToMove">This use has to move its expiration.</param>
    /// <param name="Life">How long it lives at most, unless it is used again.</param>
    private readonly record struct Entry(ReadOnlyMemory<byte> Value, bool IsToMove, TimeSpan Life);
}
