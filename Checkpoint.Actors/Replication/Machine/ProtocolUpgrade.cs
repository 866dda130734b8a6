using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Raises the cluster's protocol with a view of the same hosts. A host that joins meanwhile needs the same view number, so the journal
/// decides that race.
/// <code>
///   requested --the view is settled--> proposed --a view of the new protocol has started--> OK
///       ^---------------------------------'--another view took the number
/// </code>
/// </summary>
internal sealed class ProtocolUpgrade(
    MachineContext context, ViewKeeper keeper, ViewProposer proposer, ViewJournalGate journal, ViewStart recovery)
{
    private (ReplicaAgentProtocol.RaiseProtocol Command, object Caller)? _request;

    /// <summary>The number of the last view that was proposed. The journal may accept it for as long as that number is free.</summary>
    private long _proposed;

    public bool IsOn => _request is not null;

    public void Begin(ReplicaAgentProtocol.RaiseProtocol command, object caller)
    {
        if (IsOn)
            context.Reply(caller, new ReplicaAgentProtocol.Done(command.Number, AisStatus.TryAgain, "an upgrade is in progress"));
        else
            _request = (command, caller);
    }

    public void Tick()
    {
        if (_request is not { Command.Deadline: var deadline })
            return;
        if (keeper.Current?.Protocol == HostProtocol.Version && recovery.IsStarted)
            Answer(AisStatus.Ok, null);
        else if (!MayBeApplied && keeper.Up.FirstOrDefault(IsTooOld) is { } old)
            Answer(AisStatus.BadOperation, $"the host at {old.Address} still runs release {keeper.Releases[old].Version}");
        else if (context.Now >= deadline)
            End(journal.IsAway ? "the journal is unavailable" : "a host is joining, leaving or silent, or a store is missing");
        else if (proposer.IsContent && !journal.IsAway && recovery.IsAllStarted() && !recovery.IsRecovering)
            Propose(keeper.NextRow(keeper.Current!.Hosts) with { Protocol = HostProtocol.Version });
    }

    public void End(string why)
    {
        if (IsOn)
            Answer(MayBeApplied ? AisStatus.Timeout : AisStatus.TryAgain, why);
    }

    private bool MayBeApplied => keeper.Latest is { } latest && (_proposed > latest.Number || latest.Protocol == HostProtocol.Version);

    private bool IsTooOld(HostId host) => !keeper.Releases[host].Speaks(HostProtocol.Version);

    private void Propose(View row)
    {
        _proposed = row.Number;
        journal.Append(row);
    }

    private void Answer(AisStatus status, string? reason)
    {
        var (command, caller) = _request!.Value;
        _request = null;
        context.Reply(caller, new ReplicaAgentProtocol.Done(command.Number, status, reason));
    }
}
