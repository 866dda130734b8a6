namespace Checkpoint;

/// <summary>
/// Conditions on sections of one checkpoint, and changes that <see cref="ICheckpoint.CommitAsync"/> makes in one update if they all hold.
/// It may have 1,048,576 conditions and 262,144 changes, with one change for each section.
/// Its methods return the transaction itself. Not thread-safe.
/// </summary>
public sealed class CheckpointTransaction
{
    internal List<(SectionId Id, SectionPosition? Position)> Conditions { get; private init; } = [];

    /// <summary>A change with neither data nor an expiration is a deletion.</summary>
    internal List<(SectionId Id, ReadOnlyMemory<byte>? Data, SectionExpiration Expiration)> Changes { get; private init; } = [];

    /// <summary>The question travels in the transaction, so that it passes every handle that wraps another one.</summary>
    internal bool WantsPosition { get; private init; }

    /// <summary>The answer, which the client sets when it has committed the transaction.</summary>
    internal SectionPosition? Position { get; set; }

    /// <summary>Requires that the section is still as it was read.</summary>
    /// <param name="position">From <see cref="ICheckpoint.TryReadSectionAsync"/>; null if that found no section.</param>
    public CheckpointTransaction IfUnchanged(SectionId id, SectionPosition? position)
    {
        Conditions.Add((id, position));
        return this;
    }

    /// <summary>Requires that the section does not exist.</summary>
    public CheckpointTransaction IfAbsent(SectionId id) => IfUnchanged(id, null);

    /// <summary>Sets the section's whole content, whether it exists or not.</summary>
    /// <param name="data">It is not copied, and must not change until the commit has ended.</param>
    /// <param name="expiration">As in <see cref="ICheckpoint.SetAsync"/>.</param>
    public CheckpointTransaction Set(SectionId id, ReadOnlyMemory<byte> data, SectionExpiration expiration = default) =>
        Add(id, data, expiration);

    /// <summary>Deletes the section if it exists.</summary>
    public CheckpointTransaction Delete(SectionId id) => Add(id, null, SectionExpiration.Kept);

    /// <summary>Changes when the section expires. The commit fails with NOT_EXIST if there is no such section.</summary>
    /// <param name="expiration">Null is never.</param>
    public CheckpointTransaction SetExpiration(SectionId id, DateTimeOffset? expiration) => Add(id, null, SectionExpiration.At(expiration));

    internal CheckpointTransaction AskingForPosition() => new() { Conditions = Conditions, Changes = Changes, WantsPosition = true };

    internal CheckpointTransaction Add(SectionId id, ReadOnlyMemory<byte>? data, SectionExpiration expiration)
    {
        Changes.Add((id, data, expiration));
        return this;
    }
}
