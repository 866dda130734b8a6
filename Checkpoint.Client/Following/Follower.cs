using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Checkpoint.Client.Connection;
using Checkpoint.Protocol;

namespace Checkpoint.Client.Following;

/// <summary>
/// Runs a <see cref="FollowerState"/> on one handle. It takes the changes as they come, also while a round reads or its reader is busy,
/// because a host tells a gap once too many are unconfirmed.
/// </summary>
/// <param name="state">It is also the lock of everything here.</param>
internal sealed class Follower(CallDoor calls, ulong handle, IncarnationId incarnation, ChangeGate gate, FollowerState state)
{
    private const int CreditBatch = 128;

    private readonly CommittedReads _reads = new(calls, handle, incarnation);
    private readonly Channel<bool> _work = Channel.CreateBounded<bool>(1);
    private readonly List<(long Position, TaskCompletionSource Reached)> _waiters = [];
    private readonly TaskCompletionSource _subscribed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The sections that differ from what the reader has. It ends only by an exception.</summary>
    /// <exception cref="CheckpointException">BAD_HANDLE if the handle is closed, or its checkpoint gone.</exception>
    public async IAsyncEnumerable<List<FollowedSection>> RunAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var taking = TakeChangesAsync(stop);
        var rounds = RunRoundsAsync(stop.Token).GetAsyncEnumerator(CancellationToken.None);
        try
        {
            while (await MoveNextAsync().ConfigureAwait(false))
                yield return rounds.Current;
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await rounds.DisposeAsync().ConfigureAwait(false);
            await taking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // Its failure was thrown above, or nobody reads any more.
        }

        async ValueTask<bool> MoveNextAsync()
        {
            try
            {
                return await rounds.MoveNextAsync().ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                await taking.ConfigureAwait(false);
                throw;
            }
        }
    }

    /// <summary>Asks how far the follower must get to have every update that was acknowledged before this call.</summary>
    /// <param name="isSynchronous">Otherwise a write is acknowledged before it is committed, so this first waits for the commit.</param>
    public async Task<SessionProtocol.CatchUpTo> AskTargetAsync(bool isSynchronous, CancellationToken cancel)
    {
        await _subscribed.Task.WaitAsync(cancel).ConfigureAwait(false);
        if (!isSynchronous)
        {
            var synchronized = await _reads.AskAsync(new SessionProtocol.Synchronize(handle), _ => false, cancel).ConfigureAwait(false);
            if (synchronized.Status != AisStatus.NotExist) // Without an active replica, no write is under way.
                CallDoor.OkOrThrow(synchronized);
        }

        var answer = await _reads.AskAsync(new SessionProtocol.CatchUp(handle), _ => false, cancel).ConfigureAwait(false);
        return CallDoor.Expect<SessionProtocol.CatchUpTo>(answer);
    }

    /// <summary>Ends when the reader has taken every update up to that position.</summary>
    public Task ReachAsync(long position)
    {
        lock (state)
        {
            if (state.Applied >= position)
                return Task.CompletedTask;
            _waiters.Add((position, new(TaskCreationOptions.RunContinuationsAsynchronously)));
            return _waiters[^1].Reached.Task;
        }
    }

    private async IAsyncEnumerable<List<FollowedSection>> RunRoundsAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        while (await _work.Reader.ReadAsync(cancel).ConfigureAwait(false))
        {
            if (BeginRound() is not ({ } round, var applied))
                continue;
            if (round.Lists)
            {
                await foreach (var page in _reads.ListAsync(applied, cancel).ConfigureAwait(false))
                    yield return TakeListed(page);
                lock (state)
                    state.EndListing();
            }

            await foreach (var batch in _reads.ReadAsync(round.Wanted, cancel).ConfigureAwait(false))
            {
                lock (state)
                    batch.RemoveAll(section => !state.OnRead(section.Id, section.Content?.Position.Sequence));
                yield return batch;
            }

            EndRound();
        }
    }

    private (FollowerRound? Round, long Applied) BeginRound()
    {
        lock (state)
            return (state.BeginRound(), state.Applied);
    }

    private List<FollowedSection> TakeListed(LoadedPage page)
    {
        List<FollowedSection> taken = [];
        lock (state)
        {
            foreach (var (id, facts, lastUpdate, data) in page.Sections())
            {
                if (state.OnListed(id, new(facts.Sequence, facts.Size), data is not null))
                    taken.Add(new(id, _reads.ContentOf(facts, lastUpdate, data!.Value)));
            }
        }

        return taken;
    }

    private void EndRound()
    {
        lock (state)
        {
            state.EndRound();
            _waiters.RemoveAll(waiter => waiter.Position <= state.Applied && waiter.Reached.TrySetResult());
        }
    }

    /// <summary>After a gap it subscribes again, because the host can often tell what was missed, which saves a listing.</summary>
    /// <param name="stop">It is cancelled at the end, so that the rounds end too.</param>
    private async Task TakeChangesAsync(CancellationTokenSource stop)
    {
        try
        {
            for (long? after = null; ;)
            {
                await SubscribeUntilGapAsync(after, stop.Token).ConfigureAwait(false);
                lock (state)
                    after = state.Told;
            }
        }
        finally
        {
            _ = stop.CancelAsync();
        }
    }

    private async Task SubscribeUntilGapAsync(long? after, CancellationToken cancel)
    {
        var changes = new ChangeStream(calls, handle, incarnation, gate);
        var tracked = await changes.BeginAtAsync(track => _reads.AskAsync(track, _ => false, cancel), after).ConfigureAwait(false);
        await using var ending = ((IAsyncDisposable)changes).ConfigureAwait(false);
        TakeMissed(after is null ? null : tracked.Missed, tracked.Position);
        _subscribed.TrySetResult();
        await TakeUntilGapAsync(changes, cancel).ConfigureAwait(false);
    }

    private async Task TakeUntilGapAsync(ChangeStream changes, CancellationToken cancel)
    {
        while (await changes.Updates.WaitToReadAsync(cancel).ConfigureAwait(false))
        {
            var taken = 0;
            for (; taken < CreditBatch && changes.Updates.TryRead(out var message); taken++)
            {
                if (message is SessionProtocol.Changed changed)
                    Take(changed);
                else if (message is CaughtUp caughtUp)
                    TakeMissed(caughtUp.Missed, caughtUp.Position);
                else
                    return; // The next subscription begins at the last position that was taken, and wakes the rounds.
            }

            changes.GiveCredit(taken);
            _work.Writer.TryWrite(true);
        }

        throw new CheckpointException(AisStatus.BadHandle, "the changes have ended");
    }

    private void Take(SessionProtocol.Changed changed)
    {
        var now = calls.Clock.GetTimestamp();
        lock (state)
        {
            foreach (var change in changed.Changes)
                state.OnChanged(change.Id, changed.Position, change.Offset + change.Size, now);
            state.OnTold(changed.Position, now);
        }
    }

    /// <param name="missed">Null if nobody can tell.</param>
    private void TakeMissed(IReadOnlyList<MissedChange>? missed, long position)
    {
        var now = calls.Clock.GetTimestamp();
        lock (state)
        {
            if (missed is null)
                state.OnGap(now);
            foreach (var (sequence, change) in missed ?? [])
                state.OnChanged(change.Id, sequence, change.Offset + change.Size, now);
            state.OnTold(position, now);
        }

        _work.Writer.TryWrite(true);
    }
}
