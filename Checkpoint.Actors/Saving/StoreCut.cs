using Checkpoint.Actors.Content;
using Checkpoint.Actors.Storage;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Saving;

/// <summary>What one commit of a host's store changes.</summary>
/// <param name="Standing">For the header.</param>
/// <param name="Cluster">For the header.</param>
public sealed record StoreCut(StoreStanding Standing, Guid Cluster, IReadOnlyList<CopyChange> Copies, IReadOnlyList<IncarnationId> Deleted);

/// <summary>Brings the copy of one checkpoint to <paramref name="Sequence"/>.</summary>
/// <param name="PartCount">Of the whole table.</param>
/// <param name="Parts">At least those that differ from the copy. A part that was merged away has a number from <paramref name="PartCount"/> on.</param>
public sealed record CopyChange(IncarnationState State, long Sequence, int PartCount, IReadOnlyList<PartSnapshot> Parts);

/// <summary>What a host found in its store when it started. Whoever gets it owns the tables.</summary>
/// <param name="Cluster">Empty if the store was never written in a view.</param>
public sealed record StoreContents(StoreStanding Standing, Guid Cluster, IReadOnlyList<StoredCopy> Copies)
{
    public void Release()
    {
        foreach (var copy in Copies)
            copy.Table.Release();
    }
}

/// <param name="Written">The view in which it was last written.</param>
public sealed record StoredCopy(IncarnationState State, SectionTable Table, long Written);
