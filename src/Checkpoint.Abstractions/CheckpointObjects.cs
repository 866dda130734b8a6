using System.Runtime.CompilerServices;

namespace Checkpoint;

/// <summary>
/// Sections that hold one object each, in the format of a <see cref="SectionCodec{T}"/>. A read of a section that holds something else
/// throws as <see cref="SectionCodec{T}.Decode"/> does. The empty default section holds no object, nor does any empty one in JSON or
/// MemoryPack.
/// </summary>
public static class CheckpointObjects
{
    /// <summary>Saves an object, as <see cref="ICheckpoint.SetAsync"/> does its bytes.</summary>
    public static ValueTask SetAsync<T>(
        this ICheckpoint checkpoint,
        SectionId id,
        T value,
        SectionCodec<T> codec,
        SectionExpiration expiration = default,
        CancellationToken cancel = default)
        where T : notnull => checkpoint.SetAsync(id, NotNull(codec).Encode(value), expiration, cancel: cancel);

    /// <summary>Saves an object if nobody has changed its section since it was read.</summary>
    /// <param name="ifPosition">As a read has told it. Null requires that the section does not exist.</param>
    /// <returns>False if the condition does not hold; nothing was done.</returns>
    public static ValueTask<bool> TrySetAsync<T>(
        this ICheckpoint checkpoint,
        SectionId id,
        T value,
        SectionCodec<T> codec,
        SectionPosition? ifPosition,
        SectionExpiration expiration = default,
        CancellationToken cancel = default)
        where T : notnull
    {
        var data = NotNull(codec).Encode(value);
        return CallSpan.RunAsync(
            nameof(TrySetAsync),
            checkpoint.Name,
            () => CheckpointUpdate.TrySetOrCreateAsync(checkpoint, id, data, ifPosition, expiration, cancel));
    }

    /// <summary>Sets a section to an object, which is encoded at once.</summary>
    public static CheckpointTransaction Set<T>(
        this CheckpointTransaction transaction, SectionId id, T value, SectionCodec<T> codec, SectionExpiration expiration = default)
        where T : notnull => transaction.Set(id, NotNull(codec).Encode(value), expiration);

    /// <summary>Reads a section's object.</summary>
    /// <exception cref="CheckpointException">NOT_EXIST.</exception>
    public static async ValueTask<T> ReadAsync<T>(
        this ICheckpoint checkpoint, SectionId id, SectionCodec<T> codec, CancellationToken cancel = default)
        where T : notnull => NotNull(codec).Decode(id, await checkpoint.ReadAsync(id, cancel: cancel).ConfigureAwait(false));

    /// <summary>Reads a section's object, or null if there is none.</summary>
    public static async ValueTask<T?> TryReadAsync<T>(
        this ICheckpoint checkpoint, SectionId id, SectionCodec<T> codec, CancellationToken cancel = default)
        where T : class => ObjectOf(NotNull(codec), id, await checkpoint.TryReadAsync(id, cancel: cancel).ConfigureAwait(false));

    /// <summary>Reads a section's object with its position, which a conditional write or a transaction takes as it is.</summary>
    /// <returns>The value is null if there is no object, and the position is null if there is no such section.</returns>
    public static async ValueTask<(T? Value, SectionPosition? Position)> TryReadSectionAsync<T>(
        this ICheckpoint checkpoint, SectionId id, SectionCodec<T> codec, CancellationToken cancel = default)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(codec);
        var section = await checkpoint.TryReadSectionAsync(id, cancel: cancel).ConfigureAwait(false);
        return (ObjectOf(codec, id, section?.Data), section?.Position);
    }

    /// <summary>Changes an object, whatever others do to it at the same time, as <see cref="CheckpointUpdate"/> does its bytes.</summary>
    /// <param name="change">
    /// Makes the new object of the present one, which is null if there is none. It may be called several times; its last result is saved.
    /// </param>
    /// <returns>What was saved.</returns>
    public static async ValueTask<T> UpdateAsync<T>(
        this ICheckpoint checkpoint,
        SectionId id,
        Func<T?, T> change,
        SectionCodec<T> codec,
        SectionExpiration expiration = default,
        CancellationToken cancel = default)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(change);
        ArgumentNullException.ThrowIfNull(codec);
        var value = default(T)!;
        await CheckpointUpdate.ChangeAsync(checkpoint, id, Change, expiration, cancel).ConfigureAwait(false);
        return value;

        ReadOnlyMemory<byte> Change(SectionContent? present)
        {
            value = change(ObjectOf(codec, id, present?.Data));
            return codec.Encode(value);
        }
    }

    /// <summary>Yields every object, and again when it has changed, as <see cref="CheckpointFollower.FollowAsync"/> does bytes.</summary>
    /// <returns>The value is null if the section holds no object any more.</returns>
    public static async IAsyncEnumerable<(SectionId Id, T? Value)> FollowAsync<T>(
        this ICheckpoint checkpoint, SectionCodec<T> codec, [EnumeratorCancellation] CancellationToken cancel = default)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(codec);
        await foreach (var section in CheckpointFollower.FollowAsync(checkpoint, cancel).ConfigureAwait(false))
            yield return (section.Id, ObjectOf(codec, section.Id, section.Content?.Data));
    }

    private static T? ObjectOf<T>(SectionCodec<T> codec, SectionId id, ReadOnlyMemory<byte>? content)
        where T : class => content is { } data && !codec.HoldsNothing(id, data) ? codec.Decode(id, data) : null;

    private static SectionCodec<T> NotNull<T>(SectionCodec<T> codec) => codec ?? throw new ArgumentNullException(nameof(codec));
}
