using System.Collections.Immutable;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// What a new view restores from the stores of its hosts. Pure.
/// <code>
///   a host has every saved checkpoint      nothing: the other copies on disk are old, or of deleted checkpoints
///   a keeper is missing                    nothing yet: the view is recovering
///   else                                   of each checkpoint without a full replica, the copy with the highest sequence
/// </code>
/// </summary>
internal static class RestorePlan
{
    private const int SequenceBits = 40;

    /// <summary>Above every sequence of earlier views. So no sequence is used twice, and a store that returns late cannot win.</summary>
    public static long FirstSequence(View view) => view.Number << SequenceBits;

    /// <param name="start">What the full replicas in memory give; they always win.</param>
    /// <param name="logs">One answer of every host of the view, with offers, and with a summary for each full replica.</param>
    /// <param name="wall">Nanoseconds since 1970 UTC.</param>
    public static HostMessage.Start Add(HostMessage.Start start, View view, IReadOnlyDictionary<HostId, HostMessage.Logs> logs, long wall)
    {
        if (logs.Values.Any(answer => answer.IsWhole))
            return start;
        List<Offerer> offerers = [.. view.Hosts.Where(host => logs[host].Offer is not null).Select(host => new Offerer(host, logs[host].Offer!))];
        var completeIn = offerers.Select(offerer => offerer.Store.CompleteIn).DefaultIfEmpty().Max();
        if (Missing(view, offerers, completeIn) is { IsEmpty: false } missing)
            return start with { Missing = missing };

        HashSet<IncarnationId> decided = [.. start.Deleted, .. start.Items.Select(item => item.State.Incarnation)];
        var restored = offerers
            .SelectMany(offerer => offerer.Offer.Copies.Select(copy => new Candidate(offerer, copy)))
            .GroupBy(candidate => candidate.Copy.State.Incarnation)
            .Where(copies => !decided.Contains(copies.Key) && !WasDeleted(copies, completeIn))
            .OrderBy(copies => copies.Key)
            .Select(copies => Item(view, [.. copies], wall));
        return start with { Items = [.. start.Items, .. restored] };
    }

    /// <summary>
    /// A store that was complete in a view has all of earlier views. A damaged store will not return; it is given up if that view was its last, since the
    /// complete one has then been waited for by every acknowledged write too.
    /// </summary>
    private static ImmutableArray<Keeper> Missing(View view, List<Offerer> offerers, long completeIn) =>
    [
        .. view.Keepers.Where(keeper => keeper.LastView >= completeIn
            && !offerers.Exists(offerer => offerer.Store.Id == keeper.Store)
            && !(keeper.LastView == completeIn && offerers.Exists(offerer => offerer.Store.IsSuccessor && offerer.Store.Node == keeper.Node))),
    ];

    /// <summary>It existed before the view in which a store had every checkpoint, and that store lacks it.</summary>
    private static bool WasDeleted(IEnumerable<Candidate> copies, long completeIn) =>
        copies.All(candidate => candidate.Copy.Written < completeIn && candidate.By.Store.CompleteIn < completeIn);

    private static StartItem Item(View view, List<Candidate> copies, long wall)
    {
        var highest = copies.Max(candidate => candidate.Copy.Sequence);
        var winners = copies.FindAll(candidate => candidate.Copy.Sequence == highest);
        var state = winners[0].Copy.State;
        var primary = winners[(int)((uint)state.Name.GetHashCode() % (uint)winners.Count)].By.Host;
        var first = FirstSequence(view);
        return new(state with { NamedOrderer = primary, RestoredAt = wall }, primary, first, primary, [.. winners.Select(winner => new FullHost(winner.By.Host, first))]);
    }

    private sealed record Offerer(HostId Host, StoreOffer Offer)
    {
        public StoreStanding Store => Offer.Store;
    }

    private sealed record Candidate(Offerer By, OfferedCopy Copy);
}
