using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Akka.Coordination;
using Checkpoint.Client.Connection;

namespace Checkpoint.Client;

/// <summary>
/// One attempt to hold a lease. A leadership makes it exclusive, but passes to another program as soon as a connection breaks. Akka needs
/// more time: a singleton has to stop, and the other side of a partition asks seconds later. So the owner also keeps a reservation, a
/// section that expires <c>heartbeat-timeout</c> after its last renewal. A paused owner may keep its session and so the leadership; the
/// next owner of the reservation evicts it.
/// <code>
///   asking --leader, and not reserved by another--> held --released, or leadership lost--> over
///      `--another has reserved it-------------------------------------------------------> over
/// </code>
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A token source without a timer holds nothing.")]
internal sealed class LeaseTerm
{
    private const string Reservations = "akka-leases";

    /// <summary>The longest name of a leadership. A longer name is replaced by its hash.</summary>
    private const int NameMaxBytes = 200;

    private readonly TaskCompletionSource<bool> _acquired = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stop = new();
    private readonly CheckpointClient _client;
    private readonly LeaseSettings _settings;
    private readonly SectionId _name;
    private readonly byte[] _owner;
    private volatile bool _isGivenUp;

    /// <param name="before">The end of this owner's previous term.</param>
    public LeaseTerm(CheckpointClient client, LeaseSettings settings, Task before)
    {
        var name = Encoding.UTF8.GetBytes($"akka/{settings.LeaseName}");
        _name = name.Length <= NameMaxBytes ? new(name) : new SectionId($"akka#{Convert.ToHexStringLower(SHA256.HashData(name))}");
        (_client, _settings, _owner) = (client, settings, Encoding.UTF8.GetBytes(settings.OwnerName));
        Ended = RunAsync(before);
    }

    public Task<bool> Acquired => _acquired.Task;

    /// <summary>Completes when this term makes no more calls.</summary>
    public Task Ended { get; private set; }

    public bool IsOver => _stop.IsCancellationRequested;

    public bool IsHeld => Acquired is { IsCompletedSuccessfully: true, Result: true } && !IsOver;

    public Action<Exception>? Lost { get; set; }

    /// <summary>Gives up the leadership, and lets the reservation expire.</summary>
    public void Stop()
    {
        _isGivenUp = true;
        _stop.Cancel();
    }

    public Task<bool> ReleaseAsync()
    {
        Stop();
        var released = UnreserveAsync(Ended);
        Ended = released;
        return released;
    }

    private async Task RunAsync(Task before)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding); // Its caller was told how it ended.
        try
        {
            var mayLead = !_client.Turns.IsTaken(_name);
            while (mayLead && !await TryLeadAsync().ConfigureAwait(false))
                mayLead = await TryEvictAsync().ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (IsOver)
        {
            // The term has ended as planned.
        }
        catch (CheckpointException refused)
        {
            await _stop.CancelAsync().ConfigureAwait(false);
            _acquired.TrySetException(refused); // After a success, HoldAsync has reported the loss.
        }
        finally
        {
            await _stop.CancelAsync().ConfigureAwait(false);
            _acquired.TrySetResult(false);
        }
    }

    /// <returns>False when another program leads.</returns>
    private async Task<bool> TryLeadAsync()
    {
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        try
        {
            await new ActiveRole<bool>(_client, _name, HoldAsync) { StandsBy = attempt.Cancel }.RunAsync(attempt.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException) when (!IsOver)
        {
            return false;
        }
    }

    /// <returns>False when another owner has the reservation.</returns>
    private async Task<bool> TryEvictAsync()
    {
        await using var reservations = await OpenReservationsAsync(_stop.Token).ConfigureAwait(false);
        if (!await TryReserveAsync(reservations, _stop.Token).ConfigureAwait(false))
            return false;
        await new ActiveRole<bool>(_client, _name, HoldAsync).EvictLeaderAsync(_stop.Token).ConfigureAwait(false);
        return true;
    }

    private async Task<bool> HoldAsync(long fencing, CancellationToken ended)
    {
        await using var reservations = await OpenReservationsAsync(ended).ConfigureAwait(false);
        if (!await TryReserveAsync(reservations, ended).ConfigureAwait(false))
            return false;

        // On the thread that watches the leadership, so that CheckLease does not wait for the thread pool.
        await using var watch = ended.Register(_stop.Cancel);
        _acquired.TrySetResult(true);
        try
        {
            while (true)
            {
                await Task.Delay(_settings.TimeoutSettings.HeartbeatInterval, _client.Options.Clock, ended).ConfigureAwait(false);
                if (!await TryReserveAsync(reservations, ended).ConfigureAwait(false))
                    throw new LeaseException("The reservation has expired.");
            }
        }
        catch (Exception cause) when (!_isGivenUp)
        {
            await _stop.CancelAsync().ConfigureAwait(false);
            Lost?.Invoke(new LeaseException($"Lease '{_settings.LeaseName}' was lost: no Checkpoint host has confirmed it in time.", cause));
            return true;
        }
    }

    /// <summary>In the session for leaderships, where no renewal waits behind a snapshot.</summary>
    private async Task<ICheckpoint> OpenReservationsAsync(CancellationToken cancel)
    {
        var session = await _client.Leaders.ClientAsync(cancel).ConfigureAwait(false);
        return await session.OpenOrCreateAsync(Reservations, cancel: cancel).ConfigureAwait(false);
    }

    /// <summary>Conditional, so that an owner who wakes from a pause cannot overwrite its successor.</summary>
    private async Task<bool> TryReserveAsync(ICheckpoint reservations, CancellationToken cancel)
    {
        var found = await reservations.TryReadSectionAsync(_name, cancel: cancel).ConfigureAwait(false);
        var until = _client.Options.Clock.GetUtcNow() + _settings.TimeoutSettings.HeartbeatTimeout;
        return found is null
            ? await reservations.TryCreateSectionAsync(_name, _owner, until, cancel).ConfigureAwait(false)
            : found.Data.Span.SequenceEqual(_owner) && await reservations.TrySetExpirationAsync(_name, until, found.Position, cancel).ConfigureAwait(false);
    }

    private async Task<bool> UnreserveAsync(Task before)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await using var reservations = await OpenReservationsAsync(CancellationToken.None).ConfigureAwait(false);
        return await reservations.TryReadSectionAsync(_name).ConfigureAwait(false) is not { } found
            || !found.Data.Span.SequenceEqual(_owner)
            || await reservations.TryDeleteSectionAsync(_name, found.Position).ConfigureAwait(false);
    }
}
