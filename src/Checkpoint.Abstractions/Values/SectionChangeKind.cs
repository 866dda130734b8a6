namespace Checkpoint;

/// <summary>What happened to a section.</summary>
public enum SectionChangeKind : byte
{
    /// <summary>The section is new.</summary>
    Created = 1,

    /// <summary>Some of its bytes were written; it may have grown.</summary>
    Written = 2,

    /// <summary>Its whole content was replaced.</summary>
    Overwritten = 3,

    /// <summary>A program deleted it.</summary>
    Deleted = 4,

    /// <summary>Its expiration time came, and the service deleted it.</summary>
    Expired = 5,

    /// <summary>An ephemeral section is deleted because its owner is no more.</summary>
    OwnerEnded = 6,
}
