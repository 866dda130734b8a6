namespace Checkpoint.Protocol;

/// <summary>Some sections in one committed state, which any thread may read while updates go on. It holds memory until it is disposed of.</summary>
public interface ISectionSnapshot : IDisposable
{
    /// <param name="id">One of those for which the snapshot was taken.</param>
    /// <returns>As much of the range as the section has; null if it is corrupted.</returns>
    FoundSection? Read(SectionId id, long offset, int bytes);
}
