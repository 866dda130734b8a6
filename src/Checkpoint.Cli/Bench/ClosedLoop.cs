namespace Checkpoint.Cli.Bench;

/// <summary>
/// A closed loop: each of so many workers starts its next operation when its last one has ended. Ends at the earlier of a time and a
/// number of operations; what is on its way then is waited for and counts. A worker that the machine starts late does one operation all
/// the same, so that a measurement is never empty.
/// </summary>
public static class ClosedLoop
{
    /// <param name="operation">Gets the operation's number, from 0, each once.</param>
    public static async Task<(LatencyHistogram Latencies, TimeSpan Elapsed)> RunAsync(
        int outstanding, TimeSpan duration, long operationsMax, TimeProvider clock, Func<long, CancellationToken, ValueTask> operation, CancellationToken cancel)
    {
        var next = -1L;
        var histograms = Enumerable.Range(0, outstanding).Select(_ => new LatencyHistogram()).ToList();
        var startedAt = clock.GetTimestamp();
        await Task.WhenAll(histograms.Select(latencies => Task.Run(() => WorkAsync(latencies), cancel)));
        var elapsed = clock.GetElapsedTime(startedAt);
        var merged = new LatencyHistogram();
        histograms.ForEach(merged.Add);
        return (merged, elapsed);

        async Task WorkAsync(LatencyHistogram latencies)
        {
            do
            {
                var number = Interlocked.Increment(ref next);
                if (number >= operationsMax)
                    break;
                var begun = clock.GetTimestamp();
                await operation(number, cancel);
                latencies.Record(clock.GetElapsedTime(begun).Ticks * 100);
            }
            while (clock.GetElapsedTime(startedAt) < duration);
        }
    }
}
