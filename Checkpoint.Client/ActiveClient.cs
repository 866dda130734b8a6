using Checkpoint.Client.Connection;
using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>One active program of many: the others stand by, and one of them goes on when it ends.</summary>
public static class ActiveClient
{
    /// <summary>Work that watches the application's stop by itself has this time for its last writes.</summary>
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Waits until this program is the active one of <paramref name="name"/>, then does <paramref name="work"/>. Of all programs of the cluster that ask for a
    /// name, one at a time is. This one is it until the work ends, the program dies or is frozen, the connection for its leaderships breaks, or its host is not sure of the cluster any more
    /// (after its <c>checkpoint.replication.lease</c>, 0.5 s by default). Then the work's token is cancelled, and the work has to stop at once: another program may
    /// be active. When it has stopped, this one waits for its turn again. A dedicated thread renews the lease and cancels the token, so the work may
    /// block the thread pool.
    /// </summary>
    /// <param name="name">1 to 200 bytes of UTF-8.</param>
    /// <param name="work">
    /// Its first argument is the fencing number: higher for each later active program of the name. Give it with whatever is written elsewhere, and let the
    /// place that is written to refuse a lower one than it has seen: only that stops what was on its way when this program lost its turn.
    /// </param>
    /// <param name="cancel">
    /// Ends the waiting, and the work by its token. Without one, a call on the client of <c>AddCheckpointClient</c> is cancelled if it
    /// still runs one second after the application has begun to stop.
    /// </param>
    /// <returns>What the work returned while this program was active.</returns>
    /// <exception cref="ArgumentException">The name is empty or too long, or the client is a mock.</exception>
    /// <exception cref="CheckpointException">The service refuses for good, like ACCESS or NO_SPACE (4,096 names are active).</exception>
    /// <exception cref="OperationCanceledException">It was cancelled.</exception>
    public static Task<T> RunAsActiveAsync<T>(
        this ICheckpointClient client, string name, Func<long, CancellationToken, Task<T>> work, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        var connected = client.UnwrapOrThrow();
        var role = new ActiveRole<T>(connected, ActiveNames.SectionOf(name), work);
        var endsWithApplication = !cancel.CanBeCanceled && connected.Stopping is { CanBeCanceled: true, IsCancellationRequested: false };
        return endsWithApplication ? RunUntilStopAsync(role, connected) : role.RunAsync(cancel);
    }

    /// <inheritdoc cref="RunAsActiveAsync{T}"/>
    public static Task RunAsActiveAsync(
        this ICheckpointClient client, string name, Func<long, CancellationToken, Task> work, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        return client.RunAsActiveAsync<bool>(
            name,
            async (fencing, ended) =>
            {
                await work(fencing, ended).ConfigureAwait(false);
                return true;
            },
            cancel);
    }

    /// <summary>Opens the checkpoint that has a section for each leadership.</summary>
    internal static ValueTask<ICheckpoint> OpenLeadersAsync(this ICheckpointClient client, CancellationToken cancel) =>
        client.OpenOrCreateAsync(ActiveNames.Checkpoint, CheckpointAttributes.Of(ActiveNames.Attributes), cancel: cancel);

    /// <summary>The client outlives the application's workers, so nothing else would end one that waits for this call.</summary>
    private static async Task<T> RunUntilStopAsync<T>(ActiveRole<T> role, CheckpointClient client)
    {
        using var late = new CancellationTokenSource(Timeout.InfiniteTimeSpan, client.Options.Clock);
        using var stopping = client.Stopping.Register(() => late.CancelAfter(StopGrace));
        return await role.RunAsync(late.Token).ConfigureAwait(false);
    }
}
