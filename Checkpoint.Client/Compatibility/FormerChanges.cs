using System.Runtime.CompilerServices;
using Checkpoint.Client.Connection;

namespace Checkpoint.Client.Compatibility;

/// <summary>
/// The former result of <c>ChangesAsync</c>: one enumeration subscribes, reads and unsubscribes, and one token cancels all of it.
/// </summary>
internal static class FormerChanges
{
    public static async IAsyncEnumerable<CheckpointChange> ReadAsync(
        Func<CancellationToken, Task<ICheckpointChanges>> subscribe, [EnumeratorCancellation] CancellationToken cancel)
    {
        var changes = await subscribe(cancel).ConfigureAwait(false);
        await using var subscription = ((IAsyncDisposable)changes).ConfigureAwait(false);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, (changes as ChangeStream)?.SubscribedWith ?? default);
        await foreach (var change in changes.WithCancellation(either.Token).ConfigureAwait(false))
        {
            // Old programs do not know ephemeral sections, and must still learn that the section is gone.
            yield return change.Kind == SectionChangeKind.OwnerEnded ? change with { Kind = SectionChangeKind.Deleted } : change;
        }
    }
}
