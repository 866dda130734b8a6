namespace Checkpoint.Protocol;

/// <summary>How a host passes content to an export. Each record is a u32 length, one of these kinds, and its fields.</summary>
public enum StoreDumpRecord : byte
{
    /// <summary>
    /// Name, attributes with the present limits, retention and creation time; then the limits at creation, if they were raised.
    /// Its sections follow.
    /// </summary>
    Checkpoint = 1,

    /// <summary>Id, expiration time and content.</summary>
    Section,

    /// <summary>A corrupted section; no fields.</summary>
    Corrupted,

    /// <summary>An ephemeral section; no fields.</summary>
    Ephemeral,

    /// <summary>A <see cref="SectionTag"/>, then the fields of a <see cref="Section"/>.</summary>
    TaggedSection,

    /// <summary>The size of the next section, which is above 64 MiB and goes on in records of the kind <see cref="Piece"/>.</summary>
    LargeSection = 8,

    /// <summary>The next bytes of a large section.</summary>
    Piece,
}
