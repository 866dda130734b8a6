using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Checkpoint;

/// <summary>
/// Sections that hold one object each, as JSON. The types' metadata comes from a <see cref="System.Text.Json.Serialization.JsonSerializerContext"/>, so nothing
/// is reflected on and programs may be trimmed. For all that is small or changes often, bytes are faster.
/// </summary>
public static class CheckpointJson
{
    /// <summary>Saves an object, as <see cref="ICheckpoint.SetAsync"/> does its bytes.</summary>
    /// <param name="type">For example <c>AppJson.Default.Order</c>.</param>
    /// <param name="expiration">As there.</param>
    /// <exception cref="CheckpointException">As of <see cref="ICheckpoint.SetAsync"/>.</exception>
    public static ValueTask SetAsync<T>(
        this ICheckpoint checkpoint, SectionId id, T value, JsonTypeInfo<T> type, SectionExpiration expiration = default, CancellationToken cancel = default)
        where T : notnull => CheckpointObjects.SetAsync<T>(checkpoint, id, value, type, expiration, cancel);

    /// <summary>The object that <see cref="SetAsync"/> saved.</summary>
    /// <exception cref="CheckpointException">NOT_EXIST.</exception>
    /// <exception cref="JsonException">The section holds something else.</exception>
    public static ValueTask<T> ReadAsync<T>(
        this ICheckpoint checkpoint, SectionId id, JsonTypeInfo<T> type, CancellationToken cancel = default)
        where T : notnull => CheckpointObjects.ReadAsync<T>(checkpoint, id, type, cancel);

    /// <summary>As <see cref="ReadAsync"/>, but null when there is no such section, or it is empty as the default section is at first.</summary>
    /// <exception cref="JsonException">The section holds something else.</exception>
    public static ValueTask<T?> TryReadAsync<T>(
        this ICheckpoint checkpoint, SectionId id, JsonTypeInfo<T> type, CancellationToken cancel = default)
        where T : class => CheckpointObjects.TryReadAsync<T>(checkpoint, id, type, cancel);

    /// <summary>Changes an object, whatever others do to it at the same time, as <see cref="CheckpointUpdate"/> does its bytes.</summary>
    /// <param name="change">
    /// Makes the new object of the present one, which is null while there is no such section or it is empty. It may be called several times, and the last result is what is saved.
    /// </param>
    /// <param name="expiration">As of <see cref="CheckpointUpdate.UpdateAsync"/>.</param>
    /// <returns>What was saved.</returns>
    /// <exception cref="CheckpointException">As of <see cref="CheckpointUpdate.UpdateAsync"/>.</exception>
    /// <exception cref="JsonException">The section holds something else.</exception>
    public static ValueTask<T> UpdateAsync<T>(
        this ICheckpoint checkpoint, SectionId id, Func<T?, T> change, JsonTypeInfo<T> type, SectionExpiration expiration = default, CancellationToken cancel = default)
        where T : class => CheckpointObjects.UpdateAsync<T>(checkpoint, id, change, type, expiration, cancel);

    /// <inheritdoc cref="CheckpointObjects.TrySetAsync"/>
    public static ValueTask<bool> TrySetAsync<T>(
        this ICheckpoint checkpoint,
        SectionId id,
        T value,
        JsonTypeInfo<T> type,
        SectionPosition? ifPosition,
        SectionExpiration expiration = default,
        CancellationToken cancel = default)
        where T : notnull => CheckpointObjects.TrySetAsync<T>(checkpoint, id, value, type, ifPosition, expiration, cancel);

    /// <inheritdoc cref="CheckpointObjects.Set"/>
    public static CheckpointTransaction Set<T>(
        this CheckpointTransaction transaction, SectionId id, T value, JsonTypeInfo<T> type, SectionExpiration expiration = default)
        where T : notnull => CheckpointObjects.Set<T>(transaction, id, value, type, expiration);

    /// <inheritdoc cref="CheckpointObjects.TryReadSectionAsync"/>
    public static ValueTask<(T? Value, SectionPosition? Position)> TryReadSectionAsync<T>(
        this ICheckpoint checkpoint, SectionId id, JsonTypeInfo<T> type, CancellationToken cancel = default)
        where T : class => CheckpointObjects.TryReadSectionAsync<T>(checkpoint, id, type, cancel);

    /// <inheritdoc cref="CheckpointObjects.FollowAsync"/>
    public static IAsyncEnumerable<(SectionId Id, T? Value)> FollowAsync<T>(
        this ICheckpoint checkpoint, JsonTypeInfo<T> type, CancellationToken cancel = default)
        where T : class => CheckpointObjects.FollowAsync<T>(checkpoint, type, cancel);
}
