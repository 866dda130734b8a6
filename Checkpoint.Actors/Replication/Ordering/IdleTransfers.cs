using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Transfers small idle replicas to joining hosts, many per message and without activating them. The primary counts every host of the view
/// as a full replica from the moment it sends a batch, so no later update commits without the joining hosts. The other hosts learn this
/// from the batch and not from the log, so there is no hand-over until all have confirmed it.
/// </summary>
internal sealed class IdleTransfers(MachineContext context, ViewKeeper keeper, Heartbeats heartbeats, Replicas replicas, Repeats repeats)
{
    private const int SnapshotsMax = 128;
    private const int BatchBytes = 32 * 1024;
    private const int BatchesMax = 4;

    private readonly Queue<Replica> _waiting = new();
    private readonly HashSet<List<Replica>> _underWay = [];

    public bool IsEmpty => _waiting.Count == 0;

    public void Add(Replica replica) => _waiting.Enqueue(replica);

    /// <summary>Abandons all transfers. The view change decides which replicas are full.</summary>
    public void OnAdopted()
    {
        foreach (var replica in _underWay.SelectMany(batch => batch))
            replica.IsInBatchTransfer = false;
        _underWay.Clear();
        _waiting.Clear();
    }

    public void Send()
    {
        if (IsEmpty || keeper.Current is not { } view || !view.Hosts.All(host => host == context.Self || heartbeats.IsHeard(host)))
            return;
        if (view.Hosts.Any(replicas.LacksJournal))
            return;
        while (!IsEmpty && _underWay.Count < BatchesMax)
            SendBatch(view);
    }

    public Handled OnSnapshots(HostId from, HostMessage.IdleSnapshots batch, Action<Replica> becameFull)
    {
        foreach (var snapshot in batch.Snapshots)
        {
            if (replicas.Peek(snapshot.Incarnation) is not { } replica)
                continue;
            replica.FullHosts = replicas.AllHosts;
            if (replica.IsFull)
                continue;
            replicas.ApplySnapshot(replica, snapshot);
            if (!replica.IsIdle)
                becameFull(replica);
        }

        context.Send(from, new HostMessage.IdleSnapshotsAck(batch.View, batch.Number));
        return Handled.Yes;
    }

    public void OnAck(HostId from, HostMessage.IdleSnapshotsAck ack) => repeats.Confirm(default, ack.Number, from);

    private void SendBatch(View view)
    {
        List<Replica> batch = [];
        var snapshots = view.Hosts.Where(host => host != context.Self).ToDictionary(host => host, _ => new List<IdleSnapshot>());
        for (var bytes = 0L; batch.Count < SnapshotsMax && bytes < BatchBytes && _waiting.TryDequeue(out var replica);)
        {
            if (SnapshotOf(replica) is not { } snapshot)
                continue;
            foreach (var (host, list) in snapshots)
                list.Add(replica.FullHosts.Contains(host) ? new IdleSnapshot(replica.Id, 0, null, default) : snapshot);
            (replica.FullHosts, replica.IsInBatchTransfer) = (replicas.AllHosts, true);
            batch.Add(replica);
            bytes += snapshot.WireBytes;
        }

        if (batch.Count == 0)
            return;
        var number = (long)context.NextId();
        _underWay.Add(batch);
        repeats.Begin(
            default, number, view.Hosts, host => new HostMessage.IdleSnapshots(view.Number, number, snapshots[host]), () => OnConfirmed(batch));
    }

    private void OnConfirmed(List<Replica> batch)
    {
        batch.ForEach(replica => replica.IsInBatchTransfer = false);
        _underWay.Remove(batch);
        Send();
    }

    /// <returns>Null for a replica that has been active in this view, or is activated now. It gets an ordinary state transfer.</returns>
    private IdleSnapshot? SnapshotOf(Replica replica)
    {
        if (!replica.IsIdle || replicas.Peek(replica.Id) != replica || replica.OrdererHost != context.Self || replica.Log.End != replica.StartEnd)
            return null;
        try
        {
            context.Options.ContentFault?.Invoke(ContentStep.Snapshot, replica.Name, null);
            using var snapshot = replica.Table!.Snapshot();
            var chunk = snapshot.EncodeChunk(0);
            if (!snapshot.HasChunk(1))
                return new IdleSnapshot(replica.Id, replica.NoteTerm, replica.NoteAt(context.Now), chunk);
        }
        catch (Exception e)
        {
            replicas.CallFailed(replica, "A state transfer", e);
        }

        replicas.Activate(replica);
        return null;
    }
}
