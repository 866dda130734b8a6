namespace Checkpoint.Cli.Top;

/// <summary>What happened between two samples of one host.</summary>
public sealed class TopRates
{
    /// <summary>What this program asks.</summary>
    private const string Own = "administration";

    private readonly double _seconds;
    private readonly IReadOnlyList<long> _bounds;
    private readonly Dictionary<IncarnationId, double> _updates;

    public TopRates(TopSample before, TopSample now)
    {
        _seconds = Math.Max(now.At - before.At, 1) / (double)AisTime.NanosecondsPerSecond;
        _bounds = now.Activity.Bounds;
        var positions = before.Activity.Updates.ToDictionary(row => row.Incarnation, row => row.Position);
        _updates = now.Activity.Updates.ToDictionary(row => row.Incarnation, row => Math.Max(0, row.Position - positions.GetValueOrDefault(row.Incarnation)) / _seconds);
        var earlier = before.Activity.Calls.ToDictionary(row => (row.Call, row.Code), row => row.Counts);
        Calls =
        [
            .. now.Activity.Calls.Where(row => row.Call != Own)
                .Select(row => (row.Call, row.Code, Counts: Since(row.Counts, earlier.GetValueOrDefault((row.Call, row.Code)))))
                .GroupBy(row => row.Call)
                .Select(group => Of(group.Key, [.. group.Select(row => (row.Code, row.Counts))]))
                .Where(call => call.PerSecond > 0)
                .OrderByDescending(call => call.PerSecond),
        ];
    }

    /// <summary>Those that there were, the most frequent first.</summary>
    public IReadOnlyList<CallRate> Calls { get; }

    /// <summary>Updates a second of one checkpoint, by any client of the cluster.</summary>
    public double UpdatesOf(IncarnationId incarnation) => _updates.GetValueOrDefault(incarnation);

    private static long[] Since(IReadOnlyList<long> now, IReadOnlyList<long>? before) =>
        [.. now.Select((count, bucket) => Math.Max(0, count - (before?[bucket] ?? 0)))]; // A host that has started anew counts from 0.

    private CallRate Of(string call, IReadOnlyList<(AisStatus Code, long[] Counts)> codes)
    {
        var all = new long[_bounds.Count + 1];
        foreach (var (_, counts) in codes)
            for (var bucket = 0; bucket < all.Length; bucket++)
                all[bucket] += counts[bucket];
        var failed = codes.Where(code => code.Code != AisStatus.Ok).Sum(code => code.Counts.Sum());
        return new CallRate(call, all.Sum() / _seconds, failed / _seconds, Percentile(all, 0.5), Percentile(all, 0.99));
    }

    /// <returns>The bound of the bucket that it lies in; null: above them all.</returns>
    private long? Percentile(long[] counts, double part)
    {
        var wanted = counts.Sum() * part;
        var seen = 0L;
        for (var bucket = 0; bucket < _bounds.Count; bucket++)
        {
            seen += counts[bucket];
            if (seen >= wanted)
                return _bounds[bucket];
        }

        return null;
    }
}

/// <param name="FailedPerSecond">Those of them that ended with another code than OK.</param>
/// <param name="P50">Nanoseconds that half of them took at most; null: longer than the host counts.</param>
/// <param name="P99">The same of 99 in 100.</param>
public sealed record CallRate(string Call, double PerSecond, double FailedPerSecond, long? P50, long? P99);
