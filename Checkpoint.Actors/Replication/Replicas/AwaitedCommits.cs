using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// A replica hears of a commit with the next update, or after <see cref="MachineOptions.MarkDelay"/>. Hearing of it at once takes two more
/// messages, so it asks for that only if a Redis client is likely to be waiting.
/// </summary>
internal static class AwaitedCommits
{
    /// <summary>Whether the update may be for a subscriber or a blocked client.</summary>
    public static bool MayWakeClient(LogEntry entry) =>
        entry.Body is LogBody.Content { Op: ContentOp.Transaction { Count: <= ContentOp.Transaction.CountMax } transaction }
        && (transaction.Messages.Count > 0 || transaction.Changes.Any(MayAddElements));

    /// <summary>Whether it may fill or empty a key for which a client waits. A large transaction is not searched, because that takes long.</summary>
    public static bool ConcernsWaiters(ContentOp op) =>
        op is ContentOp.Transaction transaction
        && (transaction.DeletesAll || transaction.Count > ContentOp.Transaction.CountMax
            || transaction.Changes.Any(change => change is ContentOp.DeleteSection || MayAddElements(change)));

    public static void Ask(MachineContext context, View view, Replica replica, long sequence)
    {
        if (replica.OrdererHost != context.Self)
            context.Send(replica.OrdererHost, new HostMessage.AwaitsCommit(view.Number, replica.Id, sequence));
    }

    private static bool MayAddElements(ContentOp change) => change switch
    {
        ContentOp.CreateSection create => CanBeAwaited(create.Tag),
        ContentOp.Overwrite overwrite => CanBeAwaited(overwrite.Tag),
        _ => change is ContentOp.Patch,
    };

    private static bool CanBeAwaited(SectionTag tag) => RedisKeys.TypeOf(tag.Type) is KeyType.List or KeyType.SortedSet or KeyType.Stream;
}
