using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// Who forms a cluster and who joins one, by the journal of views alone: neither the order of the seeds nor who starts first matters.
/// <code>
///   the newest row                          this host
///   cannot be read                          waits
///   has hosts that may live                 joins those that speak to it, however long it waits for one
///   the same, of a protocol that is too old joins nobody, and begins its start again once one of them speaks to it
///   is not there, or all its hosts are dead proposes a row of itself; the unique key lets one host win, the others read the winner's row
///   is of this host alone, all else dead    forms the cluster
/// </code>
/// Dead is what is known to be dead: the kernel of the same machine says so, or another run has its address.
/// </summary>
internal sealed class JoinAdviser(MachineContext context, ViewKeeper keeper, Heartbeats heartbeats)
{
    private const long Period = AisTime.NanosecondsPerSecond / 2;

    private IReadOnlyList<HostId>? _said;
    private IReadOnlyList<HostId> _heard = [];
    private long _sayAt = long.MinValue;

    public void Tick(bool mayJoin)
    {
        if (keeper.Latest is not { } row || keeper.IsLeftOut || keeper.IsRetired || (keeper.Current is not null && keeper.Up.Contains(context.Self)))
            return;
        HostId[] others = [.. row.Hosts.Where(host => host != context.Self && !heartbeats.IsDead(host))];
        if (others.Length == 0 && keeper.Current is null)
            return; // A row of this host alone is on its way.
        HostId[] heard = [.. others.Where(IsHeard)];
        var isOlderCluster = keeper.IsTooOld(row) && heard.Length > 0;
        if (!mayJoin && !isOlderCluster)
            return;
        if (context.Now < _sayAt && _said?.SequenceEqual(others) == true && _heard.SequenceEqual(heard))
            return;
        (_said, _heard, _sayAt) = (others, heard, context.Now + Period);
        context.Out(new MachineOutput.Publish(isOlderCluster ? new OlderClusterRuns(row) : new JoinAdvice(row.Number, others, heard)));
    }

    private bool IsHeard(HostId host) => heartbeats.SaidSince(host, context.Now - context.Options.HeardLately);
}
