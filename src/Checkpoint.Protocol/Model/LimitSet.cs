namespace Checkpoint.Protocol;

/// <summary>The creation attributes that can be raised, as a program declares them. In a request, 0 leaves a limit as it is.</summary>
internal sealed record LimitSet(uint MaxSections = 0, ulong MaxSectionSize = 0, ulong MaxSectionIdSize = 0, ulong CheckpointSize = 0)
{
    public static LimitSet Of(CreationAttributes attributes)
    {
        var declared = attributes.AsDeclared();
        return new(declared.MaxSections, declared.MaxSectionSize, declared.MaxSectionIdSize, declared.CheckpointSize);
    }

    /// <summary>The advice at the end of a refusal.</summary>
    public static string HowToRaise(string option) => $"raise the limit with 'checkpoint raise NAME {option}' or RaiseLimitsAsync";

    public bool Covers(LimitSet other) => Max(other) == this;

    public LimitSet Max(LimitSet other) => new(
        Math.Max(MaxSections, other.MaxSections),
        Math.Max(MaxSectionSize, other.MaxSectionSize),
        Math.Max(MaxSectionIdSize, other.MaxSectionIdSize),
        Math.Max(CheckpointSize, other.CheckpointSize));

    public LimitSet Min(LimitSet other) => new(
        Math.Min(MaxSections, other.MaxSections),
        Math.Min(MaxSectionSize, other.MaxSectionSize),
        Math.Min(MaxSectionIdSize, other.MaxSectionIdSize),
        Math.Min(CheckpointSize, other.CheckpointSize));

    /// <summary>Those attributes with these limits. The marks of <see cref="CreationAttributes.IsOpenAis070"/> are kept.</summary>
    public CreationAttributes ApplyTo(CreationAttributes attributes)
    {
        var sized = attributes with { MaxSectionSize = MaxSectionSize, CheckpointSize = CheckpointSize };
        if (!attributes.IsOpenAis070)
            return sized with { MaxSections = MaxSections, MaxSectionIdSize = MaxSectionIdSize };
        return sized with
        {
            MaxSections = uint.CreateSaturating(MaxSections + 1L),
            MaxSectionIdSize = (attributes.MaxSectionIdSize & ~(ulong)uint.MaxValue) | uint.CreateSaturating(MaxSectionIdSize),
        };
    }

    /// <summary>Each limit that is higher than the other's, with the name of its property and its option of the command line.</summary>
    public IEnumerable<(string Name, string Option, ulong Value, ulong Other)> Above(LimitSet other)
    {
        (string Name, string Option, ulong Value, ulong Other)[] all =
        [
            (nameof(MaxSections), "--max-sections", MaxSections, other.MaxSections),
            (nameof(MaxSectionSize), "--max-section-size", MaxSectionSize, other.MaxSectionSize),
            (nameof(MaxSectionIdSize), "--max-section-id-size", MaxSectionIdSize, other.MaxSectionIdSize),
            (nameof(CheckpointSize), "--size", CheckpointSize, other.CheckpointSize),
        ];
        return all.Where(limit => limit.Value > limit.Other);
    }
}
