namespace Checkpoint.Protocol.Collections;

/// <summary>Allocates the pages of one section. Page 0 is the header. Not thread-safe.</summary>
internal interface IPageSpace
{
    /// <summary>The oldest format that can store these extents.</summary>
    TreeVersion Version { get; }

    int Pages { get; }

    int UsedPages { get; }

    /// <summary>The pages that are neither used nor listed as free.</summary>
    int LostPages { get; }

    Extent Take(int pages);

    /// <param name="extent">Null for a node that was never stored.</param>
    void Free(Extent? extent);

    /// <summary>Adds the writes that store whatever does not fit in the header. Nothing may be taken afterwards.</summary>
    void Spill(List<(long Offset, ReadOnlyMemory<byte> Data)> writes);

    /// <summary>Writes the end of the header.</summary>
    void Write(WireWriter to);

    /// <param name="used">The extents of all nodes.</param>
    void Verify(List<Extent> used);
}
