using Akka.Actor;
using Akka.Coordination;

namespace Checkpoint.Client;

/// <summary>
/// Implements Akka's lease with a leadership. Akka creates it by reflection. Each attempt to hold it is a <see cref="LeaseTerm"/>.
/// </summary>
internal sealed class CheckpointLease : Lease
{
    private readonly Lock _gate = new();
    private readonly CheckpointClient _client;
    private volatile LeaseTerm? _term;

    public CheckpointLease(LeaseSettings settings, ExtendedActorSystem system)
        : base(settings)
    {
        _client = system.GetCheckpointClient() as CheckpointClient ?? throw new LeaseException("the lease needs a client of AddCheckpointClient or of Checkpoint.Testing");
        system.RegisterOnTermination(() => _term?.Stop());
    }

    public override Task<bool> Acquire() => Acquire(null);

    public override async Task<bool> Acquire(Action<Exception>? leaseLostCallback)
    {
        LeaseTerm term;
        lock (_gate)
        {
            term = _term = _term is { IsOver: false } open ? open : new LeaseTerm(_client, Settings, _term?.Ended ?? Task.CompletedTask);
            term.Lost = leaseLostCallback ?? term.Lost;
        }

        try
        {
            return await InTimeAsync("acquired", term.Acquired).ConfigureAwait(false);
        }
        catch (LeaseTimeoutException)
        {
            term.Stop();
            throw;
        }
    }

    public override Task<bool> Release()
    {
        lock (_gate)
            return InTimeAsync("released", _term?.ReleaseAsync() ?? Task.FromResult(true));
    }

    public override bool CheckLease() => _term is { IsHeld: true };

    private async Task<bool> InTimeAsync(string verb, Task<bool> operation)
    {
        try
        {
            return await operation.WaitAsync(Settings.TimeoutSettings.OperationTimeout).ConfigureAwait(false);
        }
        catch (TimeoutException late)
        {
            throw new LeaseTimeoutException($"Lease '{Settings.LeaseName}' was not {verb} within {Settings.TimeoutSettings.OperationTimeout}; the client is {_client.Status}.", late);
        }
        catch (CheckpointException refused)
        {
            throw new LeaseException($"Lease '{Settings.LeaseName}' was not {verb}: {refused.Message}", refused);
        }
    }
}
