namespace Checkpoint.Protocol;

/// <summary>Some sections in one committed state, which any thread may read while updates go on. It holds memory until it is disposed of.</summary>
public interface ISectionSnapshot : IDisposable
{
    /// <summary>Of the last update that it has.</summary>
    internal long Sequence { get; }

    /// <summary>One step of a scan. The snapshot must have been taken of all sections.</summary>
    internal ScanPage Scan(uint cursor);

    /// <param name="id">One of those for which the snapshot was taken.</param>
    /// <returns>As much of the range as the section has; null if it is corrupted.</returns>
    FoundSection? Read(SectionId id, long offset, int bytes);
}
