using System.Collections.Immutable;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// Names the keepers of the views that this host proposes. A store stays a keeper until a store has been complete in a later view than its last, or an operator
/// gives it up. So whatever was acknowledged is in the store of a keeper.
/// </summary>
internal sealed class Keepers(HostId self, Heartbeats heartbeats)
{
    private readonly HashSet<Guid> _givenUp = [];

    /// <summary>This host's store; null if it has none.</summary>
    public Func<StoreStanding?> Own { get; set; } = () => null;

    /// <summary>The next row that this host proposes leaves it out, unless its host is in that view.</summary>
    public void GiveUp(Keeper keeper) => _givenUp.Add(keeper.Store);

    /// <summary>Whether the row still names a store that an operator has given up.</summary>
    public bool IsAnyGivenUp(View row) => _givenUp.Count > 0 && row.Keepers.Any(keeper => _givenUp.Contains(keeper.Store) && !row.Contains(keeper.Host));

    /// <summary>A store that returns later is a keeper like any other.</summary>
    public void OnRow(View row) => _givenUp.RemoveWhere(store => !row.Keepers.Any(keeper => keeper.Store == store && !row.Contains(keeper.Host)));

    public ImmutableArray<Keeper> Next(View? latest, IReadOnlyList<HostId> hosts, long number)
    {
        if (Own() is null)
            return [];
        var (before, completeIn) = (latest?.Keepers ?? [], 0L);
        List<Keeper> next = [];
        foreach (var host in hosts)
        {
            if ((host == self ? Own() : heartbeats.Of(host).Store) is { } store)
            {
                next.Add(new(store.Id, store.Node, host, number, store.Written));
                completeIn = Math.Max(completeIn, store.CompleteIn);
            }
            else if (before.FirstOrDefault(keeper => keeper.Host == host) is { } known)
            {
                next.Add(known with { LastView = number });
            }
        }

        foreach (var keeper in before)
            if (keeper.LastView >= completeIn && !_givenUp.Contains(keeper.Store) && !next.Exists(member => member.Store == keeper.Store))
                next.Add(keeper);
        return [.. next];
    }
}
