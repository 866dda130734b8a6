using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Checkpoint.Client.Connection;
using Checkpoint.Client.Following;

namespace Checkpoint.Client;

/// <summary>
/// Follows whichever checkpoint has a name, through a handle of its own. When that one is unlinked, it goes on with its successor.
/// <code>
///   opening --found--> following --unlinked, or gone--> opening --absent--> the copy is empty --a second later--> opening
/// </code>
/// </summary>
internal sealed class NamedFollower(CheckpointClient client, CheckpointName name)
{
    /// <summary>An idle checkpoint sends nothing, so only a question shows that it is still linked, and that its host serves.</summary>
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(1);

    private readonly FollowerState _state = new();
    private readonly Channel<bool> _wakeUp = Channel.CreateBounded<bool>(1);
    private FollowedCheckpoint? _present;

    /// <summary>What the next open finds.</summary>
    private TaskCompletionSource<FollowedCheckpoint?> _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>When the next open or probe is due. It is set ahead, because a process that was paused has not yet asked.</summary>
    private long _unsureFrom = client.Calls.Clock.GetTimestamp();

    /// <summary>See <see cref="FollowerState.Applied"/>.</summary>
    public long Applied
    {
        get
        {
            lock (_state)
                return _state.Applied;
        }
    }

    public TimeSpan Lag
    {
        get
        {
            lock (_state)
            {
                var now = Clock.GetTimestamp();
                return Clock.GetElapsedTime(Math.Min(_state.BehindSince ?? now, _unsureFrom), now);
            }
        }
    }

    private TimeProvider Clock => client.Calls.Clock;

    /// <summary>The sections that differ from what the reader has. It ends when it is cancelled, or when the client is closed.</summary>
    public async IAsyncEnumerable<List<FollowedSection>> RunAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        using var gauge = ClientGauges.FollowerLag.Add(name.ToString(), () => Lag.TotalSeconds);
        while (true)
        {
            var (attempt, held) = BeginOpen();
            if (await OpenAsync(cancel).ConfigureAwait(false) is not { } handle)
            {
                lock (_state)
                    held.ForEach(id => _state.OnRead(id, null));
                yield return held.ConvertAll(id => new FollowedSection(id, null));
                OnCurrent();
                attempt.SetResult(null);
                await PauseAsync(cancel).ConfigureAwait(false);
                continue;
            }

            await using var closing = handle.ConfigureAwait(false);
            using var followed = new FollowedCheckpoint(handle, _state, cancel);
            OnFound(followed);
            attempt.SetResult(followed);
            var probing = ProbeAsync(followed);
            var batches = followed.RunAsync().GetAsyncEnumerator(CancellationToken.None);
            try
            {
                while (await MoveNextAsync(batches, followed, cancel).ConfigureAwait(false))
                    yield return batches.Current;
            }
            finally
            {
                followed.End();
                await batches.DisposeAsync().ConfigureAwait(false);
                await probing.ConfigureAwait(false);
            }
        }
    }

    /// <summary>Ends when the reader has taken every update that was acknowledged before this call.</summary>
    /// <returns>The checkpoint that has the name; null if none has.</returns>
    public async Task<FollowedCheckpoint?> CatchUpAsync(CancellationToken cancel)
    {
        while (true)
        {
            Task<FollowedCheckpoint?> opened;
            lock (_state)
                opened = _present is { Ended.IsCancellationRequested: false } ? Task.FromResult<FollowedCheckpoint?>(_present) : _next.Task;
            _wakeUp.Writer.TryWrite(true);
            var followed = await opened.WaitAsync(cancel).ConfigureAwait(false);
            if (followed is null || await followed.TryCatchUpAsync(cancel).ConfigureAwait(false))
                return followed;
        }
    }

    private (TaskCompletionSource<FollowedCheckpoint?> Attempt, List<SectionId> Held) BeginOpen()
    {
        lock (_state)
        {
            var attempt = _next;
            _next = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _unsureFrom = Math.Min(_unsureFrom, Clock.GetTimestamp());
            return (attempt, _state.OnReplaced());
        }
    }

    /// <summary>Callers that came during the open wait for the next one, in case this one finds nothing. They can go on too.</summary>
    private void OnFound(FollowedCheckpoint followed)
    {
        lock (_state)
        {
            _present = followed;
            _next.SetResult(followed);
            _next = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    private async Task<SessionCheckpoint?> OpenAsync(CancellationToken cancel)
    {
        using var polling = CallSpan.Suppress();
        while (true)
        {
            try
            {
                return await client.OpenByNameAsync(name, attributes: null, mayCreate: false, cancel).ConfigureAwait(false);
            }
            catch (CheckpointException outage) when (outage.Status.IsOutageOrShortage())
            {
                await PauseAsync(cancel).ConfigureAwait(false);
            }
        }
    }

    private async Task PauseAsync(CancellationToken cancel)
    {
        using var interval = new CancellationTokenSource(ProbeInterval, Clock);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(interval.Token, cancel);
        Task woken = _wakeUp.Reader.ReadAsync(over.Token).AsTask();
        await woken.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancel.ThrowIfCancellationRequested();
    }

    /// <returns>False if the name has to be opened again.</returns>
    private async Task<bool> MoveNextAsync(
        IAsyncEnumerator<List<FollowedSection>> batches, FollowedCheckpoint followed, CancellationToken cancel)
    {
        try
        {
            return await batches.MoveNextAsync().ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return false;
        }
        catch (CheckpointException gone) when (FollowedCheckpoint.IsEnd(gone))
        {
            // A quarantined replica would end the next attempt too, so that does not come at once.
            followed.End();
            await PauseAsync(cancel).ConfigureAwait(false);
            return false;
        }
    }

    private async Task ProbeAsync(FollowedCheckpoint followed)
    {
        while (await followed.TryCatchUpAsync(CancellationToken.None).ConfigureAwait(false))
        {
            OnCurrent();
            await Task.Delay(ProbeInterval, Clock, followed.Ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void OnCurrent()
    {
        lock (_state)
            _unsureFrom = Clock.GetTimestamp() + (long)(ProbeInterval.TotalSeconds * Clock.TimestampFrequency);
    }
}
