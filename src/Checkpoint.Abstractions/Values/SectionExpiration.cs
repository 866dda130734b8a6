namespace Checkpoint;

/// <summary>
/// What becomes of a section's expiration time when its content is set. A time and a duration convert to it; so does null, which is never.
/// </summary>
public readonly record struct SectionExpiration
{
    private readonly bool _isChanged;

    private SectionExpiration(DateTimeOffset? time) => (_isChanged, Time) = (true, time);

    /// <summary>A section that exists keeps its expiration time; a new one never expires. The default.</summary>
    public static SectionExpiration Kept => default;

    /// <summary>The section never expires.</summary>
    public static SectionExpiration Never { get; } = new(null);

    /// <summary>Neither <see cref="Never"/>, nor a time or a duration.</summary>
    public bool IsKept => !_isChanged;

    /// <summary>When the service deletes the section; null for <see cref="Never"/>, <see cref="Kept"/> and a duration.</summary>
    public DateTimeOffset? Time { get; }

    /// <summary>What was given to <see cref="After"/>; null for every other expiration.</summary>
    public TimeSpan? Duration { get; private init; }

    /// <summary>
    /// The service deletes the section so long after a host has received the write. Only the hosts' clocks count, not the program's.
    /// </summary>
    /// <param name="duration"><see cref="Timeout.InfiniteTimeSpan"/> is <see cref="Never"/>; so is all above 146 years.</param>
    /// <exception cref="ArgumentOutOfRangeException">It is negative.</exception>
    public static SectionExpiration After(TimeSpan duration)
    {
        if (duration == Timeout.InfiniteTimeSpan)
            return Never;
        ArgumentOutOfRangeException.ThrowIfLessThan(duration, TimeSpan.Zero);
        return Never with { Duration = duration };
    }

    /// <summary>The service deletes the section at that time, by the clock of a host.</summary>
    /// <param name="time">Null is <see cref="Never"/>, as in <see cref="SectionContent.Expiration"/>; so is all from the year 2263 on.</param>
    public static SectionExpiration At(DateTimeOffset? time) => new(time);

    /// <summary><see cref="At"/>.</summary>
    public static implicit operator SectionExpiration(DateTimeOffset? time) => At(time);

    /// <summary><see cref="After"/>.</summary>
    public static implicit operator SectionExpiration(TimeSpan duration) => After(duration);
}
