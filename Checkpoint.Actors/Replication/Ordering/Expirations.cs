using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>Looks for sections whose time is over in the checkpoints that are ordered here, and has them deleted.</summary>
internal sealed class Expirations(MachineContext context, Replicas replicas)
{
    private readonly List<Replica> _expiring = [];
    private long _lookAt;
    private long _calm;
    private long _next;

    /// <summary>Monotonic time of the next look that may find something.</summary>
    public long NextAt => _calm != 0 && _calm == context.Calm ? Saturating.Add(context.Now, _next - context.Wall) : _lookAt;

    public void Tick()
    {
        if (context.Now >= _lookAt && context.Now >= NextAt)
            Look();
        foreach (var replica in _expiring)
            replica.Orderer?.Expire(); // One with more than a batch goes on with each tick.
    }

    private void Look()
    {
        _lookAt = context.Now + context.Options.ExpiryInterval;
        replicas.ActivateExpiring();
        (_calm, _next) = (context.Calm, replicas.NextIdleExpiration);
        _expiring.Clear();
        foreach (var replica in replicas.Active)
        {
            if (replica.Orderer is null)
                continue;
            _next = Math.Min(_next, replica.Table!.NextExpiration);
            if (replica.Table.NextExpiration <= context.Wall)
                _expiring.Add(replica);
        }
    }
}
