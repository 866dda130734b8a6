namespace Checkpoint.Actors.Content;

/// <summary>Constants that must be equal on every node: they decide what replicas apply.</summary>
public static class ContentLimits
{
    /// <summary>A section's content is kept in pages of this size: a small write copies one page at most.</summary>
    public const int PageSizeBytes = 16 * 1024;

    /// <summary>Above this size a checkpoint's section is refused (NO_RESOURCES), whatever max-section-size says.</summary>
    public const long SectionSizeMaxBytes = 64L * 1024 * 1024;

    /// <summary>Patches may grow a paged collection in a Redis database to this size, which no host's memory exceeds.</summary>
    public const long CollectionSizeMaxBytes = 64L << 30;

    /// <summary>Ephemeral sections that one update deletes: as many as a slice of work has elements. More take several.</summary>
    public const int EphemeralAtOnceMax = 64;

    /// <summary>A fill that announces a larger part is refused. A table that fills the largest quota has parts of about 1 MiB.</summary>
    public const int PartSizeMaxBytes = 512 * 1024 * 1024;

    /// <summary>A piece of a fill, encoded: well below the 256 KiB that a link which carries heartbeats takes.</summary>
    public const int ChunkSizeMaxBytes = 128 * 1024;
}
