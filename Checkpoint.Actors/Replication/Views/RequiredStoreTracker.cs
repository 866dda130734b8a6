using System.Collections.Immutable;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// Computes the required stores of each view that this host proposes. A store stays required until some store was complete in a view after
/// its last one, or until an operator gives it up. So every acknowledged write is in a required store.
/// </summary>
internal sealed class RequiredStoreTracker(HostId self, Heartbeats heartbeats)
{
    private readonly HashSet<Guid> _givenUp = [];

    /// <summary>This host's store; null if it has none.</summary>
    public Func<StoreMetadata?> Own { get; set; } = () => null;

    /// <summary>Omits the store from the next view that this host proposes, unless its host is in that view.</summary>
    public void GiveUp(RequiredStore required) => _givenUp.Add(required.StoreId);

    /// <summary>Whether the view still requires a store that an operator has given up.</summary>
    public bool IsAnyGivenUp(View row) => _givenUp.Count > 0
        && row.RequiredStores.Any(required => _givenUp.Contains(required.StoreId) && !row.Contains(required.Host));

    /// <summary>Forgets given-up stores that the view no longer lists, so one that returns later is required again.</summary>
    public void OnRow(View row) =>
        _givenUp.RemoveWhere(store => !row.RequiredStores.Any(required => required.StoreId == store && !row.Contains(required.Host)));

    public ImmutableArray<RequiredStore> Next(View? latest, IReadOnlyList<HostId> hosts, long number)
    {
        if (Own() is null)
            return [];
        var (before, completeInView) = (latest?.RequiredStores ?? [], 0L);
        List<RequiredStore> next = [];
        foreach (var host in hosts)
        {
            if ((host == self ? Own() : heartbeats.Of(host).Store) is { } store)
            {
                next.Add(new(store.Id, store.Node, host, number, store.WrittenInView));
                completeInView = Math.Max(completeInView, store.CompleteInView);
            }
            else if (before.FirstOrDefault(required => required.Host == host) is { } known)
            {
                next.Add(known with { LastView = number });
            }
        }

        foreach (var required in before)
            if (required.LastView >= completeInView && !_givenUp.Contains(required.StoreId)
                && !next.Exists(member => member.StoreId == required.StoreId))
                next.Add(required);
        return [.. next];
    }
}
