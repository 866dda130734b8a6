using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// Notices that the journal has lost views, as after a database failover or a restore, and writes this host's view again where that is
/// safe.
/// <code>
///   the journal's newest row             this host
///   an ancestor of its view, or none     serves, and writes its view again
///   older, and not known to it           serves, and writes its view again when the hosts of that row are dead
///   not an ancestor                      stops serving, and writes a later view when the hosts of that row are dead
/// </code>
/// The write is a compare-and-set on the journal's newest row, so it cannot overwrite a view that it has not seen.
/// </summary>
internal sealed class JournalRepair(MachineContext context, ViewKeeper keeper, Heartbeats heartbeats, ViewJournalGate journal)
{
    private const string Repairing = "the hosts write their view again; if this persists, check the database server";

    private JournalStatus _status;
    private View? _newest;

    /// <summary>How often this host has found the journal without its view.</summary>
    public long Losses { get; private set; }

    /// <summary>No view can be proposed before the repair.</summary>
    public bool IsNeeded => _status != JournalStatus.Current;

    /// <summary>For the operator; null while the journal is current.</summary>
    public Alarm? Alarm => _status switch
    {
        JournalStatus.Current => null,
        JournalStatus.FarBehind when Unsettled.Count > 0 =>
            new(Alarm.JournalBehind, $"{Behind}, and names hosts that may still run", Advice, [.. Unsettled]),
        JournalStatus.Behind or JournalStatus.FarBehind => new(Alarm.JournalBehind, Behind, Repairing, []),
        _ => new(
            Alarm.JournalDiverged,
            $"the journal has lost view {keeper.Latest!.Number}, and has view {_newest!.Number} of {AddressesOf(keeper.Rivals)} instead; "
            + "this host does not serve",
            Unsettled.Count == 0 ? Repairing : $"to keep their content, restart this host. To keep this host's content: {Advice}",
            [.. Unsettled]),
    };

    /// <summary>The advice must name no host that is known to be dead, because a sound successor may run at its address.</summary>
    private List<HostId> Unsettled => [.. keeper.Rivals.Where(host => !heartbeats.IsDead(host))];

    private string Behind => $"the journal is behind the hosts: it {(_newest is null ? "has no view" : $"ends at view {_newest.Number}")}, and they are at view {keeper.Latest!.Number}";

    private string Advice =>
        $"export what the hosts at {AddressesOf(Unsettled)} have, since it will be lost; stop them, then run: "
        + $"checkpoint force {AddressesOf(Unsettled)} --yes";

    /// <param name="rows">What the journal keeps, oldest first.</param>
    public void OnRows(IReadOnlyList<View> rows)
    {
        var before = _status;
        _newest = rows.Count == 0 ? null : rows[^1];
        _status = keeper.Latest is { } latest && !keeper.IsLeftOut
            ? keeper.History.Compare(rows, latest, journal.KnownAtRead, context.Self, before)
            : JournalStatus.Current;
        if (keeper.Current is null && _status is JournalStatus.FarBehind or JournalStatus.Diverged)
        {
            keeper.ForgetRows(); // This host holds no content, so it follows the journal.
            _status = JournalStatus.Current;
        }

        keeper.Dispute(_status is JournalStatus.FarBehind or JournalStatus.Diverged ? _newest?.Hosts ?? [] : [], _status == JournalStatus.Diverged);
        if (_status != before)
            Report(before);
        if (!IsNeeded && _newest is not null)
            keeper.OnRow(_newest);
    }

    public void Tick()
    {
        if (!IsNeeded || keeper.IsLeftOut || keeper.IsRetired || journal.IsBusy)
            return;
        if (!keeper.Rivals.All(heartbeats.IsDead))
            return;
        var (latest, after) = (keeper.Latest!, _newest?.Number ?? 0);
        journal.Append(
            after < latest.Number ? latest : keeper.NextRow([.. latest.Hosts.Where(host => !heartbeats.IsDead(host))], after + 1),
            after);
    }

    private static string AddressesOf(IEnumerable<HostId> hosts) => string.Join(' ', hosts.Select(host => host.Address).Distinct());

    private void Report(JournalStatus before)
    {
        Losses += before == JournalStatus.Current ? 1 : 0;
        if (Alarm is not { } alarm)
            context.Log(MachineOutput.LogLevel.Info, "the journal has the view of the hosts again");
        else
            context.Log(_status == JournalStatus.Behind ? MachineOutput.LogLevel.Warning : MachineOutput.LogLevel.Error, $"{alarm.What}: {alarm.Advice}");
    }
}
