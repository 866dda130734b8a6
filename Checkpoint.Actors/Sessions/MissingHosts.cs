using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>
/// Hosts that this one has had in its cluster, and that do not answer or are gone: for <c>status</c>. One an address, until a host of its address or name
/// is there, or a new one has taken its place.
/// </summary>
public sealed class MissingHosts
{
    private const int HostsMax = 64;

    private readonly Dictionary<string, SessionProtocol.MissingRow> _rows = [];

    /// <summary>Runs that came back to their address before they said their name.</summary>
    private readonly HashSet<HostId> _back = [];

    /// <summary>Runs that nobody misses: a new host has their place, or they are gone for good. The cluster may remove such a run only after that.</summary>
    private readonly HashSet<HostId> _forgotten = [];

    /// <summary>Forgotten runs that have announced their own drain. They stay forgotten although they still answer.</summary>
    private readonly HashSet<HostId> _draining = [];

    /// <summary>Who is missing longest comes first.</summary>
    public IReadOnlyList<SessionProtocol.MissingRow> Rows => [.. _rows.Values.OrderBy(row => row.Since)];

    /// <summary>A host that starts may still see the cluster remove one of these.</summary>
    public IReadOnlyCollection<HostId> Forgotten => _forgotten;

    /// <summary>
    /// It counts from the first word: a host first falls silent, and is removed later. Who has never met it has its name from the others. Above the limit the oldest
    /// makes room.
    /// </summary>
    /// <returns>Whether that is news.</returns>
    public bool Lose(SessionProtocol.MissingRow row)
    {
        _back.Remove(row.Host);
        if (_forgotten.Contains(row.Host))
            return false;
        var isKnown = _rows.TryGetValue(row.Host.Address, out var known) && known.Host == row.Host;
        if (isKnown)
            row = row with { Since = Math.Min(known!.Since, row.Since), NodeName = row.NodeName == row.Host.Address ? known.NodeName : row.NodeName };
        else if (_rows.Count >= HostsMax)
            _rows.Remove(Rows[0].Host.Address);
        _rows[row.Host.Address] = row;
        return !isKnown;
    }

    /// <summary>It answers again, or another run of it does.</summary>
    public void Find(HostId host)
    {
        if (!_draining.Contains(host))
            _forgotten.Remove(host);
        if (_rows.Remove(host.Address))
            Note(host, _back);
    }

    /// <summary>
    /// A host has said its name, for the first time in this run. If neither its address nor its name is missing it is a new one, and has the place of whoever
    /// is missing longest: there are as many copies as before.
    /// </summary>
    /// <param name="wasHere">It was in the cluster before this host: it takes nobody's place.</param>
    public void Meet(HostId host, string nodeName, bool wasHere = false)
    {
        var isBack = _back.Remove(host) | _rows.Remove(host.Address);
        foreach (var (address, _) in _rows.Where(entry => entry.Value.NodeName == nodeName).ToArray())
            isBack |= _rows.Remove(address);
        if (!isBack && !wasHere && _rows.Count > 0)
            Forget(Rows[0].Host);
    }

    /// <summary>It falls silent after that, and is removed from the cluster: both change nothing.</summary>
    public void Forget(HostId host)
    {
        if (_rows.TryGetValue(host.Address, out var known) && known.Host == host)
            _rows.Remove(host.Address);
        Note(host, _forgotten);
    }

    /// <summary>The host itself has said that it leaves for good.</summary>
    public void Drain(HostId host)
    {
        Forget(host);
        Note(host, _draining);
    }

    /// <summary>Above the limit all are forgotten: what that costs is a host that is called missing for too long.</summary>
    private static void Note(HostId host, HashSet<HostId> hosts)
    {
        if (hosts.Count >= HostsMax)
            hosts.Clear();
        hosts.Add(host);
    }
}
