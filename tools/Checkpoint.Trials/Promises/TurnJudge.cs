namespace Checkpoint.Trials.Promises;

/// <summary>Judges the turns of the active programs of one name: one at a time, and with rising fencing numbers. Times are since any one moment. Not thread-safe.</summary>
public sealed class TurnJudge
{
    /// <summary>By so much a timer may be late on a busy machine, which tells a program that its turn is over.</summary>
    private static readonly TimeSpan OverlapMax = TimeSpan.FromSeconds(0.5);

    private readonly HashSet<long> _fencings = [];
    private readonly Dictionary<long, TimeSpan> _active = [];
    private long _highestEnded = long.MinValue;

    public int Turns { get; private set; }

    /// <summary>For how long two took themselves for active at most: one of them had not been told yet that it is not any more.</summary>
    public TimeSpan LongestOverlap { get; private set; }

    /// <returns>What is wrong with it, or null.</returns>
    public string? Begin(long fencing, TimeSpan now)
    {
        Turns++;
        _active[fencing] = now;
        if (!_fencings.Add(fencing))
            return $"two active programs had the fencing number {fencing}";
        return fencing < _highestEnded ? $"fencing number {fencing} came after {_highestEnded}" : null;
    }

    /// <returns>What is wrong with it, or null.</returns>
    public string? End(long fencing, TimeSpan now)
    {
        _highestEnded = Math.Max(_highestEnded, fencing);
        if (!_active.Remove(fencing, out var mine) || _active.Count == 0)
            return null;
        var overlap = now - new[] { mine, _active.Values.Min() }.Max();
        if (overlap > LongestOverlap)
            LongestOverlap = overlap;
        return overlap > OverlapMax ? string.Create(CultureInfo.InvariantCulture, $"two programs were active at once for {overlap.TotalSeconds:0.0} s") : null;
    }
}
