using Akka;
using Akka.Actor;
using Akka.Event;

namespace Checkpoint.Client;

/// <summary>Runs an actor for each term in which this actor system leads a replicated state.</summary>
internal sealed class LeaderActorRole<T>(
    ActorSystem system, string name, SectionCodec<T> codec, Func<LeaderState<T>, Props> props, CheckpointAttributes? attributes)
    : IDisposable
    where T : class
{
    /// <summary>After a failure. Another instance can take over meanwhile.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly ILoggingAdapter _log = Logging.GetLogger(system, typeof(CheckpointAkkaHosting));
    private readonly TaskCompletionSource _stopping = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _election = new();
    private volatile bool _isLeading;

    public void Start()
    {
        var running = RunAsync(system.GetCheckpointClient(), _election.Token);
        system.RegisterOnTermination(Dispose);

        // The actor answers what it has in its mailbox while remoting and the application's services still work.
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseServiceStop, $"stop-leader-{name}", async () =>
        {
            _stopping.TrySetResult();
            if (!_isLeading)
                await _election.CancelAsync().ConfigureAwait(false);
            await running.ConfigureAwait(false);
            return Done.Instance;
        });
    }

    /// <summary>The token's source stays, because a term that ends later still uses it. It has no timer.</summary>
    public void Dispose() => _election.Cancel();

    private async Task RunAsync(ICheckpointClient client, CancellationToken cancel)
    {
        while (!_stopping.Task.IsCompleted && !cancel.IsCancellationRequested && client.Status != ConnectionStatus.Closed)
        {
            try
            {
                await client.RunReplicatedAsync(name, codec, LeadAsync, attributes, cancel).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (cancel.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure) // The application keeps running, and this instance competes again.
            {
                _log.Error(failure, "The leader of '{0}' has failed, and will be restarted", name);
            }

            await _stopping.Task.WaitAsync(Pause, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task LeadAsync(LeaderState<T> state, CancellationToken ended)
    {
        _isLeading = true;
        try
        {
            if (_stopping.Task.IsCompleted)
                return;
            _log.Info("The leader of '{0}' starts here, with fencing number {1}", name, state.Term.Fencing);
            var actor = system.ActorOf(props(state), Uri.EscapeDataString(name));
            var terminated = actor.WatchAsync(CancellationToken.None);
            await using var lost = ended.Register(() => system.Stop(actor)).ConfigureAwait(false);
            if (await Task.WhenAny(terminated, _stopping.Task).ConfigureAwait(false) != terminated)
                actor.Tell(PoisonPill.Instance);
            await terminated.ConfigureAwait(false);
        }
        finally
        {
            _isLeading = false;
            if (_stopping.Task.IsCompleted)
                _ = _election.CancelAsync(); // A term that is lost during the stop must not lead to another election.
        }
    }
}
