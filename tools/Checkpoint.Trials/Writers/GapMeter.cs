namespace Checkpoint.Trials.Writers;

/// <param name="Longest">The longest time without an acknowledged write.</param>
/// <param name="Until">When that was over, as the hosts' logs tell the time.</param>
/// <param name="Slowest">The longest that an acknowledged write took. Only the writer in C measures it.</param>
public sealed record Gap(TimeSpan Longest, int Writes, DateTimeOffset Until, TimeSpan Slowest = default);

/// <summary>The longest time between two acknowledged writes of one client. Thread-safe.</summary>
public sealed class GapMeter
{
    private readonly Lock _gate = new();
    private readonly Stopwatch _sinceLast = Stopwatch.StartNew();
    private Gap _gap = new(TimeSpan.Zero, 0, default);

    public void Acknowledged()
    {
        lock (_gate)
        {
            _gap = WithOpenGap() with { Writes = _gap.Writes + 1 };
            _sinceLast.Restart();
        }
    }

    /// <summary>Since the last call of this; the gap that is still open counts.</summary>
    public Gap Take()
    {
        lock (_gate)
        {
            var gap = WithOpenGap();
            _gap = new(TimeSpan.Zero, 0, default);
            return gap;
        }
    }

    private Gap WithOpenGap() =>
        _sinceLast.Elapsed > _gap.Longest ? _gap with { Longest = _sinceLast.Elapsed, Until = TimeProvider.System.GetUtcNow() } : _gap;
}
