namespace Checkpoint.Actors.Diagnostics;

/// <summary>How long something took, counted in buckets. Any thread may count and read; nothing is allocated.</summary>
public sealed class Durations
{
    private static readonly long[] Upper =
    [
        5_000, 10_000, 20_000, 50_000, 100_000, 200_000, 500_000,
        1_000_000, 2_000_000, 5_000_000, 10_000_000, 20_000_000, 50_000_000, 100_000_000, 200_000_000, 500_000_000,
        1_000_000_000, 2_000_000_000, 5_000_000_000, 10_000_000_000,
    ];

    private readonly long[] _counts = new long[Upper.Length + 1];
    private long _sum;

    /// <summary>The largest duration of each bucket but the last, in nanoseconds: 5 microseconds to 10 seconds.</summary>
    public static ReadOnlySpan<long> Bounds => Upper;

    public void Record(long nanoseconds, int times = 1)
    {
        var bucket = 0;
        while (bucket < Upper.Length && nanoseconds > Upper[bucket])
            bucket++;
        Interlocked.Add(ref _counts[bucket], times);
        Interlocked.Add(ref _sum, nanoseconds * times);
    }

    public Spread Read()
    {
        var counts = new long[_counts.Length];
        for (var bucket = 0; bucket < counts.Length; bucket++)
            counts[bucket] = Interlocked.Read(ref _counts[bucket]);
        return new Spread(counts, Interlocked.Read(ref _sum));
    }
}

/// <param name="Counts">One for each of <see cref="Durations.Bounds"/>, and one for what took longer.</param>
/// <param name="Sum">Nanoseconds.</param>
public sealed record Spread(IReadOnlyList<long> Counts, long Sum)
{
    /// <summary>The bound of the first bucket within which this percentage lies; the last bound if none has it, and 0 without counts.</summary>
    public long Percentile(int percent)
    {
        var left = ((Counts.Sum() * percent) + 99) / 100;
        if (left == 0)
            return 0;
        var bucket = 0;
        for (; bucket < Durations.Bounds.Length - 1 && left > Counts[bucket]; bucket++)
            left -= Counts[bucket];
        return Durations.Bounds[bucket];
    }
}
