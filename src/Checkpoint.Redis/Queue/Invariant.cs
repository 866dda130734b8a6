namespace Checkpoint.Redis;

internal static class Invariant
{
    /// <exception cref="InvalidOperationException">The rule does not hold.</exception>
    public static void Require(bool holds, string rule)
    {
        if (!holds)
            throw new InvalidOperationException($"An invariant of the commit queue is broken: {rule}.");
    }
}
