using System.Numerics;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Applies a view change to idle replicas. They stay idle, except for those with ephemeral sections, whose primary must delete the sections
/// of lost hosts.
/// </summary>
internal sealed class IdleStart(Replicas replicas, Fills fills, View view, HostId self)
{
    private readonly int _self = view.IndexOf(self);
    private readonly Dictionary<ulong, HostId[]> _fullHosts = [];

    /// <summary>The replicas that become active, in long form.</summary>
    public List<StartItem> Active { get; } = [];

    /// <summary>Collocated checkpoints of the digest whose last AIS replica is gone.</summary>
    public List<IncarnationId> Deleted { get; } = [];

    /// <summary>The number of replicas that stay idle.</summary>
    public int Count { get; private set; }

    public void CarryOut(HostMessage.Start start)
    {
        if (start.DigestHosts != 0)
            CarryOutDigest(start.DigestHosts);

        var states = 0;
        foreach (var item in start.Idle)
        {
            var replica = replicas.Peek(item.Incarnation);
            var state = IdlePlan.StateIn(view, item, item.IsFullAt(_self) ? replica!.State : replicas.Shared(start.States[states++]));
            CarryOut(replica ?? replicas.AddIdle(state), item, state);
        }
    }

    /// <summary>If no host needs a state transfer, most replicas only get a new primary. That can wait until they are first used.</summary>
    private void CarryOutDigest(ulong full)
    {
        var isDeferred = BitOperations.PopCount(full) == view.Hosts.Length;
        foreach (var replica in isDeferred ? replicas.Active.Concat(replicas.HostBound) : replicas.All)
            if (replica.Fingerprint != 0)
                CarryOutDigested(replica, full);
        if (Count == replicas.Digest.Count)
            return;
        Count = replicas.Digest.Count;
        replicas.Defer(view, replica => CarryOutDigested(replica, full));
    }

    private void CarryOutDigested(Replica replica, ulong full)
    {
        replicas.Digest.Remove(replica);
        if (IdlePlan.ItemOf(view, replica.State, replica.Mark, full) is { } item)
            CarryOut(replica, item, IdlePlan.StateIn(view, item, replica.State));
        else
            Deleted.Add(replica.Id);
    }

    private void CarryOut(Replica replica, IdleItem item, IncarnationState state)
    {
        if (!_fullHosts.TryGetValue(item.Full, out var full))
            _fullHosts.Add(item.Full, full = HostsOf(item));
        if (!replica.IsIdle || replica.Table is { Ephemeral.IsEmpty: false })
        {
            Active.Add(LongForm(state, item.LogEnd, full));
            return;
        }

        (replica.State, replica.OrdererHost, replica.FullHosts) = (state, view.Hosts[item.Orderer], full);
        (replica.Tenure, replica.StartEnd, replica.ListedIn) = (item.LogEnd, item.LogEnd, view.Number);
        replicas.Digest.Add(replica, view);
        Count++;
        if (item.Orderer == _self && full.Length < view.Hosts.Length)
            fills.Add(replica);
    }

    private HostId[] HostsOf(IdleItem item) => [.. view.Hosts.Where((_, index) => item.IsFullAt(index))];

    private static StartItem LongForm(IncarnationState state, long end, HostId[] full) =>
        new(state, state.NamedOrderer, end, full[0], [.. full.Select(host => new FullHost(host, end))]);
}
