using Checkpoint.Actors.Content;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Store;

/// <summary>The changes that one transaction makes to a host's store.</summary>
/// <param name="Metadata">For the header.</param>
/// <param name="Cluster">For the header.</param>
public sealed record WriteBatch(
    StoreMetadata Metadata, Guid Cluster, IReadOnlyList<CheckpointDelta> Checkpoints, IReadOnlyList<IncarnationId> Deleted)
{
    /// <summary>It has every checkpoint in full, and replaces a store that was damaged while its host ran.</summary>
    public bool IsRewrite { get; init; }

    /// <summary>It tests the disk of a host on probation, and fails unless there is room to catch up.</summary>
    public bool IsTest { get; init; }

    /// <summary>After this batch, the store has all updates of the earlier files of its <see cref="RedoLog"/>.</summary>
    public long FirstRedoFile { get; init; }
}

/// <summary>Brings one stored checkpoint up to <paramref name="Sequence"/>.</summary>
/// <param name="PartCount">The number of parts of the whole table.</param>
/// <param name="Parts">
/// At least the parts that differ from the stored ones. A part that was merged away has a number of <paramref name="PartCount"/> or above.
/// </param>
public sealed record CheckpointDelta(IncarnationState State, long Sequence, int PartCount, IReadOnlyList<PartSnapshot> Parts);

/// <summary>The parts of a checkpoint that keep its oldest change rows alive. The store reads nothing, so a later batch has to bring them.</summary>
/// <param name="Due">Those for the next batch, because the change rows take too much.</param>
/// <param name="Oldest">Those to begin with once the checkpoint is idle.</param>
public sealed record PartRewrites(IReadOnlyList<int> Due, IReadOnlyList<int> Oldest)
{
    /// <summary>About 2 MiB.</summary>
    public const int OldestMax = 32;
}

/// <summary>What a host read from its store at startup. The receiver owns the tables.</summary>
/// <param name="Cluster">Empty if the store was never written in a view.</param>
public sealed record StoreContents(StoreMetadata Metadata, Guid Cluster, IReadOnlyList<StoredCheckpoint> Checkpoints)
{
    /// <summary>The checkpoints include these updates.</summary>
    public RedoReplay Redo { get; init; } = RedoReplay.None;

    public void Release()
    {
        foreach (var checkpoint in Checkpoints)
            checkpoint.Table.Release();
    }
}

/// <param name="WrittenInView">The view in which it was last written.</param>
public sealed record StoredCheckpoint(IncarnationState State, SectionTable Table, long WrittenInView);
