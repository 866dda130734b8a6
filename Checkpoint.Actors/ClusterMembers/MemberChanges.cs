using System.Text;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.ClusterMembers;

/// <summary>Adds one change to a <see cref="MemberLog"/>: it chooses the change's number and the ids of new members. Pure.</summary>
internal static class MemberChanges
{
    public const int RelaysMax = 1000;

    /// <summary>A tracker that is further behind skips changes.</summary>
    public const int ChangesMax = 256;

    /// <summary>Departed members count too, so this bounds the size of a log in which many relays come and go at once.</summary>
    private const int MembersMax = 4 * RelaysMax;

    /// <summary>
    /// Each view of the hosts has so many numbers. The log does not outlive the hosts, and the views do, so the numbers still rise after all
    /// hosts have restarted.
    /// </summary>
    private const long NumbersPerView = 1_000_000;

    /// <param name="hosts">Has all hosts of the view.</param>
    /// <param name="wanted">The relays that should be members.</param>
    /// <returns>Null if the members would stay the same, as in the view of an upgrade.</returns>
    public static MemberLog? Apply(MemberLog log, View view, IReadOnlyDictionary<HostId, NodeFacts> hosts, IReadOnlyList<MemberRelay> wanted)
    {
        var before = log.Current.ToList();
        var hostNames = view.Hosts.Select(host => hosts[host].Name).ToHashSet();
        var runs = wanted.Where(relay => !hostNames.Contains(relay.Facts.Name)).Select(relay => relay.Run).ToHashSet();
        var staying = before.FindAll(member => member.Host is null ? runs.Contains(member.RelayRun) : view.Contains(member.Host));
        var newHosts = view.Hosts.Where(host => !staying.Exists(member => member.Host == host)).ToList();

        // The names of members that leave now are taken too, so that a restart of a relay is always two changes.
        var taken = hostNames.Union(before.Select(member => member.Facts.Name)).ToHashSet();
        var room = RelaysMax - staying.Count(member => member.Host is null);
        var newRelays = wanted.Where(relay => !taken.Contains(relay.Facts.Name)).DistinctBy(relay => relay.Facts.Name).Take(room).ToList();
        if (staying.Count == before.Count && newHosts.Count == 0 && newRelays.Count == 0)
            return null;

        var number = Math.Max(log.Last + 1, view.Number * NumbersPerView);
        var leaving = before.Except(staying).ToHashSet();
        var members = log.Members.Select(member => leaving.Contains(member) ? member with { Until = number } : member).ToList();
        var ids = staying.Select(member => member.Id).ToHashSet();
        foreach (var host in newHosts)
            members.Add(new(TakeId(host.Address, ids), hosts[host], Since: number, host, RelayRun: 0, From: number));
        foreach (var (run, facts) in newRelays)
            members.Add(new(TakeId($"relay {facts.Name}", ids), facts, Since: number, Host: null, run, From: number));
        return Shortened([.. log.Numbers, number], members);
    }

    /// <summary>On a hash collision the newer member takes the next id.</summary>
    private static uint TakeId(string key, HashSet<uint> taken)
    {
        var id = (uint)StableHash.Of(Encoding.UTF8.GetBytes(key)) & int.MaxValue;
        while (id == 0 || taken.Contains(id))
            id = (id + 1) & int.MaxValue;
        taken.Add(id);
        return id;
    }

    private static MemberLog Shortened(List<long> numbers, List<LoggedMember> members)
    {
        while (numbers.Count > ChangesMax || members.Count > MembersMax)
        {
            numbers.RemoveAt(0);
            members.RemoveAll(member => member.Until <= numbers[0]);
        }

        return new(numbers, members);
    }
}
