namespace Checkpoint.Protocol;

/// <summary>How a host passes content to an export. Each record is a u32 length, one of these kinds, and its fields.</summary>
public enum StoreDumpRecord : byte
{
    /// <summary>
    /// Name, attributes with the present limits, retention and creation time; then the limits at creation, if they were raised. Earlier
    /// releases skip those. Its sections follow.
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

    /// <summary>The name of a checkpoint that has, or once had, tagged sections. Only the dump of a store has these, before all other records.</summary>
    TaggedCheckpoint,

    /// <summary>As <see cref="TaggedCheckpoint"/>, for a checkpoint that has Redis streams or a <see cref="LargeSection"/>.</summary>
    Version3Checkpoint,

    /// <summary>
    /// The size of the next section, which is above 64 MiB and goes on in records of the kind <see cref="Piece"/>. Earlier releases take
    /// any unknown record for a section. This one is too short for that, so their export fails.
    /// </summary>
    LargeSection,

    /// <summary>The next bytes of a large section.</summary>
    Piece,

    /// <summary>As <see cref="TaggedCheckpoint"/>, for a checkpoint whose limits were raised.</summary>
    RaisedCheckpoint,
}
