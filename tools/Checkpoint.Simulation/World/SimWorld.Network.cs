using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <content>What hosts send each other, and what becomes of it.</content>
public sealed partial class SimWorld
{
    private readonly Dictionary<int, long> _lastArrival = [];
    private readonly HashSet<(int From, int To)> _cuts = [];
    private readonly Dictionary<int, long> _aloneSince = [];

    public void Cut(int from, int to, long duration)
    {
        _cuts.Add((from, to));
        if (IsCutFromAll(from))
            _aloneSince.TryAdd(from, Time);
        if (IsCutFromAll(to))
            _aloneSince.TryAdd(to, Time);
        At(duration, () => Mend(from, to));
    }

    public bool IsCut(int from, int to) => _cuts.Contains((from, to));

    /// <summary>Since when nothing that is sent comes to this host or leaves it; null while something may.</summary>
    public long? AloneSince(int slot) => _aloneSince.TryGetValue(slot, out var since) ? since : null;

    private bool IsCutFromAll(int slot) =>
        Enumerable.Range(0, Profile.Hosts).All(other => other == slot || (IsCut(slot, other) && IsCut(other, slot)));

    private void Mend(int from, int to)
    {
        _cuts.Remove((from, to));
        _aloneSince.Remove(from);
        _aloneSince.Remove(to);
    }

    private void Send(SimHost from, MachineOutput.Send send)
    {
        Checker.OnSend(from, send.Message);
        Sent(send.Message);
        if (from.Mailbox is { } mailbox)
            mailbox.Gather(send);
        else
            Transmit(from, send);
    }

    /// <summary>It may come twice, as remoting never has it.</summary>
    public void Transmit(SimHost from, MachineOutput.Send send)
    {
        if (Reached(from, send.To) is not { } target)
            return;
        var input = new MachineInput.FromHost(from.Id, send.Message);
        AtTime(Arrival(from, target), new SimEvent(target, input));
        if (IsFaulty && Random.Chance(Profile.Duplication))
            AtTime(Arrival(from, target), new SimEvent(target, input));
    }

    /// <param name="arrive">What comes of it there.</param>
    public void Transmit(SimHost from, HostId to, Action<SimHost> arrive)
    {
        if (Reached(from, to) is { } target)
            AtTime(Arrival(from, target), new SimEvent(() => Do(target, () => arrive(target))));
    }

    /// <returns>Null when it is lost on the way.</returns>
    private SimHost? Reached(SimHost from, HostId to)
    {
        foreach (var host in Hosts)
            if (host.Id == to)
                return IsCut(from.Slot, host.Slot) || (IsFaulty && Random.Chance(Profile.Loss)) || Sickness.Loses(from.Slot, host.Slot) ? null : host;
        return null;
    }

    private long Arrival(SimHost from, SimHost to)
    {
        var delay = Random.Between(50_000, Profile.DelayMax);
        if (IsFaulty && Random.Chance(Profile.LongDelay))
            delay *= Random.Between(2, 30);
        var arrival = Time + delay + Sickness.DelayBetween(from.Slot, to.Slot);
        if (!Profile.Reorders)
        {
            var key = (from.Slot * Profile.Hosts) + to.Slot;
            arrival = Math.Max(arrival, _lastArrival.GetValueOrDefault(key) + 1);
            _lastArrival[key] = arrival;
        }

        return arrival;
    }
}
