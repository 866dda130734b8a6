using System.Collections.Immutable;
using System.Globalization;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// The fields that a seed adds to its hello when the request has <see cref="Asked"/>. Earlier releases ignore that key and add nothing.
/// </summary>
/// <param name="SharesJournal">
/// The seed's journal has the startup row of the asking host. A copy of a journal has the same cluster id, but not that row.
/// </param>
/// <param name="View">The number of its view; 0 when it is in none.</param>
/// <param name="Proposer">The uid of that view's proposer.</param>
/// <param name="Hosts">How many hosts that view has.</param>
/// <param name="Started">When it started, in nanoseconds since 1970 UTC.</param>
public sealed record SeedAnswer(bool SharesJournal, long View, long Proposer, long Hosts, long Started, bool HasYielded)
{
    public static readonly HostLimit Asked = new("asks a seed", "yes");

    private const string Key = "as a seed";

    public HostLimit ToLimit() => new(
        Key, string.Create(CultureInfo.InvariantCulture, $"{(SharesJournal ? 1 : 0)} {View} {Proposer} {Hosts} {Started} {(HasYielded ? 1 : 0)}"));

    /// <returns>Null when the hello has none.</returns>
    public static SeedAnswer? Of(ImmutableArray<HostLimit> limits)
    {
        var numbers = (limits.FirstOrDefault(limit => limit.Key == Key)?.Value ?? "").Split(' ')
            .Select(word => long.TryParse(word, CultureInfo.InvariantCulture, out var number) ? number : (long?)null).ToArray();
        return numbers is [{ } shares, { } view, { } proposer, { } hosts, { } started, { } yielded, ..]
            ? new SeedAnswer(shares != 0, view, proposer, hosts, started, yielded != 0)
            : null;
    }

    /// <summary>Compares only values that all hosts of a view share, so they all get the same result.</summary>
    public bool Outranks(SeedAnswer other) => Rank().CompareTo(other.Rank()) > 0;

    /// <summary>Whether the journal has the seed's view, or has pruned it.</summary>
    public bool IsIn(IReadOnlyList<View> rows) =>
        View == 0 || (rows.Count > 0 && View < rows[0].Number) || rows.Any(row => row.Number == View && row.Proposer.Uid == Proposer);

    private (long, long, long) Rank() => (Hosts, Hosts == 1 ? -Started : 0, Proposer);
}
