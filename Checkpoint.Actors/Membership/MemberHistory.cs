using System.Text;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// The memberships that programs are told; pure. A view counts once it serves, since the leases of the hosts that it evicts have then ended, and once all its hosts
/// have introduced themselves. So every host reports the same for the same view.
/// </summary>
internal sealed class MemberHistory(HostId self)
{
    /// <summary>A tracker that is further behind skips views.</summary>
    private const int ViewsMax = 64;

    private readonly Dictionary<HostId, MemberRow> _introduced = [];
    private readonly List<Members> _history = [];
    private View? _adopted;
    private View? _serving;

    /// <summary>Hosts that have yet to be asked who they are.</summary>
    public IEnumerable<HostId> Strangers => _adopted?.Hosts.Where(host => !_introduced.ContainsKey(host)) ?? [];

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
            // A view lists older hosts first, so of two with the same hash the newcomer yields.
            var id = (uint)StableHash.Of(Encoding.UTF8.GetBytes(host.Address)) & int.MaxValue;
            while (id == 0 || rows.Exists(row => row.Id == id))
                id = (id + 1) & int.MaxValue;
            rows.Add(_introduced[host] with { Id = id, Since = since });
        }

        _history.Add(new(view.Number, rows[view.IndexOf(self)].Id, [.. rows.OrderBy(row => row.Id)]));
        if (_history.Count > ViewsMax)
            _history.RemoveAt(0);
        _serving = null;
    }
}
