namespace Checkpoint.Protocol;

/// <summary>For the <c>Verify</c> methods of the state machines, which tests and the simulation call after each step.</summary>
internal static class Invariant
{
    /// <exception cref="InvalidOperationException">It does not hold.</exception>
    public static void Require(bool holds, string invariant)
    {
        if (!holds)
            throw new InvalidOperationException($"An invariant is broken: {invariant}.");
    }
}
