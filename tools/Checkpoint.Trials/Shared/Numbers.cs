namespace Checkpoint.Trials;

/// <summary>Statistics, and seeded choices.</summary>
public static class Numbers
{
    /// <summary>Of an even count, the mean of the two in the middle.</summary>
    public static double Median(this IEnumerable<double> values)
    {
        var sorted = values.Order().ToList();
        return (sorted[(sorted.Count - 1) / 2] + sorted[sorted.Count / 2]) / 2;
    }

    public static double Percentile(this IEnumerable<double> values, int percent) =>
        values.Order().ElementAt((int)Math.Ceiling(values.Count() * percent / 100.0) - 1);

    public static T Pick<T>(this Random random, IReadOnlyList<T> items) => items[random.Next(items.Count)];

    public static List<T> Shuffled<T>(this Random random, IEnumerable<T> items) => [.. items.OrderBy(_ => random.Next())];

    public static TimeSpan Seconds(this Random random, double min, double max) =>
        TimeSpan.FromSeconds(min + (random.NextDouble() * (max - min)));
}
