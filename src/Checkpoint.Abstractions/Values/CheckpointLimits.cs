namespace Checkpoint;

/// <summary>The limits that a checkpoint shall have at least. One that is left out, or is not above the present one, stays as it is.</summary>
public sealed record CheckpointLimits
{
    /// <summary>See <see cref="CheckpointAttributes.MaxSections"/>.</summary>
    public long MaxSections { get; init; }

    /// <summary>See <see cref="CheckpointAttributes.MaxSectionSize"/>.</summary>
    public long MaxSectionSize { get; init; }

    /// <summary>See <see cref="CheckpointAttributes.MaxSectionIdSize"/>.</summary>
    public long MaxSectionIdSize { get; init; }

    /// <summary>See <see cref="CheckpointAttributes.CheckpointSize"/>. It is not enforced, but an open compares it.</summary>
    public long CheckpointSize { get; init; }
}
