namespace Checkpoint.Protocol;

/// <summary>What a seed adds to its hello for a host that asks as a joining one.</summary>
/// <param name="SharesJournal">
/// The seed's journal has the startup row of the asking host. A copy of a journal has the same cluster id, but not that row.
/// </param>
/// <param name="View">The number of its view; 0 when it is in none.</param>
/// <param name="Proposer">The uid of that view's proposer.</param>
/// <param name="Hosts">How many hosts that view has.</param>
/// <param name="Started">When it started, in nanoseconds since 1970 UTC.</param>
public sealed record SeedAnswer(bool SharesJournal, long View, long Proposer, long Hosts, long Started, bool HasYielded)
{
    /// <summary>Compares only values that all hosts of a view share, so they all get the same result.</summary>
    public bool Outranks(SeedAnswer other) => Rank().CompareTo(other.Rank()) > 0;

    /// <summary>Whether the journal has the seed's view, or has pruned it.</summary>
    public bool IsIn(IReadOnlyList<View> rows) =>
        View == 0 || (rows.Count > 0 && View < rows[0].Number) || rows.Any(row => row.Number == View && row.Proposer.Uid == Proposer);

    private (long, long, long) Rank() => (Hosts, Hosts == 1 ? -Started : 0, Proposer);
}
