using Checkpoint.Cli.Bench;

namespace Checkpoint.DesignBenchmark;

/// <summary>Measures the paths by turns, so that a change of the machine's speed affects all of them.</summary>
internal sealed class Comparison(IReadOnlyList<WritePath> paths, TimeSpan turn)
{
    public const int Sections = 100;

    private const int SectionBytes = 1024;
    private const int ManyInFlight = 64;

    private readonly Random _random = new(1);

    public async Task RunAsync(int warmUps, int rounds, CancellationToken cancel)
    {
        var samples = paths.ToDictionary(path => path, _ => new List<(Sample One, Sample Many)>());
        for (var round = 1; round <= warmUps + rounds; round++)
        {
            foreach (var path in paths)
            {
                var one = await MeasureAsync(path, 1, cancel);
                var many = await MeasureAsync(path, ManyInFlight, cancel);
                samples[path].Add((one, many));
            }

            var rates = string.Join(' ', paths.Select(path => $"{samples[path][^1].Many.PerSecond,7:N0}"));
            await Console.Error.WriteLineAsync($"{(round <= warmUps ? "warm-up" : "round  ")} {round,2}: {rates} per second", cancel);
        }

        Console.WriteLine($"| Path | 1 in flight: p50 µs | p99 µs | CPU µs | {ManyInFlight} in flight: per second | CPU µs |");
        Console.WriteLine("|---|---:|---:|---:|---:|---:|");
        foreach (var path in paths)
        {
            var one = Medians([.. samples[path].Skip(warmUps).Select(pair => pair.One)]);
            var many = Medians([.. samples[path].Skip(warmUps).Select(pair => pair.Many)]);
            Console.WriteLine($"| {path.Name} | {one.P50:N0} | {one.P99:N0} | {one.Cpu:N0} | {many.PerSecond:N0} | {many.Cpu:N0} |");
        }
    }

    private static Sample Medians(Sample[] samples)
    {
        return new Sample(Of(sample => sample.P50), Of(sample => sample.P99), Of(sample => sample.PerSecond), Of(sample => sample.Cpu));

        double Of(Func<Sample, double> figure) => samples.Select(figure).Order().ElementAt(samples.Length / 2);
    }

    private async Task<Sample> MeasureAsync(WritePath path, int inFlight, CancellationToken cancel)
    {
        var data = new byte[SectionBytes];
        _random.NextBytes(data);
        var cpuBefore = path.Servers.CpuMicroseconds;
        var load = ClosedLoop.RunAsync(
            inFlight, turn, long.MaxValue, TimeProvider.System, (number, _) => path.WriteAsync((int)(number % Sections), data), cancel);
        var (latencies, elapsed) = await load.WaitAsync(cancel);
        var cpu = path.Servers.CpuMicroseconds - cpuBefore;

        for (var section = 0; section < Math.Min(Sections, latencies.Count); section++)
        {
            var stored = await path.ReadAsync(section);
            if (!stored.Span.SequenceEqual(data))
                throw new InvalidOperationException($"{path.Name}: section {section} lacks an acknowledged write.");
        }

        return new Sample(
            latencies.Percentile(50) / 1e3, latencies.Percentile(99) / 1e3, latencies.Count / elapsed.TotalSeconds, cpu / latencies.Count);
    }

    /// <summary>Times are in microseconds. The CPU time is that of the three servers for one write.</summary>
    private sealed record Sample(double P50, double P99, double PerSecond, double Cpu);
}
