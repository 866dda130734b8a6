using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>Begins the filling of newcomers for the incarnations that are ordered here, a few at a time for each newcomer.</summary>
internal sealed class Fills(MachineContext context, ViewKeeper keeper, Heartbeats heartbeats, Replicas replicas, IdleTransfers idleTransfers)
{
    private const int SmallBytesMax = 16 * 1024;

    /// <summary>Idle replicas stay idle while so many active ones wait for their turn.</summary>
    private const int WaitingMax = 64;

    private readonly Dictionary<HostId, int> _underway = [];

    /// <summary>Idle replicas that are too large for <see cref="IdleTransfers"/>.</summary>
    private readonly Queue<Replica> _large = new();
    private long _lookAt;
    private long _calm;

    /// <summary>At the last look a host of the view lacked something that is ordered here.</summary>
    public bool IsAnyWanted { get; private set; }

    public void OnAdopted()
    {
        _large.Clear();
        idleTransfers.OnAdopted();
    }

    /// <summary>An idle replica that this host orders, and that a host of the view lacks.</summary>
    public void Add(Replica replica)
    {
        if (replica.FootprintBytes <= SmallBytesMax)
            idleTransfers.Add(replica);
        else
            _large.Enqueue(replica);
    }

    public void Tick()
    {
        if (context.Now < _lookAt || keeper.Current is not { } view || (context.Calm != 0 && _calm == context.Calm))
            return;
        (_calm, IsAnyWanted) = (context.Calm, false);
        _lookAt = context.Now + (4 * context.Options.TickInterval);
        idleTransfers.Send();
        _underway.Clear();
        foreach (var replica in replicas.Active)
            if (replica.Orderer is { } orderer)
                Count(replica, orderer);
        var waiting = 0;
        foreach (var replica in replicas.Active)
            waiting += MustWait(view, replica) ? 1 : 0;
        while (waiting < WaitingMax && _large.TryDequeue(out var idle))
            waiting += replicas.Find(idle.Id) is { } replica && MustWait(view, replica) ? 1 : 0;
        IsAnyWanted |= _large.Count > 0 || !idleTransfers.IsEmpty;
    }

    /// <summary>Begins what may begin.</summary>
    /// <returns>True if a host of the view still waits for its turn.</returns>
    private bool MustWait(View view, Replica replica)
    {
        if (replica.Orderer is not { } orderer || orderer.Peers.Count >= view.Hosts.Length - 1)
            return false;
        IsAnyWanted = true;
        if (!replica.IsPublishing && orderer is { CanOrder: true, Aside.IsUndecided: false })
            Begin(view, replica, orderer);
        return orderer.Peers.Count < view.Hosts.Length - 1;
    }

    private int WeightOf(Replica replica) => replica.FootprintBytes <= SmallBytesMax ? 1 : context.Options.SmallFillsPerFill;

    private void Count(Replica replica, Orderer orderer)
    {
        foreach (var peer in orderer.Peers)
            if (peer.Fill is not null)
                _underway[peer.Host] = _underway.GetValueOrDefault(peer.Host) + WeightOf(replica);
    }

    private void Begin(View view, Replica replica, Orderer orderer)
    {
        foreach (var host in view.Hosts)
        {
            if (!replica.IsJournal && replicas.LacksJournal(host))
                continue;
            if (orderer.Fills.Knows(host) || !heartbeats.IsHeard(host) || _underway.GetValueOrDefault(host) >= context.Options.FillsMax * context.Options.SmallFillsPerFill)
                continue;
            _underway[host] = _underway.GetValueOrDefault(host) + WeightOf(replica);
            orderer.Fills.Begin(host);
            replicas.Busy.Add(replica);
        }
    }
}
