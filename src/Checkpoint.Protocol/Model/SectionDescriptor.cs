namespace Checkpoint.Protocol;

/// <summary>SaCkptSectionStateT (ais-ckpt 2.3).</summary>
public enum SectionState : byte
{
    /// <summary>Its content can be read.</summary>
    Valid = 1,

    /// <summary>Its content is lost; an overwrite heals it.</summary>
    Corrupted = 2,
}

/// <summary>SaCkptSectionDescriptorT.</summary>
/// <param name="ExpirationTime">Nanoseconds since 1970 UTC; <see cref="AisTime.End"/> is never.</param>
/// <param name="Size">Bytes.</param>
/// <param name="LastUpdate">Nanoseconds since 1970 UTC, by create, write or overwrite.</param>
public sealed record SectionDescriptor(SectionId Id, long ExpirationTime, long Size, SectionState State, long LastUpdate);
