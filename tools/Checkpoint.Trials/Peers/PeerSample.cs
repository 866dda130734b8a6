namespace Checkpoint.Trials.Peers;

/// <summary>One measurement of one service, or the medians of several.</summary>
public sealed record PeerSample(double P50Microseconds, double P99Microseconds, double OperationsPerSecond)
{
    /// <summary>Processor time of the three servers for one operation, including any that they spend polling.</summary>
    public double CpuMicroseconds { get; init; }

    /// <summary>Each value by itself.</summary>
    public static PeerSample MedianOf(IReadOnlyCollection<PeerSample> samples) => new(
        samples.Select(sample => sample.P50Microseconds).Median(),
        samples.Select(sample => sample.P99Microseconds).Median(),
        samples.Select(sample => sample.OperationsPerSecond).Median())
    {
        CpuMicroseconds = samples.Select(sample => sample.CpuMicroseconds).Median(),
    };

    public static PeerSample Of(IReadOnlyCollection<TimeSpan> latencies, TimeSpan elapsed) => new(
        Numbers.Median(latencies.Select(latency => latency.TotalMicroseconds)),
        latencies.Select(latency => latency.TotalMicroseconds).Percentile(99),
        latencies.Count / elapsed.TotalSeconds);

    /// <summary>What <c>measure.c</c> prints.</summary>
    /// <exception cref="FormatException">It is something else.</exception>
    public static PeerSample Parse(string line)
    {
        var words = line.Split(' ');
        if (words.Length < 4)
            throw new FormatException($"no measurement: {line}");
        var buckets = words.Skip(3).Select(word => word.Split(':')).Select(pair => (Value: Number(pair[0]), Count: Number(pair[^1]))).ToList();
        var operations = buckets.Sum(bucket => bucket.Count);
        return new PeerSample(Percentile(50), Percentile(99), operations * 1e9 / Number(words[0]));

        double Percentile(int percent)
        {
            var below = 0L;
            return buckets.First(bucket => (below += bucket.Count) * 100 >= operations * percent).Value / 1000.0;
        }
    }

    /// <param name="cpu">What the servers used during this measurement and its warm-up.</param>
    public PeerSample WithCpu(TimeSpan cpu, TimeSpan duration) =>
        this with { CpuMicroseconds = cpu.TotalMicroseconds / (OperationsPerSecond * (PeerOptions.WarmUp + duration).TotalSeconds) };

    private static long Number(string word) => long.Parse(word, NumberStyles.None, CultureInfo.InvariantCulture);
}
