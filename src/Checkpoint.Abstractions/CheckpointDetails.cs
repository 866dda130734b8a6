namespace Checkpoint;

/// <summary>One checkpoint, as <see cref="ICheckpointClient.DescribeAsync"/> tells it.</summary>
public sealed record CheckpointDetails
{
    /// <summary>The name.</summary>
    public required CheckpointName Name { get; init; }

    /// <summary>Which life of the name this is.</summary>
    public required IncarnationId Incarnation { get; init; }

    /// <summary>By the clock of a host.</summary>
    public DateTimeOffset Created { get; init; }

    /// <summary>As at creation, but with the present limits.</summary>
    public CheckpointAttributes Attributes { get; init; } = new();

    /// <summary>The present one; <see cref="Timeout.InfiniteTimeSpan"/> is for ever.</summary>
    public TimeSpan Retention { get; init; }

    /// <summary>The sum of the section sizes.</summary>
    public long UsedBytes { get; init; }

    /// <summary>The default section counts.</summary>
    public int SectionCount { get; init; }

    /// <summary>Of these, those whose content is lost.</summary>
    public int CorruptedSections { get; init; }

    /// <summary>Handles that are open, in the whole cluster.</summary>
    public int Openers { get; init; }

    /// <summary>Of these, those that may read.</summary>
    public int Readers { get; init; }

    /// <summary>Of these, those that may write.</summary>
    public int Writers { get; init; }

    /// <summary>The number of its latest change, as in <see cref="CheckpointChange.Position"/>.</summary>
    public long Position { get; init; }

    /// <summary>The <c>node-name</c> of the host that orders its changes.</summary>
    public string Orderer { get; init; } = "";

    /// <summary>The host that answers could not apply an update, and has no content of it any more.</summary>
    public bool IsSetAside { get; init; }

    /// <summary>Where its replicas are.</summary>
    public IReadOnlyList<ReplicaInfo> Replicas { get; init; } = [];
}

/// <summary>A checkpoint's copy on one host.</summary>
/// <param name="NodeName">The host's <c>node-name</c>.</param>
/// <param name="IsActive">What is asked of an asynchronous checkpoint goes to this one.</param>
/// <param name="IsFull">It has everything; else it is being filled.</param>
public sealed record ReplicaInfo(string NodeName, bool IsActive, bool IsFull);
