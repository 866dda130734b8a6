using Checkpoint.Protocol;

namespace Checkpoint.Actors.Saving;

/// <summary>Whether a host may start with the store that it found. Pure.</summary>
public static class StoreRules
{
    /// <summary>D4. With such a journal, view numbers and therefore sequences would be used twice, and deletions would be forgotten.</summary>
    /// <param name="newest">The journal's newest view; null if it has none.</param>
    /// <returns>Null if it may start.</returns>
    public static string? Refusal(StoreContents store, View? newest) => store.Standing.Written switch
    {
        0 => null,
        _ when newest is null => $"it is of cluster {store.Cluster}, and the journal is empty",
        _ when newest.Cluster != store.Cluster => $"it is of cluster {store.Cluster}, and the journal of cluster {newest.Cluster}",
        var written when written > newest.Number => $"it was written in view {written}, and the journal ends at view {newest.Number}",
        _ => null,
    };

    /// <summary>A store that was rolled back, or copied from another host, needs a new id. Its copies still count, but it does not stand for the original.</summary>
    /// <returns>Null if it keeps its id.</returns>
    public static string? WhyAnother(StoreStanding store, string node, View? newest)
    {
        if (store.Node != node)
            return $"it was written by {store.Node}";
        return newest?.Keepers.FirstOrDefault(keeper => keeper.Store == store.Id) is { } known && known.Written > store.Written
            ? $"it is of view {store.Written}, and had reached view {known.Written}"
            : null;
    }
}
