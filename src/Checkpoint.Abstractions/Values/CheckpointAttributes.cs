namespace Checkpoint;

/// <summary>
/// What a checkpoint is created with (SaCkptCheckpointCreationAttributesT). The flags are fixed, the retention can be changed, and the
/// limits can be raised. <see cref="ICheckpointClient.OpenOrCreateAsync"/> compares them; <c>checkpoint put</c> creates with these defaults too.
/// </summary>
public sealed record CheckpointAttributes
{
    internal static readonly CheckpointAttributes Default = new();

    /// <summary>Where a write is when it is answered (creationFlags), and whether replicas are only where the checkpoint is open.</summary>
    /// <value>By default <see cref="CreationFlags.WriteAllReplicas"/>: no single host's death loses an answered write.</value>
    public CreationFlags Flags { get; init; } = CreationFlags.WriteAllReplicas;

    /// <summary>How long the checkpoint stays after its last close (retentionDuration); <see cref="ICheckpoint.SetRetentionAsync"/> changes it.</summary>
    /// <value>
    /// 0 or above; by default <see cref="Timeout.InfiniteTimeSpan"/>, which is forever. If you set it, an open raises a shorter retention.
    /// </value>
    public TimeSpan Retention
    {
        get => NamedRetention ?? Timeout.InfiniteTimeSpan;
        init => NamedRetention = value;
    }

    /// <summary>Sections at most (maxSections); one more is NO_SPACE. 1 makes a checkpoint of one section without an id, <see cref="SectionId.Default"/>.</summary>
    /// <value>1 to 4,294,967,295, by default 65,536. Sections that do not exist cost nothing.</value>
    public long MaxSections { get; init; } = 65_536;

    /// <summary>Content of one section at most (maxSectionSize).</summary>
    /// <value>Bytes, by default 1 MiB; <see cref="long.MaxValue"/> is without limit.</value>
    public long MaxSectionSize { get; init; } = 1 << 20;

    /// <summary>Length of a section's id at most (maxSectionIdSize).</summary>
    /// <value>Bytes, by default 256; <see cref="long.MaxValue"/> is without limit.</value>
    public long MaxSectionIdSize { get; init; } = 256;

    /// <summary>What all sections are meant to take together (checkpointSize). Declared for other implementations of the standard, and not enforced.</summary>
    /// <value>Bytes, by default 0; at most <see cref="MaxSections"/> times <see cref="MaxSectionSize"/>.</value>
    public long CheckpointSize { get; init; }

    /// <summary>Null unless the program has set <see cref="Retention"/>.</summary>
    internal TimeSpan? NamedRetention { get; init; }

    private (CreationFlags, TimeSpan, long, long, long, long) Values =>
        (Flags, Retention, MaxSections, MaxSectionSize, MaxSectionIdSize, CheckpointSize);

    /// <summary>Compares the values, whether they were set or are the defaults.</summary>
    public bool Equals(CheckpointAttributes? other) => other is not null && Values == other.Values;

    /// <inheritdoc/>
    public override int GetHashCode() => Values.GetHashCode();

    /// <summary>Why nothing can be created with them; each begins with the property's name.</summary>
    internal IEnumerable<string> Faults()
    {
        if (!Flags.IsLegal())
            yield return $"{nameof(Flags)} = {Flags}, must be one of the three write kinds, with or without {nameof(CreationFlags.Collocated)}";
        if (Retention < TimeSpan.Zero && Retention != Timeout.InfiniteTimeSpan)
            yield return $"{nameof(Retention)} = {Retention}, must be 0 or above";
        if (MaxSections is < 1 or > uint.MaxValue)
            yield return $"{nameof(MaxSections)} = {MaxSections}, must be 1 to {uint.MaxValue}";
        foreach (var (name, bytes) in new[]
            { (nameof(MaxSectionSize), MaxSectionSize), (nameof(MaxSectionIdSize), MaxSectionIdSize), (nameof(CheckpointSize), CheckpointSize) })
            if (bytes < 0)
                yield return $"{name} = {bytes} bytes, must be 0 or above";
        if (MaxSections > 0 && MaxSectionSize >= 0 && CheckpointSize > (Int128)MaxSections * MaxSectionSize)
            yield return $"{nameof(CheckpointSize)} = {CheckpointSize} bytes, must be at most {nameof(MaxSections)} x {nameof(MaxSectionSize)}";
    }
}
