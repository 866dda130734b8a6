using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>Copies of a checkpoint in the memory of its programs.</summary>
public static class ReplicatedState
{
    /// <summary>
    /// Keeps a copy of the checkpoint <paramref name="name"/>, and runs <paramref name="work"/> while this program is the leader of that
    /// name. The work begins when the copy has every acknowledged write, and when no former leader can write any more. If its term ends,
    /// its token is cancelled, and this program stands by again.
    /// </summary>
    /// <param name="name">Of the checkpoint and of the leadership; 1 to 200 bytes of UTF-8.</param>
    /// <param name="codec">For example <c>AppJson.Default.Order</c>.</param>
    /// <param name="attributes">Each instance raises the checkpoint to them. With null, an existing one keeps its limits.</param>
    /// <returns>It ends when the work has returned within its term and its writes are saved, or with the work's exception.</returns>
    /// <exception cref="CheckpointException">INVALID_PARAM for an asynchronous checkpoint.</exception>
    /// <exception cref="OperationCanceledException">It was cancelled.</exception>
    public static Task RunReplicatedAsync<T>(
        this ICheckpointClient client,
        string name,
        SectionCodec<T> codec,
        Func<LeaderState<T>, CancellationToken, Task> work,
        CheckpointAttributes? attributes = null,
        CancellationToken cancel = default)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(codec);
        ArgumentNullException.ThrowIfNull(work);
        _ = ActiveNames.SectionOf(name);
        return new ReplicatedRole(client.UnwrapOrThrow(), name, attributes, (term, writer, ended) => work(new(term, writer, codec), ended))
            .RunAsync(cancel);
    }

    /// <summary>Loads a copy of a checkpoint, which follows each change until it is disposed of. It creates no checkpoint.</summary>
    /// <param name="codec">For example <c>AppJson.Default.Order</c>.</param>
    public static async ValueTask<CheckpointCopy<T>> OpenCopyAsync<T>(
        this ICheckpointClient client, CheckpointName name, SectionCodec<T> codec, CancellationToken cancel = default)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(codec);
        var sections = new SectionCopy(client.UnwrapOrThrow(), name);
        try
        {
            await sections.CatchUpAsync(cancel).ConfigureAwait(false);
            return new(sections, codec);
        }
        catch
        {
            await sections.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>As <see cref="LeaderTerm.BindAsync"/>, for the term in which <c>RunAsActiveAsync</c> runs its work.</summary>
    /// <param name="name">Of the leadership.</param>
    /// <param name="fencing">The number that the work has got.</param>
    /// <inheritdoc cref="LeaderTerm.BindAsync" path="/returns|/exception"/>
    public static ValueTask<ICheckpoint> BindAsync(
        this ICheckpointClient client, ICheckpoint checkpoint, string name, long fencing, CancellationToken cancel = default) =>
        new LeaderTerm(client.UnwrapOrThrow(), name, fencing).BindAsync(checkpoint, cancel);
}
