using System.Text;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// The membership history that programs see. Pure. A view is reported once it serves, since the leases of evicted hosts have then expired,
/// and once the details of all its hosts are known. So all hosts report the same members for a view.
/// </summary>
internal sealed class MemberHistory(HostId self)
{
    /// <summary>A tracker that is further behind skips views.</summary>
    private const int ViewsMax = 64;

    private readonly Dictionary<HostId, MemberRow> _introduced = [];
    private readonly List<Members> _history = [];
    private View? _adopted;
    private View? _serving;

    /// <summary>Hosts whose name, address and boot time are not known yet.</summary>
    public IEnumerable<HostId> UnknownHosts => _adopted?.Hosts.Where(host => !_introduced.ContainsKey(host)) ?? [];

    public void OnAdopted(View view) => _adopted = view;

    public void OnServing(long number)
    {
        if (_adopted?.Number != number || Next(0)?.View == number)
            return;
        _serving = _adopted;
        foreach (var gone in _introduced.Keys.Where(host => !_serving.Contains(host)).ToList())
            _introduced.Remove(gone);
        Record();
    }

    public void OnIntroduced(HostId host, string name, string address, long bootTime)
    {
        _introduced[host] = new(0, name, address, bootTime, 0);
        Record();
    }

    /// <param name="after">0: the newest.</param>
    public Members? Next(long after) => after == 0 ? _history.LastOrDefault() : _history.Find(members => members.View > after);

    private void Record()
    {
        if (_serving is not { } view || !view.Hosts.All(_introduced.ContainsKey))
            return;
        List<MemberRow> rows = [];
        foreach (var (host, since) in view.Hosts.Zip(view.Since))
        {
            // A view lists older hosts first, so on a hash collision the newer host takes the next id.
            var id = (uint)StableHash.Of(Encoding.UTF8.GetBytes(host.Address)) & int.MaxValue;
            while (id == 0 || rows.Exists(row => row.Id == id))
                id = (id + 1) & int.MaxValue;
            rows.Add(_introduced[host] with { Id = id, Since = since });
        }

        // A view with the same hosts, such as that of an upgrade, is no change of membership.
        var members = new Members(view.Number, rows[view.IndexOf(self)].Id, [.. rows.OrderBy(row => row.Id)]);
        if (Next(0)?.Rows.SequenceEqual(members.Rows) != true)
            _history.Add(members);
        if (_history.Count > ViewsMax)
            _history.RemoveAt(0);
        _serving = null;
    }
}
