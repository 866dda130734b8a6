using Akka.Actor;
using Akka.Coordination;

namespace Checkpoint.Client;

/// <summary>
/// Akka's lease, which Akka creates by reflection. It is held while it has a <see cref="Reservation"/> in a valid
/// <see cref="LeaseSession"/>.
/// </summary>
internal sealed class CheckpointLease : Lease
{
    public const string ConfigPath = "akka.coordination.lease.checkpoint";

    private readonly Lock _gate = new();
    private readonly LeaseKeeper _keeper;
    private readonly LeaseKey _key;
    private Task _lastOperation = Task.CompletedTask;
    private volatile Reservation? _held;
    private Action<Exception>? _onLost;

    /// <summary>An attempt that began before a release or a loss must not succeed after it.</summary>
    private int _generation;

    public CheckpointLease(LeaseSettings settings, ExtendedActorSystem system)
        : this(settings, LeaseKeepers.Of(system, settings.TimeoutSettings))
    {
    }

    internal CheckpointLease(LeaseSettings settings, LeaseKeeper keeper)
        : base(settings)
    {
        _keeper = keeper;
        _key = new LeaseKey(settings.LeaseName, settings.OwnerName);
    }

    internal Reservation? Held => _held;

    private TimeSpan OperationTimeout => Settings.TimeoutSettings.OperationTimeout;

    public override bool CheckLease() => _held is { Session.IsValid: true };

    public override Task<bool> Acquire() => Acquire(null);

    public override Task<bool> Acquire(Action<Exception>? leaseLostCallback)
    {
        LoseIfExpired();
        int generation;
        lock (_gate)
        {
            _onLost = leaseLostCallback ?? _onLost;
            generation = _generation;
        }

        return ExplainAsync("acquired", AcquireAsync(generation));
    }

    public override Task<bool> Release()
    {
        Reservation? released;
        lock (_gate)
        {
            released = _held;
            Drop();
        }

        var deleted = UnreserveAsync(released?.Session, released);
        return ExplainAsync("released", deleted.WaitAsync(OperationTimeout, _keeper.PoolClock));
    }

    internal void LoseIfExpired()
    {
        if (_held is { Session.IsValid: false } expired)
            Lose(expired, $"it was not renewed in time ({_keeper.Trouble})");
    }

    internal void Lose(Reservation lost, string why)
    {
        Action<Exception>? onLost;
        lock (_gate)
        {
            if (_held != lost)
                return;
            onLost = _onLost;
            Drop();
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
            (old, generation) = (_held, _generation);

        while (old is not null && old == _held && old.Session != next && next.IsCurrent)
        {
            var isKept = await TryHoldAsync(next, generation, CancellationToken.None).ConfigureAwait(false);
            if (isKept == false)
                Lose(old, "the hosts lost its reservation, and another owner has reserved it since");
        }
    }

    private async Task<bool> AcquireAsync(int generation)
    {
        using var deadline = new CancellationTokenSource(OperationTimeout, _keeper.PoolClock);
        while (!CheckLease())
        {
            var session = await _keeper.ReadySessionAsync(deadline).ConfigureAwait(false);
            var outcome = await TryHoldAsync(session, generation, deadline.Token).ConfigureAwait(false);
            if (outcome is { } isAcquired)
                return isAcquired;
        }

        return true;
    }

    /// <returns>Null if the caller should try again.</returns>
    private async Task<bool?> TryHoldAsync(LeaseSession session, int generation, CancellationToken cancel)
    {
        try
        {
            return await InOrderAsync(() => ReserveAsync(session, generation, cancel), cancel).ConfigureAwait(false);
        }
        catch (CheckpointException failure) when (IsTransient(failure))
        {
            await _keeper.PauseAfterAsync(failure, cancel).ConfigureAwait(false);
            return null;
        }
    }

    private async Task<bool?> ReserveAsync(LeaseSession session, int generation, CancellationToken cancel)
    {
        if (!session.IsCurrent)
            return null;
        if (_held?.Session == session)
            return true;
        var transaction = await session.Reservations.PrepareAsync(_key, cancel).ConfigureAwait(false);
        if (transaction is null)
            return false;
        try
        {
            var reservation = await session.Reservations.CommitAsync(_key, transaction, cancel).ConfigureAwait(false);
            return reservation is null ? null : Hold(reservation, generation);
        }
        finally
        {
            // A commit without an answer may have been applied.
            if (_held?.Session != session)
                _ = UnreserveAsync(session, known: null);
        }
    }

    private bool? Hold(Reservation reservation, int generation)
    {
        lock (_gate)
        {
            if (generation != _generation || _held is { Session.IsValid: false })
                return false;
            if (!reservation.Session.IsCurrent)
                return null;
            _held = reservation;
            _keeper.Add(this);
        }

        // The session may have expired just before the keeper knew of this lease.
        LoseIfExpired();
        return CheckLease();
    }

    /// <summary>The caller holds the lock.</summary>
    private void Drop()
    {
        _held = null;
        _onLost = null;
        _generation++;
        _keeper.Remove(this);
    }

    /// <summary>This outlasts its caller's timeout, because an unused reservation would last as long as its session.</summary>
    private Task<bool> UnreserveAsync(LeaseSession? session, Reservation? known)
    {
        return _keeper.Track(InOrderAsync(DeleteAsync, CancellationToken.None));

        async Task<bool> DeleteAsync()
        {
            while (session is { IsCurrent: true } && session != _held?.Session)
            {
                try
                {
                    await session.Reservations.DeleteAsync(_key, known).ConfigureAwait(false);
                    break;
                }
                catch (CheckpointException failure)
                {
                    await _keeper.PauseAfterAsync(failure, CancellationToken.None).ConfigureAwait(false);
                }
            }

            return true;
        }
    }

    /// <summary>Only one operation at a time changes the reservation.</summary>
    private async Task<T> InOrderAsync<T>(Func<Task<T>> operation, CancellationToken cancel)
    {
        var done = new TaskCompletionSource();
        Task earlier;
        lock (_gate)
        {
            earlier = _lastOperation;
            _lastOperation = Task.WhenAll(earlier, done.Task);
        }

        try
        {
            await earlier.WaitAsync(cancel).ConfigureAwait(false);
            return await operation().ConfigureAwait(false);
        }
        finally
        {
            done.SetResult();
        }
    }

    private static bool IsTransient(CheckpointException failure) =>
        failure.Status is AisStatus.TryAgain or AisStatus.Timeout or AisStatus.Unavailable or AisStatus.BadHandle;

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
