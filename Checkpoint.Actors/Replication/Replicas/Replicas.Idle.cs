using Checkpoint.Actors.Content;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <content>
/// A replica that is unused for <see cref="MachineOptions.IdleAfter"/> becomes idle: periodic work skips it, it has no
/// <see cref="Orderer"/> and no queues, and a view change reports it only through the <see cref="Digest"/>. Each host decides this for
/// itself, and the next <see cref="Find"/> activates the replica again.
/// </content>
internal sealed partial class Replicas
{
    private readonly List<Replica> _active = [];
    private readonly HashSet<Replica> _hostBound = [];
    private DeferredStart? _deferred;
    private long _idleBytes;

    /// <summary>The number of idle replicas that are not full.</summary>
    private int _idleLacking;

    /// <summary>No section of an idle replica expires before this wall time.</summary>
    private long _idleExpiration = AisTime.End;
    private CreationAttributes? _lastAttributes;

    /// <summary>The replicas that are not idle, in no order.</summary>
    public IReadOnlyList<Replica> Active => _active;

    /// <summary>Idle replicas that the loss of a host may delete or change: collocated ones, and those with ephemeral sections.</summary>
    public IReadOnlyCollection<Replica> HostBound => _hostBound;

    /// <summary>The view that this host has started; null during a view change, when there are no primaries.</summary>
    public View? Serving
    {
        get;
        set
        {
            if (value is null)
            {
                _deferred?.Finish();
                _deferred = null;
            }

            field = value;
            AllHosts = value is null ? [] : [.. value.Hosts];
        }
    }

    /// <summary>The count that operators see: without the journal.</summary>
    public int Visible => Total - (_all.ContainsKey(JournalCheckpoint.Id) ? 1 : 0);

    public IdleDigest Digest { get; } = new();

    /// <summary>The hosts of the serving view. Idle replicas share this list.</summary>
    public IReadOnlyList<HostId> AllHosts { get; private set; } = [];

    /// <summary>The wall time at which <see cref="ActivateExpiring"/> has work.</summary>
    public long NextIdleExpiration => Saturating.Subtract(_idleExpiration, ExpiryHorizon / 2);

    /// <summary>
    /// A replica stays active if one of its sections expires within this time. So the scan for such sections runs at most twice per
    /// horizon.
    /// </summary>
    private long ExpiryHorizon => Saturating.Multiply(context.Options.IdleAfter, 4);

    /// <summary>At each heartbeat.</summary>
    public void IdleUnused()
    {
        for (var index = _active.Count - 1; index >= 0; index--)
            if (MayIdle(_active[index]))
                Idle(_active[index]);
    }

    /// <inheritdoc cref="DeferredStart"/>
    public void Defer(View view, Action<Replica> carryOut)
    {
        var perSlice = Math.Max(1, Saturating.ToInt32(context.Options.SliceWork / ContentWork.PerElement));
        context.Jobs.Begin(_deferred = new DeferredStart(view, [.. _all.Values], perSlice, carryOut));
    }

    public void ActivateExpiring()
    {
        if (context.Wall < NextIdleExpiration)
            return;
        _idleExpiration = AisTime.End;
        foreach (var replica in _all.Values)
        {
            if (!replica.IsIdle || replica.Table is not { } table)
                continue;
            if (ExpiresSoon(replica))
                Activate(replica);
            else
                _idleExpiration = Math.Min(_idleExpiration, table.NextExpiration);
        }
    }

    public void Activate(Replica replica)
    {
        replica.UsedAt = context.Now;
        if (replica.IsIdle)
            Resume(replica);
    }

    private void Resume(Replica replica)
    {
        _deferred?.CatchUp(replica);
        Enlist(replica);
        if (Serving is not { } view)
            return;
        Digest.Remove(replica);
        if (!replica.IsFull || replica.OrdererHost != context.Self)
            return;
        var end = replica.Log.End;
        replica.Resume(new Orderer(context, this, replica, view, replica.FullHosts.Select(host => new FullHost(host, end)), null, markKnown: end));
        Busy.Add(replica);
    }

    /// <summary>Turns an empty replica into a full one. It stays idle if it was.</summary>
    public void ApplySnapshot(Replica replica, IdleSnapshot snapshot)
    {
        var wasIdle = replica.IsIdle;
        Enlist(replica);
        replica.Log.Reset(replica.StartEnd);
        (replica.Stage, replica.Mark) = (ReplicaStage.Full, replica.StartEnd);
        replica.TakeNote(snapshot.NoteTerm, snapshot.Note, context.Now);
        MakeAtOnce(replica, snapshot.Content);
        OnCaughtUp(replica);
        if (wasIdle && replica.IsSettled && !ExpiresSoon(replica))
            Idle(replica);
    }

    /// <summary>Interns the state's attributes and primary to save memory: each decoded message has its own instances.</summary>
    public IncarnationState Shared(IncarnationState state)
    {
        if (state.Attributes != _lastAttributes)
            _lastAttributes = state.Attributes;
        var index = Serving?.IndexOf(state.NamedOrderer) ?? -1;
        return state with { Attributes = _lastAttributes!, NamedOrderer = index < 0 ? state.NamedOrderer : AllHosts[index] };
    }

    private bool ExpiresSoon(Replica replica) => replica.Table is { } table && table.NextExpiration <= Saturating.Add(context.Wall, ExpiryHorizon);

    /// <summary>
    /// A primary stays active until every host of the view has caught up, so that <see cref="Activate"/> can recreate the same
    /// <see cref="Orderer"/>.
    /// </summary>
    private bool MayIdle(Replica replica) =>
        context.Now - replica.UsedAt >= context.Options.IdleAfter && Serving is { } view && replica.IsSettled && !ExpiresSoon(replica) && !Busy.Contains(replica) && !replica.IsJournal
        && (replica.Orderer is not { } orderer
            || (orderer.IsQuiet && orderer.Peers.Count == view.Hosts.Length - 1 && orderer.Peers.TrueForAll(peer => peer is { IsFull: true, IsSetAside: not true })));

    private void Idle(Replica replica)
    {
        Delist(replica);
        replica.Shrink();
        replica.ListedIn = Serving!.Number;
        Digest.Add(replica, Serving);
        if (replica.IsCollocated || replica.Table is { Ephemeral.IsEmpty: false })
            _hostBound.Add(replica);
        if (replica.FullHosts.Count == AllHosts.Count && replica.FullHosts.All(AllHosts.Contains))
            replica.FullHosts = AllHosts;
        _idleBytes += replica.FootprintBytes;
        _idleLacking += replica.IsFull ? 0 : 1;
        _idleExpiration = Math.Min(_idleExpiration, replica.Table?.NextExpiration ?? AisTime.End);
    }

    private void Enlist(Replica replica)
    {
        if (!replica.IsIdle)
            return;
        _hostBound.Remove(replica);
        _idleBytes -= replica.FootprintBytes;
        _idleLacking -= replica.IsFull ? 0 : 1;
        (replica.ActiveIndex, replica.UsedAt) = (_active.Count, context.Now);
        _active.Add(replica);
    }

    private void Delist(Replica replica)
    {
        var last = _active[^1];
        (_active[replica.ActiveIndex], last.ActiveIndex) = (last, replica.ActiveIndex);
        _active.RemoveAt(_active.Count - 1);
        replica.ActiveIndex = -1;
    }
}
