namespace Checkpoint;

/// <summary>What becomes of a section's expiration time when its content is set. A time converts to it, and so does null, which is never.</summary>
public readonly record struct SectionExpiration
{
    private readonly bool _isChanged;

    private SectionExpiration(DateTimeOffset? time) => (_isChanged, Time) = (true, time);

    /// <summary>A section that exists keeps its expiration time; a new one never expires. The default.</summary>
    public static SectionExpiration Kept => default;

    /// <summary>The section never expires.</summary>
    public static SectionExpiration Never { get; } = new(null);

    /// <summary>Neither <see cref="Never"/> nor a time.</summary>
    public bool IsKept => !_isChanged;

    /// <summary>When the service deletes the section; null for <see cref="Never"/> and <see cref="Kept"/>.</summary>
    public DateTimeOffset? Time { get; }

    /// <summary>The service deletes the section at that time, by the clock of a host.</summary>
    /// <param name="time">Null is <see cref="Never"/>, as in <see cref="SectionContent.Expiration"/>; so is all from the year 2263 on.</param>
    public static SectionExpiration At(DateTimeOffset? time) => new(time);

    /// <summary><see cref="At"/>.</summary>
    public static implicit operator SectionExpiration(DateTimeOffset? time) => At(time);
}
