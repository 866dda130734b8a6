using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Reads the notes of passivated entities: for an entity that starts again, and for the waker, which asks which entities are due.
/// </summary>
internal sealed class EntityNotes(MachineContext context, Replicas replicas)
{
    /// <summary>Far longer than any grace period for lost openers. A host that is no longer remembered counts as just lost.</summary>
    private const long LossKeptFor = 3_600 * AisTime.NanosecondsPerSecond;

    private readonly Dictionary<HostId, long> _lostAt = [];
    private View? _view;

    public void OnStarted(View view)
    {
        foreach (var (host, at) in _lostAt)
            if (context.Now - at > LossKeptFor)
                _lostAt.Remove(host);
        foreach (var host in _view?.Hosts ?? [])
            if (!view.Contains(host))
                _lostAt[host] = context.Now;
        _view = view;
    }

    /// <summary>Only a full replica is sure to know that a note was removed.</summary>
    public HeldNote? Of(Replica replica) =>
        replica is { IsFull: true, NotedOpeners: { } openers } ? new(replica.NoteTerm, replica.WakeAt, openers, LostAt(openers)) : null;

    /// <summary>One pass over all replicas serves a view change, however many of them the lost host had.</summary>
    public List<WakeUp> Due(long before)
    {
        List<WakeUp> due = [];
        foreach (var replica in replicas.All)
        {
            if (replica.OrdererHost != context.Self || replica.IsJournal)
                continue;
            if (replica.NotedOpeners is not { } openers)
                due.Add(new WakeUp(replica.Name, context.Now));
            else if (LostAt(openers) is { } lostAt)
                due.Add(new WakeUp(replica.Name, lostAt, HasLostOpeners: true) { KeptBy = KeptBy(openers) });
            else if (replica.WakeAt < before)
                due.Add(new WakeUp(replica.Name, replica.WakeAt));
        }

        return due;
    }

    private HostId? KeptBy(IReadOnlyList<NotedOpener> openers) =>
        openers.Select(opener => opener.Host).Where(host => !_view!.Contains(host)).MaxBy(host => _lostAt[host]);

    /// <summary>When the last of the openers' hosts was lost; null if all of them are in the view.</summary>
    private long? LostAt(IReadOnlyList<NotedOpener> openers)
    {
        long? latest = null;
        for (var index = 0; index < openers.Count; index++)
        {
            var host = openers[index].Host;
            if (_view!.Contains(host))
                continue;
            _lostAt.TryAdd(host, context.Now);
            latest = Math.Max(latest ?? long.MinValue, _lostAt[host]);
        }

        return latest;
    }
}
