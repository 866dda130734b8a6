using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>On the EventStream, until this host is in a view and a member of the cluster: whom the journal of views lets it join. Repeated.</summary>
/// <param name="ViewNumber">The newest view of the journal.</param>
/// <param name="Hosts">Its hosts that may live, this one excepted. None: this host is the view, and forms the cluster.</param>
/// <param name="Heard">
/// Those of them that have said something lately. Only they are asked to let this host in: at the address of one that is dead a host of another cluster may run.
/// </param>
public sealed record JoinAdvice(long ViewNumber, IReadOnlyList<HostId> Hosts, IReadOnlyList<HostId> Heard)
{
    public bool Founds => Hosts.Count == 0;
}
