using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// A graceful leave: every orderer of this host goes to a full host of the view, the names spread over them. What nobody else holds whole waits until
/// a living host has been filled: its content would end with this host.
/// </summary>
internal sealed class Drain(
    MachineContext context, ViewKeeper keeper, Heartbeats heartbeats, Replicas replicas, Repeats repeats, Controls controls, ViewStart recovery)
{
    /// <summary>Nanoseconds. The search takes about a tenth of this.</summary>
    private const long SearchPausePerReplica = 2_000;

    private readonly List<(ReplicaAgentProtocol.DrainHost Command, object Caller)> _waiting = [];

    /// <summary>Idle replicas that were ordered here at the last search, and have an heir.</summary>
    private readonly Queue<Replica> _idle = new();
    private int _idleLonely;
    private long _searchAt;

    /// <summary>Whether waiting until the deadline is useless.</summary>
    public required Func<bool> IsStuck { get; init; }

    public bool IsOn { get; private set; }

    /// <summary>It stays true when the drain is over, because the host is about to leave.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>The host's sessions are still open, and another drain follows when they have ended.</summary>
    private bool IsFirstStep => _waiting.TrueForAll(waiting => waiting.Command.KeepsActiveReplicas);

    public void Begin(ReplicaAgentProtocol.DrainHost command, object caller)
    {
        (IsOn, _searchAt) = (true, long.MinValue);
        HasBegun = true;
        _waiting.Add((command, caller));
        Tick();
    }

    public void Tick()
    {
        if (!IsOn)
            return;
        if (!recovery.IsStarted && keeper.Current is not null)
        {
            Answer(AisStatus.Timeout, $"view {keeper.Number} has not started, so there are no primaries", all: IsStuck());
            return;
        }

        var (left, lonely) = (0, 0);
        var isAlone = !keeper.Up.Any(host => host != context.Self && heartbeats.IsHeard(host));
        var isSearched = ActivateIdle();
        foreach (var replica in replicas.Active.Where(replica => replica.Orderer is not null).ToArray())
        {
            if (replica.Orderer!.Aside.IsUndecided)
            {
                left++; // It is about to hand itself over to a host that has the content, or to learn that none has.
            }
            else if (Heir(replica) is { } heir)
            {
                if (IsKept(replica))
                    continue;
                left++;
                controls.HandOver(replica, heir, makesActive: false);
            }
            else if (!isAlone)
            {
                lonely++;
            }
            else if (!IsFirstStep && !replica.AcknowledgesAtCommit && replica.Mark < replica.Log.End)
            {
                left++; // The store gets these acknowledged writes only when a view without the other hosts has committed them.
            }
        }

        left += replicas.Active.Count(MayHaveOnlyLog);
        (left, lonely) = (left + _idle.Count, lonely + (isAlone ? 0 : _idleLonely));
        if (left + lonely == 0 && repeats.IsEmpty && isSearched)
            Answer(AisStatus.Ok, null, all: true);
        else
            Answer(AisStatus.Timeout, $"{left} checkpoints still have their primary here, and {lonely} have no other full replica yet", all: IsStuck());
    }

    /// <summary>Only as many as may be handed over at a time.</summary>
    /// <returns>True if all replicas were searched just now.</returns>
    private bool ActivateIdle()
    {
        var isSearched = _idle.Count == 0 && context.Now >= _searchAt;
        if (isSearched)
        {
            _idleLonely = 0;
            foreach (var replica in replicas.All.Where(replica => replica is { IsIdle: true, IsFull: true } && replica.OrdererHost == context.Self))
                if (Heir(replica) is null)
                    _idleLonely++;
                else if (!IsKept(replica))
                    _idle.Enqueue(replica);
            _searchAt = context.Now + ((replicas.Total - replicas.Active.Count) * SearchPausePerReplica);
        }

        var room = context.Options.HandOversMax - repeats.Count - replicas.Active.Count(replica => replica.Orderer is { IsClosing: true });
        for (; room > 0 && _idle.TryDequeue(out var next); room--)
            replicas.Find(next.Id);
        return isSearched;
    }

    /// <summary>When nobody waits any more the drain is over: what comes back later is the view's business.</summary>
    private void Answer(AisStatus status, string? reason, bool all)
    {
        foreach (var waiting in _waiting.Where(waiting => all || context.Now >= waiting.Command.Deadline).ToArray())
        {
            _waiting.Remove(waiting);
            context.Reply(waiting.Caller, new ReplicaAgentProtocol.Done(waiting.Command.Number, status, reason));
        }

        IsOn = _waiting.Count > 0;
    }

    /// <summary>
    /// A view change has interrupted the hand-over, and named another primary. That one may still have to fetch writes from this log,
    /// which this host has acknowledged.
    /// </summary>
    private static bool MayHaveOnlyLog(Replica replica) =>
        replica is { IsFull: true, Orderer: null, AcknowledgesAtCommit: false } && replica.Mark < replica.StartEnd;

    private bool IsKept(Replica replica) => replica.State.Active == context.Self && IsFirstStep;

    private HostId? Heir(Replica replica)
    {
        var heirs = replica.FullHosts
            .Where(host => host != context.Self && keeper.Current!.Contains(host) && heartbeats.IsHeard(host)
                && (replica.IsSetAside || replica.Orderer?.Aside.IsKnownAt(host) != true))
            .Order()
            .ToArray();
        return heirs.Length == 0 ? null : heirs[(int)((uint)replica.State.Name.GetHashCode() % (uint)heirs.Length)];
    }
}
