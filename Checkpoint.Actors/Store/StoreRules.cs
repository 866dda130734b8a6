using Checkpoint.Protocol;

namespace Checkpoint.Actors.Store;

/// <summary>Whether a host may start with the store that it found. Pure.</summary>
public static class StoreRules
{
    /// <summary>Below this protocol, a cluster without a <c>checkpoint.store.level</c> had no stores.</summary>
    private const int FirstProtocolWithDefaultStores = 11;

    /// <summary>
    /// A cluster of an older protocol may have run without stores, and ignored this one, whose content is then stale. Another host may
    /// already have raised that cluster, so the views since then count only if they have had a store of this node.
    /// </summary>
    /// <param name="views">Those that the journal keeps, the oldest first.</param>
    public static bool WasIgnored(StoreContents store, string node, IReadOnlyList<View> views)
    {
        var (id, written) = (store.Metadata.Id, store.Metadata.WrittenInView);
        var last = views.LastOrDefault(view =>
            view.RequiredStores.IsEmpty || view.RequiredStores.Any(required => required.Node == node || required.StoreId == id));
        return last is { RequiredStores.IsEmpty: true, Protocol: < FirstProtocolWithDefaultStores }
            && written > 0
            && (store.Cluster != last.Cluster || written <= last.Number);
    }

    /// <summary>
    /// D4: the journal must be of the store's cluster, and not older than the store. Otherwise view numbers and sequences would be used
    /// twice, and deletions would be forgotten.
    /// </summary>
    /// <param name="newest">The journal's newest view; null if it has none.</param>
    /// <returns>Null if it may start.</returns>
    public static string? Refusal(StoreContents store, View? newest) => store.Metadata.WrittenInView switch
    {
        0 => null,
        _ when newest is null => $"it is of cluster {store.Cluster}, and the journal is empty",
        _ when newest.Cluster != store.Cluster => $"it is of cluster {store.Cluster}, and the journal of cluster {newest.Cluster}",
        var written when written > newest.Number => $"it was written in view {written}, and the journal ends at view {newest.Number}",
        _ => null,
    };

    /// <summary>What the journal knows of this store; null if no restore needs it.</summary>
    public static RequiredStore? Required(StoreMetadata store, View? newest) =>
        newest?.RequiredStores.FirstOrDefault(required => required.StoreId == store.Id);

    /// <summary>Its last host joined a view after the store was last written. So it is an older copy, or that host ended at once.</summary>
    public static bool LacksLastRun(StoreMetadata store, View? newest) =>
        Required(store, newest) is { } required && newest!.IndexOf(required.Host) is >= 0 and var index
        && newest.Since[index] > store.WrittenInView;

    /// <summary>
    /// A store that has lost its last commits never returns, like a damaged one. What is left can be restored, but cannot vouch for the
    /// writes of its last view.
    /// </summary>
    public static StoreMetadata WithoutLastCommits(StoreMetadata store) =>
        store with { ReplacesDamaged = true, CompleteInView = Math.Clamp(store.WrittenInView - 1, 0, store.CompleteInView) };

    /// <summary>
    /// A store that was rolled back, or copied from another host, needs a new id. Its checkpoints can still be restored, but it cannot
    /// replace the original as a required store.
    /// </summary>
    /// <returns>Null if it keeps its id.</returns>
    public static string? WhyNeedsNewId(StoreMetadata store, string node, View? newest)
    {
        if (store.Node != node)
            return $"it was written by {store.Node}";
        var known = Required(store, newest);
        return known is not null && known.WrittenInView > store.WrittenInView
            ? $"it is of view {store.WrittenInView}, and had reached view {known.WrittenInView}"
            : null;
    }
}
