using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Fills newcomers with small idle replicas, many in one message and without making them active.
/// The primary counts every host of the view as full from the moment it sends a batch, so no later update becomes stable without the newcomers.
/// The other hosts learn that from the batch and not from the log, so there is no hand-over until all have confirmed it.
/// </summary>
internal sealed class IdleFills(MachineContext context, ViewKeeper keeper, Heartbeats heartbeats, Replicas replicas, Repeats repeats)
{
    private const int CopiesMax = 128;
    private const int BatchBytes = 32 * 1024;
    private const int BatchesMax = 4;

    private readonly Queue<Replica> _waiting = new();
    private readonly HashSet<List<Replica>> _underWay = [];

    public bool IsEmpty => _waiting.Count == 0;

    public void Add(Replica replica) => _waiting.Enqueue(replica);

    /// <summary>The next START says who is full.</summary>
    public void OnAdopted()
    {
        foreach (var replica in _underWay.SelectMany(batch => batch))
            replica.IsBeingCopied = false;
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

    public void OnCopies(HostId from, HostMessage.IdleCopies batch, Action<Replica> becameFull)
    {
        foreach (var copy in batch.Copies)
        {
            if (replicas.Peek(copy.Incarnation) is not { } replica)
                continue;
            replica.FullHosts = replicas.AllHosts;
            if (replica.IsFull)
                continue;
            replicas.TakeCopy(replica, copy);
            if (!replica.IsIdle)
                becameFull(replica);
        }

        context.Send(from, new HostMessage.IdleCopiesAck(batch.View, batch.Number));
    }

    public void OnAck(HostId from, HostMessage.IdleCopiesAck ack) => repeats.Confirm(default, ack.Number, from);

    private void SendBatch(View view)
    {
        List<Replica> batch = [];
        var copies = view.Hosts.Where(host => host != context.Self).ToDictionary(host => host, _ => new List<IdleCopy>());
        for (var bytes = 0L; batch.Count < CopiesMax && bytes < BatchBytes && _waiting.TryDequeue(out var replica);)
        {
            if (CopyOf(replica) is not { } copy)
                continue;
            foreach (var (host, list) in copies)
                list.Add(replica.FullHosts.Contains(host) ? new IdleCopy(replica.Id, 0, null, default) : copy);
            (replica.FullHosts, replica.IsBeingCopied) = (replicas.AllHosts, true);
            batch.Add(replica);
            bytes += copy.WireBytes;
        }

        if (batch.Count == 0)
            return;
        var number = (long)context.NextId();
        _underWay.Add(batch);
        repeats.Begin(default, number, view.Hosts, host => new HostMessage.IdleCopies(view.Number, number, copies[host]), () => OnConfirmed(batch));
    }

    private void OnConfirmed(List<Replica> batch)
    {
        batch.ForEach(replica => replica.IsBeingCopied = false);
        _underWay.Remove(batch);
        Send();
    }

    /// <returns>Null for one that has been active since the START, or is now: it is filled like any other.</returns>
    private IdleCopy? CopyOf(Replica replica)
    {
        if (!replica.IsIdle || replicas.Peek(replica.Id) != replica || replica.OrdererHost != context.Self || replica.Log.End != replica.StartEnd)
            return null;
        try
        {
            context.Options.ContentFault?.Invoke(ContentStep.Snapshot, replica.Name, null);
            using var snapshot = replica.Table!.Snapshot();
            var chunk = snapshot.EncodeChunk(0);
            if (!snapshot.HasChunk(1))
                return new IdleCopy(replica.Id, replica.NoteTerm, replica.NoteAt(context.Now), chunk);
        }
        catch (Exception e)
        {
            replicas.CallFailed(replica, "A state transfer", e);
        }

        replicas.Activate(replica);
        return null;
    }
}
