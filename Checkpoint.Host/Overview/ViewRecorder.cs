using Akka.Actor;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Host.Overview;

/// <summary>Keeps <see cref="HostState.ViewChanges"/> up to date. It runs only when the view changes.</summary>
internal sealed class ViewRecorder : ReceiveActor
{
    private readonly ViewChangeLog _log = new();
    private readonly HostState _state;
    private IReadOnlyList<HostId> _serving = [];

    public ViewRecorder(HostState state)
    {
        _state = state;
        Receive<ViewAdopted>(OnAdopted);
        Receive<ViewServing>(OnServing);
        Receive<AgentStatus>(status => Complete((long)status.Number, status.Alarms));
    }

    public static Props Props(HostState state) => Akka.Actor.Props.Create(() => new ViewRecorder(state));

    private void OnAdopted(ViewAdopted adopted)
    {
        _log.OnAdopted(adopted.View, AisTime.Now(_state.Clock));
        _state.ViewChanges = _log.Read();
    }

    private void OnServing(ViewServing serving)
    {
        var failed = _state.Node?.Services.Machine?.Takeovers.Read().Select(row => row.Without) ?? [];
        var hasAnyLeft = _serving.Except(serving.Hosts).Except(failed).Any();
        _serving = serving.Hosts;

        // Only the agent's alarms say whether a host has left for being slow. The answer repeats the number, which is that of the view.
        if (hasAnyLeft)
            _state.Node?.Services.Agent.Tell(new GetAgentStatus((ulong)serving.ViewNumber, ListsAll: false));
        else
            Complete(serving.ViewNumber, []);
    }

    private void Complete(long view, IEnumerable<Alarm> alarms)
    {
        if (_state.Node?.Services is not { Machine: { } machine, Self: var self })
            return;
        _log.OnServing(view, machine.Takeovers.Read(), [.. alarms.Select(alarm => PublicAlarms.Of(alarm, self.Address))]);
        _state.ViewChanges = _log.Read();
    }
}
