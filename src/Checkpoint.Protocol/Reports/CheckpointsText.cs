using System.Globalization;

namespace Checkpoint.Protocol;

/// <summary>How log lines and the command line name a set of checkpoints of any size.</summary>
public static class CheckpointsText
{
    private const int NamesMax = 5;

    /// <summary>The names that are shown: the first few in alphabetical order.</summary>
    public static IReadOnlyList<CheckpointName> Sample(IEnumerable<CheckpointName> names) =>
        [.. names.OrderBy(name => name.ToString(), StringComparer.Ordinal).Take(NamesMax)];

    /// <returns>Like <c>7 checkpoints (a, b, c, d, e and 2 more)</c>.</returns>
    public static string Of(int count, IReadOnlyList<CheckpointName> sample)
    {
        var more = count > sample.Count ? string.Create(CultureInfo.InvariantCulture, $" and {count - sample.Count} more") : "";
        return string.Create(CultureInfo.InvariantCulture, $"{count} {(count == 1 ? "checkpoint" : "checkpoints")} ({string.Join(", ", sample)}{more})");
    }
}
