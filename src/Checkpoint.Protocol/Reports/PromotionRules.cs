namespace Checkpoint.Protocol;

/// <summary>What a promotion may do with a checkpoint that its target has already.</summary>
internal enum Replacement
{
    /// <summary>No program has written it.</summary>
    Free,

    /// <summary>It takes <c>--replace</c>.</summary>
    OnRequest,

    /// <summary>A program may have written it since an earlier attempt, whose options were not meant for those writes.</summary>
    Refused,
}

/// <summary>The earlier attempts of a promotion.</summary>
/// <param name="BeganAt">Nanoseconds since 1970 UTC.</param>
/// <param name="Importers">Their sessions at the target, as far as the mirror knows them.</param>
internal sealed record EarlierAttempts(long BeganAt, IReadOnlyList<SessionId> Importers);

/// <summary>A name that the mirror has, and that the target may have written. Times are nanoseconds since 1970 UTC.</summary>
/// <param name="ChangedAt">When the target has last created or written its checkpoint.</param>
/// <param name="CopiedAt">When the mirrored cluster has created its own.</param>
internal sealed record SharedCheckpoint(CheckpointName Name, long ChangedAt, long CopiedAt);

/// <summary>Keeps a promotion from undoing writes. An empty checkpoint proves nothing, because programs may have emptied it.</summary>
internal static class PromotionRules
{
    /// <param name="earlier">Null in the first attempt.</param>
    public static Replacement Judge(WriteHistory writes, EarlierAttempts? earlier)
    {
        if (!writes.MayHaveWrites)
            return Replacement.Free;
        if (earlier is null)
            return Replacement.OnRequest;
        if (writes.IsOnlyBy(earlier.Importers))
            return Replacement.Free;
        return writes.MayHaveWritesAfter(earlier.BeganAt) ? Replacement.Refused : Replacement.OnRequest;
    }

    /// <summary>
    /// Tells a target's own checkpoints from those that it has handed over. The new site creates those after the last write at the old one.
    /// Both sites can also create a name after the move, in either order.
    /// </summary>
    /// <param name="moved">The names that the target has recorded as moved to the mirrored cluster.</param>
    public static List<CheckpointName> OwnContent(List<SharedCheckpoint> shared, HashSet<CheckpointName> moved)
    {
        // An old site has no record if it has not learned of the move, or has forgotten it. The oldest copy then tells the time.
        var movedAt = shared.Select(one => one.CopiedAt).DefaultIfEmpty().Min();
        return [.. shared.Where(IsOwn).Select(one => one.Name)];

        bool IsOwn(SharedCheckpoint one) =>
            moved.Count == 0 ? one.ChangedAt > movedAt : !moved.Contains(one.Name) || one.ChangedAt > one.CopiedAt;
    }
}
