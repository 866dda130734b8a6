namespace Checkpoint.Protocol;

/// <summary>A deadline on its way to another host, or in the journal for a later run: what remains of it counts anew where it is read.</summary>
public static class Remaining
{
    /// <returns>Nanoseconds, not negative; <see cref="AisTime.End"/> of a deadline that never comes.</returns>
    public static long Of(long deadline, long now) => deadline == AisTime.End ? AisTime.End : Math.Max(0, Saturating.Subtract(deadline, now));

    /// <returns>The deadline by the clock that says <paramref name="now"/>; <see cref="AisTime.End"/> stays what it is.</returns>
    /// <exception cref="WireFormatException">Less than nothing remains.</exception>
    public static long From(long remaining, long now) =>
        remaining < 0 ? throw new WireFormatException($"{remaining} ns remain until a deadline")
        : remaining == AisTime.End ? AisTime.End
        : Saturating.Add(now, remaining);
}
