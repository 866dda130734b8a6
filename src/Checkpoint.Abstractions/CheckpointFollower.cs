using System.Runtime.CompilerServices;

namespace Checkpoint;

/// <summary>For who wants to have what the checkpoint has, and not each change on its own.</summary>
public static class CheckpointFollower
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Every section as it is now, and again each time that it has changed: a standby that keeps a copy, or a cache. A reader who is slower than the changes gets the newest
    /// content, and not each one in between. What changes while the connection moves to another host is told when it has. Where no host can tell any more what was missed, all
    /// sections are compared, and what differs is told. What this handle itself changes is not told, unless it was among what was missed.
    /// While a collocated checkpoint has no active replica, it waits.
    /// </summary>
    /// <param name="cancel">Ends it with an <see cref="OperationCanceledException"/>; by itself it does not end.</param>
    /// <exception cref="CheckpointException">
    /// BAD_HANDLE when the handle is closed or its checkpoint gone. TRY_AGAIN and TIMEOUT if no host serves at its start, or with a wrapped
    /// handle also later: begin again.
    /// </exception>
    /// <exception cref="InvalidOperationException">This handle has a subscription already, and is not that of AddCheckpoint.</exception>
    public static async IAsyncEnumerable<FollowedSection> FollowAsync(this ICheckpoint checkpoint, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var batches = checkpoint is IFollowable own ? await own.TryFollowAsync(cancel).ConfigureAwait(false) : null;
        if (batches is null)
        {
            await foreach (var section in FollowOneByOneAsync(checkpoint, cancel).ConfigureAwait(false))
                yield return section;
            yield break;
        }

        await foreach (var batch in batches.ConfigureAwait(false))
        {
            foreach (var section in batch)
                yield return section;
        }
    }

    /// <summary>For a handle that the application has wrapped.</summary>
    private static async IAsyncEnumerable<FollowedSection> FollowOneByOneAsync(
        ICheckpoint checkpoint, [EnumeratorCancellation] CancellationToken cancel)
    {
        var changes = await AskAsync(() => checkpoint.ChangesAsync(cancel), cancel).ConfigureAwait(false); // Before the first look, so that nothing is missed after it.
        try
        {
            // A failover can lose an asynchronous write that was read already, and a later write then gets its position or a lower one.
            var arePositionsFinal = checkpoint.Attributes.Flags.HasFlag(CreationFlags.WriteAllReplicas);
            Dictionary<SectionId, SectionVersion> told = [];
            foreach (var id in await SectionsAsync(checkpoint, told.Keys, cancel).ConfigureAwait(false))
                if (await LookAsync(checkpoint, id, told, cancel).ConfigureAwait(false) is { } section)
                    yield return section;
            for (var hasAsked = false; ; hasAsked = true)
            {
                var (position, isMissing) = (changes.Position, false);
                await foreach (var change in changes.WithCancellation(cancel).ConfigureAwait(false))
                {
                    isMissing = change.IsGap && !hasAsked;
                    if (isMissing)
                        break;
                    hasAsked = false;
                    position = changes.Position;
                    if (!change.IsGap && arePositionsFinal && told.GetValueOrDefault(change.Section).Sequence >= change.Position)
                        continue; // It was read since.
                    foreach (var id in change.IsGap ? await SectionsAsync(checkpoint, told.Keys, cancel).ConfigureAwait(false) : [change.Section])
                        if (await LookAsync(checkpoint, id, told, cancel).ConfigureAwait(false) is { } section)
                            yield return section;
                }

                if (!isMissing)
                    yield break;

                // A host can often tell what a gap has left out. If it cannot, there is one again, and then everything is compared.
                await changes.DisposeAsync().ConfigureAwait(false);
                changes = await AskAsync(() => checkpoint.ChangesAsync(position, cancel), cancel).ConfigureAwait(false);
            }
        }
        finally
        {
            await changes.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Those that are there, and those that were told and may not be there any more.</summary>
    private static async Task<IReadOnlyCollection<SectionId>> SectionsAsync(ICheckpoint checkpoint, IEnumerable<SectionId> told, CancellationToken cancel)
    {
        while (true)
        {
            var sections = told.ToHashSet();
            try
            {
                await foreach (var section in checkpoint.SectionsAsync(cancel: cancel).ConfigureAwait(false))
                    sections.Add(section.Id);
                return sections;
            }
            catch (CheckpointException e)
                when (e.Status is AisStatus.TryAgain or AisStatus.Unavailable || e.Cause == RefusalCause.NoActiveReplica)
            {
                await Task.Delay(Pause, TimeProvider.System, cancel).ConfigureAwait(false); // The connection moved on the way.
            }
        }
    }

    /// <param name="told">The version of each section that was told; an entry is as new as what this answers.</param>
    /// <returns>Null when it is as it was told.</returns>
    private static async ValueTask<FollowedSection?> LookAsync(
        ICheckpoint checkpoint, SectionId id, Dictionary<SectionId, SectionVersion> told, CancellationToken cancel)
    {
        if (told.TryGetValue(id, out var known)
            && await AskAsync(() => checkpoint.TryReadSectionAsync(id, size: 0, cancel), cancel).ConfigureAwait(false) is { } head
            && SectionVersion.Of(head) == known)
            return null;
        if (await AskAsync(() => checkpoint.TryReadSectionAsync(id, cancel: cancel), cancel).ConfigureAwait(false) is not { } content)
            return told.Remove(id) ? new(id, null) : null;
        told[id] = SectionVersion.Of(content);
        return new(id, content);
    }

    /// <summary>The host that was asked may have been left out by the others: it serves nobody, and the client is about to find another one.</summary>
    private static async ValueTask<T> AskAsync<T>(Func<ValueTask<T>> ask, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                return await ask().ConfigureAwait(false);
            }
            catch (CheckpointException e) when (e.Status == AisStatus.Unavailable || e.Cause == RefusalCause.NoActiveReplica)
            {
                await Task.Delay(Pause, TimeProvider.System, cancel).ConfigureAwait(false);
            }
        }
    }

    private readonly record struct SectionVersion(long Sequence, DateTimeOffset LastUpdate)
    {
        public static SectionVersion Of(SectionContent content) => new(content.Position.Sequence, content.LastUpdate);
    }
}
