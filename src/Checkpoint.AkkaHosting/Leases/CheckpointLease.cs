using Akka.Actor;
using Akka.Coordination;

namespace Checkpoint.Client;

/// <summary>
/// Akka's lease, which Akka creates by reflection. It makes the calls to the hosts, and <see cref="LeaseState"/> decides what their
/// answers mean.
/// </summary>
internal sealed class CheckpointLease : Lease
{
    public const string ConfigPath = "akka.coordination.lease.checkpoint";

    /// <summary>A shard asks again after this time, and after twice the time before, for a lease that another node still has.</summary>
    private static readonly TimeSpan FirstHandoffPause = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private readonly LeaseState _state = new();

    /// <summary>Only one operation at a time changes the reservation.</summary>
    private readonly OperationQueue _operations = new();
    private readonly LeaseKeeper _keeper;
    private readonly LeaseKey _key;
    private readonly bool _isOfShard;
    private Action<Exception>? _onLost;

    public CheckpointLease(LeaseSettings settings, ExtendedActorSystem system)
        : this(settings, LeaseKeepers.Of(system, settings.TimeoutSettings), IsOfShard(settings, system))
    {
    }

    internal CheckpointLease(LeaseSettings settings, LeaseKeeper keeper, bool isOfShard)
        : base(settings)
    {
        _keeper = keeper;
        _key = new LeaseKey(settings.LeaseName, settings.OwnerName);
        _isOfShard = isOfShard;
    }

    internal Reservation? Held => _state.Reservation;

    private TimeSpan OperationTimeout => Settings.TimeoutSettings.OperationTimeout;

    public override bool CheckLease() => _state.IsHeld;

    public override Task<bool> Acquire() => Acquire(null);

    public override Task<bool> Acquire(Action<Exception>? leaseLostCallback)
    {
        LoseIfExpired();
        int generation;
        lock (_gate)
        {
            _onLost = leaseLostCallback ?? _onLost;
            generation = _state.Generation;
        }

        return ExplainAsync("acquired", _isOfShard ? AcquireAfterHandoffAsync(generation) : AcquireAsync(generation));
    }

    /// <summary>Callers block on this, so it needs no thread of the pool.</summary>
    public override Task<bool> Release()
    {
        Reservation? released;
        lock (_gate)
        {
            released = Held;
            Free();
        }

        var deleted = UnreserveAsync(released?.Session, released);
        if (!_isOfShard)
            return ExplainAsync("released", deleted.WaitAsync(OperationTimeout, _keeper.Clock));

        // Each stopping shard blocks a thread of the pool on the result. With a slow host they would keep all other actors waiting.
        var confirmed = ExplainAsync("released", deleted.WaitAsync(OperationTimeout, _keeper.PoolClock));
        _ = _keeper.LogFailureAsync("The handoff of a shard's lease", confirmed);
        return Task.FromResult(true);
    }

    internal void LoseIfExpired()
    {
        if (Held is { Session.IsValid: false } expired)
            Lose(expired, $"it was not renewed in time ({_keeper.Trouble})");
    }

    internal void Lose(Reservation lost, string why)
    {
        Action<Exception>? onLost;
        lock (_gate)
        {
            if (Held != lost)
                return;
            onLost = _onLost;
            Free();
        }

        try
        {
            onLost?.Invoke(new LeaseException($"Lease '{Settings.LeaseName}' was lost: {why}."));
        }
        catch (Exception failure)
        {
            _keeper.Warn($"The callback for the loss of lease '{Settings.LeaseName}' has failed: {failure}");
        }
    }

    /// <summary>Reserves a held lease again. It need not wait for the grace period, because nobody else can hold it.</summary>
    internal async Task MoveAsync(LeaseSession next)
    {
        Reservation? old;
        int generation;
        lock (_gate)
            (old, generation) = (Held, _state.Generation);

        while (old is not null && old == Held && old.Session != next && next.IsCurrent)
        {
            var outcome = await AttemptAsync(Reserve, _keeper.Clock, CancellationToken.None).ConfigureAwait(false);
            if (outcome == AttemptOutcome.Refused)
                Lose(old, "the hosts lost its reservation, and another owner has reserved it since");
        }

        // Like a renewal, this keeps a lease, so it must not wait for the thread pool.
        Task<AttemptOutcome> Reserve() => _keeper.OnOwnThreadAsync(() => ReserveAsync(next, generation, CancellationToken.None));
    }

