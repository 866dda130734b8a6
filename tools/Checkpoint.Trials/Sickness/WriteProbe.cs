using System.Collections.Concurrent;

namespace Checkpoint.Trials.Sickness;

/// <summary>Makes one write at a time with short pauses, and keeps the time of each. Times are seconds since its start.</summary>
public sealed class WriteProbe : IAsyncDisposable
{
    /// <summary>It is below the least delay that a trial injects, and above what a busy machine adds.</summary>
    private const double UsualMax = 0.08;

    /// <summary>Latency counts as usual again when all writes of so many seconds were quick.</summary>
    private const double SteadyFor = 5;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ConcurrentQueue<Write> _writes = new();
    private readonly CancellationTokenSource _over = new();
    private readonly Task _work;

    /// <param name="write">Gets the number of the write, and returns whether it was acknowledged.</param>
    public WriteProbe(Func<int, Task<bool>> write) => _work = RunAsync(write);

    public double Now => _clock.Elapsed.TotalSeconds;

    public IEnumerable<int> Acknowledged => _writes.Where(write => write.IsOk).Select(write => write.Number);

    /// <returns>How long after that time the latency became usual; null if it has not yet.</returns>
    public double? UsualAfter(double since)
    {
        var usualFrom = since;
        foreach (var write in _writes.Where(write => write.EndedAt > since))
        {
            if (!write.IsUsual)
                usualFrom = write.EndedAt;
            else if (write.EndedAt - usualFrom >= SteadyFor)
                return usualFrom - since;
        }

        return null;
    }

    /// <summary>The longest time without an acknowledged write, including one that still lasts.</summary>
    public double LongestGap(double since)
    {
        List<double> times = [since, .. _writes.Where(write => write.IsOk && write.EndedAt > since).Select(write => write.EndedAt), Now];
        return times.Zip(times.Skip(1), (one, next) => next - one).Max();
    }

    public string Describe(double since) => UsualAfter(since) is { } time
        ? $"usual latency after {time:0.0} s, longest gap {LongestGap(since):0.00} s"
        : $"still slow after {Now - since:0} s, longest gap {LongestGap(since):0.00} s";

    public ValueTask DisposeAsync() => _over.EndAsync(_work);

    private async Task RunAsync(Func<int, Task<bool>> write)
    {
        for (var number = 0; ; number++)
        {
            var began = Now;
            var isOk = await write(number).WaitAsync(_over.Token);
            _writes.Enqueue(new(number, Now, isOk, IsUsual: isOk && Now - began < UsualMax));
            await Task.Delay(Pause, TimeProvider.System, _over.Token);
        }
    }

    private sealed record Write(int Number, double EndedAt, bool IsOk, bool IsUsual);
}
