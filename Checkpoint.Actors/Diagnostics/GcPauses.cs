namespace Checkpoint.Actors.Diagnostics;

/// <summary>
/// Measures garbage collector pauses by sampling. Pauses between two samples count as one. One thread samples; any thread may read.
/// </summary>
/// <param name="total">The sum of all pauses so far.</param>
public sealed class GcPauses(Func<TimeSpan> total)
{
    private TimeSpan _seen = total();
    private long _longest;

    public Durations Durations { get; } = new();

    /// <value>Nanoseconds.</value>
    public long Longest => Interlocked.Read(ref _longest);

    public void Sample()
    {
        var now = total();
        if (now == _seen)
            return;
        var pause = (now - _seen).Ticks * TimeSpan.NanosecondsPerTick;
        _seen = now;
        Durations.Record(pause);
        Interlocked.Exchange(ref _longest, Math.Max(_longest, pause));
    }
}
