using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Delays the OK of a call on a checkpoint with the level fsync until its committed update is on disk. The answering host asks every host
/// of the view, and asks again in each new view. A host that is still catching up may defer its write, but at least one store must have the
/// update. A call that still waits at its deadline gets TIMEOUT.
/// </summary>
internal sealed class Barriers(MachineContext context, ViewKeeper keeper, ViewStart recovery, Replicas replicas)
{
    private readonly Dictionary<Replica, Barrier> _barriers = [];

    /// <summary>Asks this host's own store, as a <see cref="HostMessage.Save"/> asks another's.</summary>
    public Action<Replica, long> AskOwn { get; set; } = (_, _) => { };

    public bool IsEmpty => _barriers.Count == 0;

    /// <summary>The hosts whose stores lack an update for which a call has waited since that time.</summary>
    public IEnumerable<HostId> AwaitedSince(long time) => _barriers.Values.SelectMany(barrier => keeper.Current!.Hosts.Where(host =>
        barrier.Held.Exists(waiter => waiter.Since <= time && waiter.Sequence > barrier.Answered.GetValueOrDefault(host))));

    /// <summary>For a request whose update is committed.</summary>
    public void Acknowledge(Replica replica, Waiter waiter)
    {
        if (!WaitsForDisk(replica) || waiter.Result.Status != AisStatus.Ok
            || waiter.Request is ControlRequest { Body: not (ControlBody.Create or ControlBody.Raise) })
        {
            Answer(waiter);
            return;
        }

        if (!_barriers.TryGetValue(replica, out var barrier))
            _barriers.Add(replica, barrier = new());
        barrier.Held.Add(waiter);
        if (waiter.Sequence <= barrier.Asked)
        {
            Release(replica, barrier);
            return;
        }

        barrier.Asked = waiter.Sequence;
        Ask(replica, barrier);
    }

    public void OnSaved(HostId from, Replica replica, long sequence, bool isDeferred)
    {
        if (!_barriers.TryGetValue(replica, out var barrier))
            return;
        barrier.Answered[from] = Math.Max(sequence, barrier.Answered.GetValueOrDefault(from));
        if (!isDeferred || replica.IsJournal)
            barrier.OnDisk = Math.Max(barrier.OnDisk, sequence);
        Release(replica, barrier);
    }

    public void OnAdopted()
    {
        foreach (var barrier in _barriers.Values)
        {
            barrier.Answered.Clear();
            (barrier.OnDisk, barrier.AskAt) = (0, long.MinValue);
        }
    }

    /// <summary>This host's replica is gone, or will be replaced by a state transfer that may lack these updates.</summary>
    public void End(Replica replica)
    {
        if (_barriers.Remove(replica, out var barrier))
            foreach (var waiter in barrier.Held)
                waiter.Request.Answer(new(AisStatus.Timeout, "the replica was lost before the update was known to be on disk"));
    }

    public void Tick()
    {
        if (IsEmpty)
            return;
        foreach (var (replica, barrier) in _barriers.ToArray())
        {
            barrier.Held.RemoveAll(waiter => context.Now >= waiter.Request.Deadline && TimeOut(waiter));
            if (barrier.Held.Count == 0)
                _barriers.Remove(replica);
            else if (context.Now >= barrier.AskAt)
                Ask(replica, barrier, isAgain: true);
        }
    }

    /// <summary>
    /// The journal records whether a checkpoint with the level fsync exists, so it must be as durable as that checkpoint.
    /// The configuration counts too, because a creation reaches the journal before there is a replica.
    /// </summary>
    private bool WaitsForDisk(Replica replica) =>
        replica.State.Level == SaveLevel.Fsync || (replica.IsJournal && (replicas.FsyncCount > 0 || context.Options.Levels.AnyFsync));

    private static bool TimeOut(Waiter waiter)
    {
        waiter.Request.Answer(new(AisStatus.Timeout, "it was not on the disks of all hosts before the deadline"));
        return true;
    }

    private static void Answer(Waiter waiter)
    {
        if (waiter.Request is QueryRequest query)
            query.Answer(new QueryResult.Synchronized());
        else
            waiter.Request.Answer(waiter.Result);
    }

    /// <param name="isAgain">
    /// A retry. Hosts that deferred the write are asked too: they may have it by now, and be the only ones that do.
    /// </param>
    private void Ask(Replica replica, Barrier barrier, bool isAgain = false)
    {
        if (!recovery.IsStarted)
            return;
        if (isAgain || barrier.Held.Count == 1)
            barrier.AskAt = context.Now + context.Options.Resend;
        foreach (var host in keeper.Current!.Hosts)
            if (host != context.Self)
                context.Send(host, new HostMessage.Save(keeper.Number, replica.Id, barrier.Asked));
        AskOwn(replica, barrier.Asked);
    }

    private void Release(Replica replica, Barrier barrier)
    {
        var durable = barrier.OnDisk;
        foreach (var host in keeper.Current!.Hosts)
            durable = Math.Min(durable, barrier.Answered.GetValueOrDefault(host));
        var released = barrier.Held.FindAll(waiter => waiter.Sequence <= durable);
        if (released.Count == 0)
            return;
        barrier.Held.RemoveAll(waiter => waiter.Sequence <= durable);
        barrier.AskAt = context.Now + context.Options.Resend;
        if (barrier.Held.Count == 0)
            _barriers.Remove(replica);
        released.ForEach(Answer);
    }

    private sealed class Barrier
    {
        public List<Waiter> Held { get; } = [];

        /// <summary>For each host, the sequence up to which it has written or deferred the updates.</summary>
        public Dictionary<HostId, long> Answered { get; } = [];

        /// <summary>The highest sequence that a store has.</summary>
        public long OnDisk { get; set; }

        public long Asked { get; set; }

        public long AskAt { get; set; } = long.MinValue;
    }
}
