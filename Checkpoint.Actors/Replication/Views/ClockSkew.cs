using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// By how much another host's wall clock is ahead of ours, as NTP estimates it: the answer to a heartbeat says what the other clock showed, and that was
/// half the round trip ago, give or take the other half. Of the last answers the one that was fastest counts.
/// </summary>
internal sealed class ClockSkew
{
    /// <summary>Answers: below a second of heartbeats, so that a clock that is set is soon known to be.</summary>
    internal const int SamplesMax = 8;

    /// <summary>Clocks that NTP keeps differ by less.</summary>
    private const long CorrectionMin = 20 * AisTime.NanosecondsPerMillisecond;

    private readonly Queue<Sample> _samples = new(SamplesMax + 1);

    /// <summary>Null before the first answer.</summary>
    public Sample? Best { get; private set; }

    /// <summary>The offset if it is worth correcting, and else 0.</summary>
    public long Correction => Best is { } best && Math.Abs(best.Offset) - best.Error > CorrectionMin ? best.Offset : 0;

    /// <summary>Nanoseconds from a heartbeat to its answer, the median of the last ones; null before the first.</summary>
    public long? RoundTrip => _samples.Count == 0 ? null : 2 * _samples.Select(sample => sample.Error).Order().ElementAt(_samples.Count / 2);

    /// <summary>The log says that the clocks differ.</summary>
    public bool IsWarnedOf { get; set; }

    /// <summary>Monotonic; before it the log is not warned again.</summary>
    public long QuietUntil { get; set; } = long.MinValue;

    /// <param name="sentAt">When the heartbeat left, by our monotonic clock.</param>
    /// <param name="theirWall">What the other wall clock showed as it answered.</param>
    /// <param name="now">When the answer came, by our monotonic clock.</param>
    /// <param name="ourWall">The same by our wall clock.</param>
    public void Add(long sentAt, long theirWall, long now, long ourWall)
    {
        var half = (now - sentAt) / 2;
        _samples.Enqueue(new Sample(theirWall - (ourWall - half), half));
        if (_samples.Count > SamplesMax)
            _samples.Dequeue();
        Best = _samples.Peek();
        foreach (var sample in _samples)
            if (sample.Error < Best.Error)
                Best = sample;
    }

    /// <param name="Offset">Nanoseconds: the other wall clock minus ours.</param>
    /// <param name="Error">Nanoseconds by which <paramref name="Offset"/> may be wrong, either way.</param>
    internal sealed record Sample(long Offset, long Error);
}
