namespace Checkpoint.Redis;

/// <summary>What a <see cref="CommitQueue"/> reads of its host. No member waits or has an effect.</summary>
internal interface IQueueHost
{
    /// <inheritdoc cref="IRedisHost.HasLease"/>
    bool HasLease { get; }

    /// <summary>It has lacked its lease for longer than a failover takes.</summary>
    bool IsCutOff { get; }

    /// <summary>Null while the checkpoint has to be opened.</summary>
    IKeyReader? Reader { get; }

    /// <summary>Bytes by which the database may grow, as this host has applied it. <see cref="long.MaxValue"/> without a limit.</summary>
    long Room { get; }

    /// <summary>The size to which one collection may grow.</summary>
    long CollectionMaxBytes { get; }
}
