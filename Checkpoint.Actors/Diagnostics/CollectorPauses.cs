namespace Checkpoint.Actors.Diagnostics;

/// <summary>How long the garbage collector has stopped the process. Pauses between two looks count as one. One thread looks, any may read.</summary>
/// <param name="total">The sum of all pauses so far.</param>
public sealed class CollectorPauses(Func<TimeSpan> total)
{
    private TimeSpan _seen = total();
    private long _longest;

    public Durations Durations { get; } = new();

    /// <value>Nanoseconds.</value>
    public long Longest => Interlocked.Read(ref _longest);

    public void Look()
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