    /// <summary>Akka names a shard's lease <c>SYSTEM-shard-TYPE-ID</c>.</summary>
    private static bool IsOfShard(LeaseSettings settings, ActorSystem system) =>
        settings.LeaseName.StartsWith($"{system.Name}-shard-", StringComparison.Ordinal);

    /// <summary>
    /// Akka starts a shard on its next node before the former node has released its lease. After a refusal, the shard would wait for its
    /// whole <c>lease-retry-interval</c>.
    /// </summary>
    private async Task<bool> AcquireAfterHandoffAsync(int generation)
    {
        var pause = FirstHandoffPause;
        while (!await AcquireAsync(generation).ConfigureAwait(false))
        {
            // The pauses add up to less than twice the last one.
            if (2 * pause > OperationTimeout || generation != _state.Generation)
                return false;
            await Task.Delay(pause, _keeper.PoolClock).ConfigureAwait(false);
            pause *= 2;
        }

        return true;
    }

    private async Task<bool> AcquireAsync(int generation)
    {
        using var deadline = new CancellationTokenSource(OperationTimeout, _keeper.PoolClock);
        while (!CheckLease())
        {
            var session = await _keeper.ReadySessionAsync(deadline).ConfigureAwait(false);
            var outcome = await AttemptAsync(() => ReserveAsync(session, generation, deadline.Token), _keeper.PoolClock, deadline.Token)
                .ConfigureAwait(false);
            if (outcome != AttemptOutcome.Undecided)
                return outcome == AttemptOutcome.Held;
        }

        return true;
    }

    /// <param name="clock">Times the pause after a failure.</param>
    private async Task<AttemptOutcome> AttemptAsync(Func<Task<AttemptOutcome>> reserve, TimeProvider clock, CancellationToken cancel)
    {
        try
        {
            return await _operations.RunAsync(reserve, cancel).ConfigureAwait(false);
        }
        catch (CheckpointException failure) when (failure.Status.IsOutageOrLostHandle())
        {
            await _keeper.PauseAfterAsync(failure, clock, cancel).ConfigureAwait(false);
            return AttemptOutcome.Undecided;
        }
    }

    private async Task<AttemptOutcome> ReserveAsync(LeaseSession session, int generation, CancellationToken cancel)
    {
        if (!session.IsCurrent)
            return AttemptOutcome.Undecided;
        if (Held?.Session == session)
            return AttemptOutcome.Held;
        var transaction = await session.Reservations.PrepareAsync(_key, cancel).ConfigureAwait(false);
        if (transaction is null)
            return AttemptOutcome.Refused;
        try
        {
            var reservation = await session.Reservations.CommitAsync(_key, transaction, cancel).ConfigureAwait(false);
            return reservation is null ? AttemptOutcome.Undecided : Take(reservation, generation);
        }
        finally
        {
            // A commit without an answer may have been applied.
            if (Held?.Session != session)
                _ = UnreserveAsync(session, known: null);
        }
    }

    private AttemptOutcome Take(Reservation reservation, int generation)
    {
        lock (_gate)
        {
            var outcome = _state.Take(reservation, generation);
            if (outcome != AttemptOutcome.Held)
                return outcome;
            _keeper.Add(this);
        }

        // The session may have expired just before the keeper knew of this lease.
        LoseIfExpired();
        return CheckLease() ? AttemptOutcome.Held : AttemptOutcome.Refused;
    }

    /// <summary>The caller holds the lock.</summary>
    private void Free()
    {
        _state.Free();
        _onLost = null;
        _keeper.Remove(this);
    }

    /// <summary>This outlasts its caller's timeout, because an unused reservation would last as long as its session.</summary>
    private Task<bool> UnreserveAsync(LeaseSession? session, Reservation? known)
    {
        return _keeper.Track(_operations.RunAsync(DeleteAsync, CancellationToken.None));

        async Task<bool> DeleteAsync()
        {
            // A later attempt may have taken the reservation that an earlier one has left.
            if (session is not null && session != Held?.Session)
                await _keeper.DeleteAsync(session, _key, known).ConfigureAwait(false);
            return true;
        }
    }

    private async Task<bool> ExplainAsync(string verb, Task<bool> operation)
    {
        try
        {
            return await operation.ConfigureAwait(false);
        }
        catch (Exception late) when (late is TimeoutException or OperationCanceledException)
        {
            var message = $"Lease '{Settings.LeaseName}' was not {verb} within {OperationTimeout} ({_keeper.Trouble}).";
            throw new LeaseTimeoutException(message, late);
        }
        catch (CheckpointException refused)
        {
            throw new LeaseException($"Lease '{Settings.LeaseName}' was not {verb}: {refused.Message}", refused);
        }
    }
}
