using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>Something that every host of the view has to confirm: said again until it has.</summary>
internal sealed class Repeat(Func<HostId, HostMessage> message, HashSet<HostId> unconfirmed, Action confirmed)
{
    public HashSet<HostId> Unconfirmed { get; } = unconfirmed;

    public long ResendAt { get; set; } = long.MinValue;

    public HostMessage MessageFor(HostId host) => message(host);

    public void Confirmed() => confirmed();
}

/// <summary>Hand-overs, deletions and batches of idle replicas that this host still has to tell of in this view. A batch has no incarnation.</summary>
internal sealed class Repeats(MachineContext context)
{
    private readonly Dictionary<(IncarnationId Incarnation, long Sequence), Repeat> _open = [];

    public bool IsEmpty => _open.Count == 0;

    public int Count => _open.Count;

    public void Begin(IncarnationId incarnation, long sequence, IEnumerable<HostId> hosts, HostMessage message, Action confirmed) =>
        Begin(incarnation, sequence, hosts, _ => message, confirmed);

    public void Begin(IncarnationId incarnation, long sequence, IEnumerable<HostId> hosts, Func<HostId, HostMessage> message, Action confirmed)
    {
        var repeat = new Repeat(message, [.. hosts.Where(host => host != context.Self)], confirmed);
        if (repeat.Unconfirmed.Count == 0)
        {
            confirmed();
            return;
        }

        _open[(incarnation, sequence)] = repeat;
        Send(repeat);
    }

    public void Confirm(IncarnationId incarnation, long sequence, HostId host)
    {
        if (!_open.TryGetValue((incarnation, sequence), out var repeat) || !repeat.Unconfirmed.Remove(host) || repeat.Unconfirmed.Count > 0)
            return;
        _open.Remove((incarnation, sequence));
        repeat.Confirmed();
    }

    public void Tick()
    {
        foreach (var repeat in _open.Values)
            if (repeat.Unconfirmed.All(host => context.IsResendDue(host, repeat.ResendAt)))
                Send(repeat);
    }

    /// <summary>A new view: its START says it all.</summary>
    public void Clear() => _open.Clear();

    private void Send(Repeat repeat)
    {
        repeat.ResendAt = context.Now + context.Options.Resend;
        foreach (var host in repeat.Unconfirmed)
            context.Send(host, repeat.MessageFor(host));
    }
}
