using Checkpoint.Client;
using Checkpoint.Client.Connection;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Caching;

/// <summary>
/// A checkpoint that all callers of this process share. It is opened, and created where it is new, by the first call, and again
/// when it was unlinked or went with its last host.
/// Each open raises its limits and its retention to <paramref name="attributes"/>. It is closed with the client.
/// </summary>
internal sealed class SharedCheckpoint(ICheckpointClient client, CheckpointName name, CheckpointAttributes attributes, TimeProvider clock, CacheLog log)
{
    /// <summary>Another host serves the client and orders the checkpoint within a second or two of a death.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly NamedHandle _handle = new(
        client, () => BlockingCalls.RunOn(WorkerThreads.Shared, () => client.OpenFollowingAsync(name, attributes, log.NotAsConfigured)));

    public bool IsClosed => client.Status == ConnectionStatus.Closed;

    /// <summary>Does the work, and again as long as a death may be the reason that it failed.</summary>
    /// <param name="work">What can be done twice.</param>
    /// <exception cref="CheckpointException">The service refuses, or has not served for <see cref="Patience"/>.</exception>
    public async ValueTask<T> DoAsync<T>(Func<ICheckpoint, ValueTask<T>> work, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        for (var began = clock.GetTimestamp(); ; await PauseAsync(cancel).ConfigureAwait(false))
        {
            var opened = Open();
            try
            {
                return await work(await BlockingCalls.Wait(opened).WaitAsync(cancel).ConfigureAwait(false)).ConfigureAwait(false);
            }
            catch (CheckpointException e) when (MayPass(e))
            {
                if (e.Status == AisStatus.BadHandle)
                    _handle.Drop(opened, e);
                if (clock.GetElapsedTime(began) >= Patience)
                    throw;
            }
        }
    }

    /// <summary>An asynchronous caller goes on on the thread pool in any case.</summary>
    public Task PauseAsync(CancellationToken cancel) =>
        BlockingCalls.Wait(Task.Delay(Pause, BlockingCalls.AreOn ? ClientClock.For(clock) : clock, cancel));

    /// <summary>The handle is gone with the checkpoint, unless the client itself has ended.</summary>
    private bool MayPass(CheckpointException e) => e.Status.IsOutage() || _handle.IsLost(e);

    public Task<ICheckpoint> Open() => _handle.Open();

    public bool WasUnlinked(IncarnationId incarnation) => _handle.WasUnlinked(incarnation);
}
