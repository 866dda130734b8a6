using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Migration;

/// <summary>What the cluster can store.</summary>
internal sealed record TargetLimits(long MemoryMaxBytes)
{
    /// <returns>Why it cannot store a key of this size, or null.</returns>
    public string? ProblemOf(KeyType type, long bytes)
    {
        var most = type == KeyType.Text ? RedisKeys.ValueMaxBytes : RedisKeys.CollectionMaxBytes(MemoryMaxBytes);
        if (bytes <= most)
            return null;
        var problem = $"a key may take {most >> 20} MiB";
        return type == KeyType.Text ? problem : $"{problem}: raise checkpoint.replication.memory-max on all hosts";
    }
}
