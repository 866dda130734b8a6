using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Migration;

/// <summary>What the cluster can store.</summary>
internal sealed record TargetLimits(int Protocol, long MemoryMaxBytes)
{
    public TreeVersion TreeVersion => RedisKeys.TreeVersionOf(Protocol);

    /// <returns>Why it cannot store a key of this size, or null.</returns>
    public string? ProblemOf(KeyType type, long bytes)
    {
        var most = type == KeyType.Text ? RedisKeys.ValueMaxBytes : RedisKeys.CollectionMaxBytes(Protocol, MemoryMaxBytes);
        if (bytes <= most)
            return null;
        var problem = $"a key may take {most >> 20} MiB";
        if (type == KeyType.Text)
            return problem;
        return Protocol < ProtocolFor.LargeCollections
            ? $"{problem}: upgrade every host, then run 'checkpoint upgrade'"
            : $"{problem}: raise checkpoint.replication.memory-max on all hosts";
    }
}
