namespace Checkpoint.Protocol;

/// <summary>SaCkptCheckpointCreationAttributesT: fixed when the checkpoint is created (ais-ckpt 2.2).</summary>
/// <param name="CheckpointSize">Bytes; declared, not enforced.</param>
/// <param name="RetentionDuration">Nanoseconds after the last close; <see cref="AisTime.End"/> is for ever. The value at creation.</param>
/// <param name="MaxSections">At least 1; exactly 1 means that the default section exists.</param>
/// <param name="MaxSectionSize">Bytes.</param>
/// <param name="MaxSectionIdSize">Bytes.</param>
public sealed record CreationAttributes(
    CreationFlags Flags,
    ulong CheckpointSize,
    long RetentionDuration,
    uint MaxSections,
    ulong MaxSectionSize,
    ulong MaxSectionIdSize)
{
    /// <summary>On the wire, <see cref="IsLinuxHa"/> is this bit of the flags.</summary>
    internal const uint LinuxHaBit = 1u << 31;

    /// <summary>In 0.9, <c>put</c> and .NET programs gave this retention to a checkpoint unasked.</summary>
    internal const long FormerDefaultRetention = 3600 * AisTime.NanosecondsPerSecond;

    /// <summary>Created through AIS A.01.01: it has a default section beside its named ones, and any declared size. An open does not compare this.</summary>
    public bool IsLinuxHa { get; init; }

    /// <summary>Whether the checkpoint has a section without an id, which exists from its creation.</summary>
    public bool HasDefaultSection => MaxSections == 1 || IsLinuxHa;

    /// <summary>
    /// Created through the library for openais 0.70. That has a default section beside the named ones and takes ids of any size, so the
    /// library sets <see cref="IsLinuxHa"/>, adds one to the sections, and puts 0x70 into the upper half of the id size.
    /// </summary>
    public bool IsOpenAis070 => IsLinuxHa && MaxSectionIdSize >> 32 == 0x70;

    /// <summary>The attributes as the creating program gave them.</summary>
    public CreationAttributes AsDeclared() => !IsOpenAis070 ? this : this with
    {
        IsLinuxHa = false,
        MaxSections = MaxSections == uint.MaxValue ? MaxSections : MaxSections - 1,
        MaxSectionIdSize = MaxSectionIdSize & uint.MaxValue,
    };

    /// <summary>The reason why an Open with these attributes is INVALID_PARAM, or null (ais-ckpt 1.5).</summary>
    public string? Fault()
    {
        if (!Flags.IsLegal())
            return $"creation flags {(uint)Flags} are none of 1, 2, 4, 9, 10, 12";
        if (MaxSections == 0)
            return "max-sections is 0; a checkpoint holds at least one section";
        if (RetentionDuration < 0)
            return $"retention duration {RetentionDuration} ns is negative";
        if (!IsLinuxHa && CheckpointSize > (UInt128)MaxSections * MaxSectionSize)
            return $"checkpoint size {CheckpointSize} is above max-sections {MaxSections} x max-section-size {MaxSectionSize}";
        return null;
    }

    /// <summary>What these have otherwise than others, in words for whoever asked for those: <c>MaxSectionSize 1048576, not 10</c>.</summary>
    public string Differences(CreationAttributes others)
    {
        var differences = new (string Name, object Here, object There)[]
        {
            ("flags", Flags, others.Flags),
            ("CheckpointSize", CheckpointSize, others.CheckpointSize),
            ("Retention", Told(RetentionDuration), Told(others.RetentionDuration)),
            ("MaxSections", MaxSections, others.MaxSections),
            ("MaxSectionSize", MaxSectionSize, others.MaxSectionSize),
            ("MaxSectionIdSize", MaxSectionIdSize, others.MaxSectionIdSize),
        };
        return string.Join(", ", differences.Where(one => !one.Here.Equals(one.There)).Select(one => $"{one.Name} {one.Here}, not {one.There}"));
    }

    private static string Told(long retention) => retention == AisTime.End ? "for ever" : $"{AisTime.ToTimeSpan(retention)}";
}
