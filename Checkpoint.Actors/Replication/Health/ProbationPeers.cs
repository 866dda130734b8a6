using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>Answers the hosts that are on probation, and keeps what they say for the operator.</summary>
internal sealed class ProbationPeers(MachineContext context, ViewKeeper keeper, Heartbeats heartbeats, ViewStart recovery, LinkDelays delays)
{
    private readonly SortedDictionary<string, (string State, long At)> _states = new(StringComparer.Ordinal);

    public IEnumerable<Alarm> Alarms => _states.Select(pair =>
        new Alarm(Alarm.Probation, $"{pair.Key} is on probation: {pair.Value.State}", Probation.Advice, []) { Subject = pair.Key });

    public bool Has(string address) => _states.ContainsKey(address);

    public void OnState(HostId from, string state) => _states[from.Address] = (state, context.Now);

    public Handled OnEcho(HostId from, HostMessage.Echo echo)
    {
        if (keeper.Current is not { } view || keeper.IsRetired)
            return Handled.Yes;
        var isNeeded = view.Hosts.Count(IsFull) < 2 || recovery.IsRecovering;
        context.Send(from, new HostMessage.EchoAnswer(view.Number, echo.SentAt, delays.Slowest, isNeeded, echo.Padding));
        return Handled.Yes;
    }

    /// <summary>Forgets the hosts that have joined or fallen silent. The reports of a host that loses packets can be seconds apart.</summary>
    public void ForgetOld()
    {
        var oldest = context.Now - (2 * context.Options.Health.Window);
        foreach (var address in _states.Keys.ToList())
            if (_states[address].At < oldest || keeper.Current?.Hosts.Any(host => host.Address == address) == true)
                _states.Remove(address);
    }

    /// <summary>During a view change no host says that it is full, and that must not end a probation.</summary>
    private bool IsFull(HostId host) =>
        host == context.Self ? keeper.HasArrived : heartbeats.IsHeard(host) && heartbeats.Of(host).HasEverArrived;
}
