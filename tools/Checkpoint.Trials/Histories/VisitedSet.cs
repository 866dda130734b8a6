namespace Checkpoint.Trials.Histories;

/// <summary>
/// The configurations that were tried: which calls are in order, and the state they made. Kept as 128 bits each, so that two of ten million are taken for
/// one another less often than once in 10^24 checks.
/// </summary>
internal sealed class VisitedSet
{
    private readonly HashSet<UInt128> _seen = [];

    /// <summary>A number for a call; those of a set of calls are joined by exclusive or, in whatever order.</summary>
    public static UInt128 HashOf(int call) => new(Mix((2 * (ulong)call) + 1), Mix(~(ulong)call));

    /// <param name="calls">The hash of the set.</param>
    /// <returns>False when it was there already.</returns>
    public bool Add(UInt128 calls, int state, int optional, int before)
    {
        var states = ((ulong)(uint)state << 32) | (uint)before;
        return _seen.Add(calls ^ new UInt128(Mix(states), Mix(Mix(states) + (uint)optional)));
    }

    /// <summary>SplitMix64: each bit of the value changes half of the result's.</summary>
    private static ulong Mix(ulong value)
    {
        value += 0x9E3779B97F4A7C15;
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }
}
