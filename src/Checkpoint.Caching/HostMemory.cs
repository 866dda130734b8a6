using Checkpoint.Protocol;

namespace Checkpoint.Caching;

/// <summary>The memory-max of a host, what all content takes of it, and the caches' part.</summary>
/// <param name="Hosts">Each host of the view may use only its part of another one's free memory.</param>
internal sealed record HostMemory(long MaxBytes, long UsedBytes, int Hosts)
{
    /// <summary>The default memory-max, for a service that tells none, such as that of Checkpoint.Testing.</summary>
    public const long DefaultMaxBytes = 2L << 30;

    /// <summary>What a server may write between two looks at the sizes.</summary>
    public long StepBytes => MaxBytes / 256;

    /// <summary>Half of the memory, less one step for each of eight servers. Eviction begins here.</summary>
    public long CachesMaxBytes => (MaxBytes / 2) - (8 * StepBytes);

    private long GrowthMaxBytes => MaxBytes - MemoryReserve.Of(MaxBytes);

    /// <summary>Whether lack of memory explains that the hosts refuse a write. Updates that are under way take a little too.</summary>
    public bool IsFullFor(long bytes) => MissingFor(bytes) > -GrowthMaxBytes / 20;

    /// <summary>What has to be freed before the hosts take a write; negative if they have room.</summary>
    public long MissingFor(long bytes) => UsedBytes + (Hosts * bytes) - GrowthMaxBytes;
}
