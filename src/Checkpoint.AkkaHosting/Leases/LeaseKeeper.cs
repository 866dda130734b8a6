using System.Collections.Concurrent;
using Akka.Coordination;
using Checkpoint.Client.Connection;

namespace Checkpoint.Client;

/// <summary>
/// Renews the session of an actor system, replaces it when it has ended, and tells leases of their expiry. Renewals, expiries and
/// deletions run on threads of their own, so an application that blocks the thread pool keeps its leases, and can release them.
/// </summary>
internal sealed class LeaseKeeper
{
    private const string NoAnswer = "no Checkpoint host has answered, or this process was paused";

    /// <summary>Each reservation that is gone costs another call for its batch.</summary>
    private const int CheckBatch = 1024;

    /// <summary>How often the hosts are asked whether somebody has deleted a reservation.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<CheckpointLease, bool> _held = [];
    private readonly ConcurrentDictionary<Task, bool> _releases = [];
    private readonly LeaseSetup _setup;
    private readonly ITimer _timer;
    private TaskCompletionSource _nextRound = new();
    private volatile LeaseSession? _session;
    private volatile string? _failure;
    private volatile string? _stopReason;
    private Task _watching = Task.CompletedTask;
    private long _checkedAt;
    private bool _isFailing;

    public LeaseKeeper(LeaseSetup setup)
    {
        _setup = setup;
        _timer = setup.Clock.CreateTimer(_ => RunRound(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }

    public TimeProvider Clock => _setup.Clock;

    public TimeProvider PoolClock => _setup.PoolClock;

    /// <summary>The likely cause of a timeout.</summary>
    public string Trouble => _stopReason ?? _failure ?? NoAnswer;

    /// <summary>Completes when the releases that have begun are done.</summary>
    public Task Released => Task.WhenAll(_releases.Keys);

    public void Warn(string text) => _setup.Warn(text);

    public void Add(CheckpointLease lease) => _held[lease] = true;

    public void Remove(CheckpointLease lease) => _held.TryRemove(lease, out _);

    public async Task<bool> Track(Task<bool> release)
    {
        _releases[release] = true;
        try
        {
            return await release.ConfigureAwait(false);
        }
        finally
        {
            _releases.TryRemove(release, out _);
        }
    }

    /// <summary>Deletes a reservation, and repeats that for as long as its session is current.</summary>
    /// <param name="known">Null if it is not certain that the reservation exists.</param>
    public async Task DeleteAsync(LeaseSession session, LeaseKey key, Reservation? known)
    {
        while (session.IsCurrent)
        {
            try
            {
                await OnOwnThreadAsync(DeleteOnceAsync).ConfigureAwait(false);
                return;
            }
            catch (CheckpointException failure)
            {
                await PauseAfterAsync(failure, Clock, CancellationToken.None).ConfigureAwait(false);
            }
        }

        async Task<bool> DeleteOnceAsync()
        {
            await session.Reservations.DeleteAsync(key, known).ConfigureAwait(false);
            return true;
        }
    }

    public async Task LogFailureAsync(string what, Task work)
    {
        try
        {
            await work.ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            if (_stopReason is null)
                Warn($"{what} has failed ({TextOf(failure)}).");
        }
    }

    /// <summary>Makes calls to the hosts without the thread pool.</summary>
    public async Task<T> OnOwnThreadAsync<T>(Func<Task<T>> calls)
    {
        T result = default!;
        await _setup.RunBlocking(() => result = Block(calls)).ConfigureAwait(false);
        return result;
    }

    public Task PauseAfterAsync(CheckpointException failure, TimeProvider clock, CancellationToken cancel)
    {
        _failure = TextOf(failure);
        return Task.Delay(RetryPause, clock, cancel);
    }

    /// <param name="deadline">A grace period extends it, because the split brain resolver downs its side if an attempt fails.</param>
    public async Task<LeaseSession> ReadySessionAsync(CancellationTokenSource deadline)
    {
        while (true)
        {
            var nextRound = Volatile.Read(ref _nextRound).Task;
            if (_stopReason is { } reason)
                throw new CheckpointException(AisStatus.BadOperation, reason);
            if (_session is { IsCurrent: true } session)
            {
                var grace = session.Grace.Left;
                if (grace <= TimeSpan.Zero)
                    return session;
                deadline.CancelAfter(grace + _setup.Times.OperationTimeout);
            }

            await nextRound.WaitAsync(deadline.Token).ConfigureAwait(false);
        }
    }

    /// <summary>The reservations stay until their timeout, because the other side of a partition may still ask.</summary>
    public void Stop(string reason, bool reportsLoss)
    {
        _stopReason = reason;
        _timer.Dispose();
        EndSession();
        foreach (var lease in _held.Keys)
            lease.Held?.Session.Expire();
        if (reportsLoss)
            LoseExpired();
        else
            _held.Clear();
        WakeWaiters();
    }

    private static string TextOf(Exception failure) => failure switch
    {
        CheckpointException refused => $"{refused.Status}: {refused.Reason}",
        OperationCanceledException => NoAnswer,
        LeaseException explained => explained.Message,
        _ => failure.ToString(),
    };

    private void EndSession()
    {
        _session?.Expire();
        _ = _session?.RetireAsync();
    }

    private void RunRound()
    {
        using var polling = CallSpan.Suppress();
        var pause = RetryPause;
        try
        {
            var session = RenewOrBegin();
            _failure = null;
            _isFailing = false;
            if (_watching.IsCompleted)
                _watching = LogFailureAsync("Watching the leases of other nodes", WatchAsync(session));
            var grace = session.Grace.Left;
            pause = grace > TimeSpan.Zero && grace < _setup.Times.HeartbeatInterval ? grace : _setup.Times.HeartbeatInterval;
        }
        catch (Exception failure)
        {
            _failure = TextOf(failure);
            if (!_isFailing && _stopReason is null)
                Warn($"The heartbeat for {_held.Count} leases has failed, and is being retried ({_failure}).");
            _isFailing = true;
        }

        // A stop during this round has missed the session that the round began.
        if (_stopReason is not null)
            EndSession();
        else
            _timer.Change(pause, Timeout.InfiniteTimeSpan);
        WakeWaiters();
    }

    private LeaseSession RenewOrBegin()
    {
        if (_session is { } old)
        {
            var isRenewed = old.IsCurrent && TryRenew(old);
            if (isRenewed)
                return old;
            _ = old.RetireAsync();
        }

        var next = Block(() => LeaseSession.BeginAsync(_setup));
        _checkedAt = _setup.Clock.GetTimestamp();
        _session = next;
        _ = ExpireAsync(next);
        if (next.Grace.Left > TimeSpan.Zero)
        {
            Warn($"No new lease is granted for up to {_setup.Grace.TotalSeconds:0.#} s: the checkpoint 'akka-leases' is new or was "
                + "restored, so it may lack leases that are still held. This is normal at the first start.");
        }

        foreach (var lease in _held.Keys)
            _ = LogFailureAsync($"Reserving lease '{lease.Settings.LeaseName}' again", lease.MoveAsync(next));
        return next;
    }

    private bool TryRenew(LeaseSession session)
    {
        // A call that gets no answer must leave time for another attempt.
        using var limit = new CancellationTokenSource(session.HeartbeatTimeout / 3, _setup.Clock);
        var sentAt = _setup.Clock.GetTimestamp();
        var isKnown = Block(() => session.TryHeartbeatAsync(limit.Token));
        if (!isKnown)
            return false;

        if (_setup.Clock.GetElapsedTime(_checkedAt) >= CheckInterval)
        {
            foreach (var batch in _held.Keys.Chunk(CheckBatch))
                LoseDeleted(session, batch, limit.Token);
            _checkedAt = sentAt;
        }

        session.Confirm(sentAt);
        return session.IsValid;
    }

    private static void LoseDeleted(LeaseSession session, CheckpointLease[] leases, CancellationToken cancel)
    {
        while (true)
        {
            var batch = leases.Select(lease => (Lease: lease, lease.Held)).Where(one => one.Held?.Session == session).ToList();
            if (batch.Count == 0)
                return;
            var gone = Block(() => session.Reservations.FindDeletedAsync(batch.Select(one => one.Held!), cancel));
            if (gone is not { } index)
                return;
            batch[index].Lease.Lose(batch[index].Held!, "its reservation was deleted");
        }
    }

    private static T Block<T>(Func<Task<T>> calls) => BlockingCalls.Run(() => new ValueTask<T>(calls()));

    private static async Task WatchAsync(LeaseSession session)
    {
        var hasRemoved = await session.Sessions.RemoveExpiredAsync().ConfigureAwait(false);
        if (hasRemoved)
            await session.Reservations.DeleteAbandonedAsync().ConfigureAwait(false);
        await session.Grace.ShareAsync().ConfigureAwait(false);
    }

    private async Task ExpireAsync(LeaseSession session)
    {
        // A delay is rounded down to milliseconds.
        while (session.Left is { Ticks: > 0 } left)
            await Task.Delay(left + TimeSpan.FromMilliseconds(1), _setup.Clock).ConfigureAwait(false);
        LoseExpired();
    }

    private void LoseExpired()
    {
        foreach (var lease in _held.Keys)
            lease.LoseIfExpired();
    }

    private void WakeWaiters() => Interlocked.Exchange(ref _nextRound, new TaskCompletionSource()).SetResult();
}
