using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>Which relay each relayed session of this host belongs to.</summary>
internal sealed class RelayTable
{
    private readonly Dictionary<Protocol.SessionId, (RelayHello Relay, string Address)> _sessions = [];

    /// <summary>Sessions that have no client.</summary>
    public int ControlCount => _sessions.Values.Count(session => session.Relay.IsControl);

    /// <summary>A relay counts as connected while it has a control session.</summary>
    public IReadOnlyList<RelayRow> Rows =>
    [
        .. _sessions.Values.GroupBy(session => session.Relay.Run)
            .Where(run => run.Any(session => session.Relay.IsControl))
            .Select(run => new RelayRow(run.First().Relay.Name, run.First().Address, run.Count(session => !session.Relay.IsControl)))
            .OrderBy(row => row.Name, StringComparer.Ordinal),
    ];

    public void Add(Protocol.SessionId session, RelayHello relay, string address) => _sessions.Add(session, (relay, address));

    public void Remove(Protocol.SessionId session) => _sessions.Remove(session);

    public bool IsControl(Protocol.SessionId session) => _sessions.TryGetValue(session, out var entry) && entry.Relay.IsControl;
}
