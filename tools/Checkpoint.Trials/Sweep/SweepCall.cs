namespace Checkpoint.Trials.Sweep;

/// <summary>One row of the sweep: a call, or the few calls that leave the service as they found it.</summary>
/// <param name="Peer">The nearest commands of Redis; null if it has none.</param>
/// <param name="Run">Repeats the call for that long, and returns how many units it has done: calls, or the items of a listing.</param>
internal sealed record SweepCall(string Name, RedisStep? Peer, Func<TimeSpan, Task<long>> Run)
{
    /// <param name="call">Gets the number of the repetition.</param>
    public static SweepCall Of(string name, RedisStep? peer, Func<int, ValueTask> call) => Counting(name, peer, async number =>
    {
        await call(number);
        return 1;
    });

    /// <param name="call">Gets the number of the repetition, and returns its units.</param>
    public static SweepCall Counting(string name, RedisStep? peer, Func<int, ValueTask<int>> call) => new(name, peer, async time =>
    {
        var since = Stopwatch.StartNew();
        var units = 0L;
        for (var number = 0; since.Elapsed < time; number++)
            units += await call(number);
        return units;
    });
}
