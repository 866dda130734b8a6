namespace Checkpoint.Protocol;

/// <summary>What one checkpoint takes on one host.</summary>
/// <param name="Expiring">The sections that have an expiration time.</param>
/// <param name="Bytes">As <c>checkpoint.replication.memory-max</c> counts them.</param>
public readonly record struct ContentUsage(int Sections, int Expiring, long Bytes)
{
    /// <summary>Of the used pages of its largest collection; 0 if none is near 64 MiB or above. It is not sent to clients.</summary>
    public long CollectionBytes { get; init; }
}
