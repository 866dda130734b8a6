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
        where T : notnull => checkpoint.SetAsync(id, JsonSerializer.SerializeToUtf8Bytes(value, type), expiration, cancel: cancel);

    /// <summary>The object that <see cref="SetAsync"/> saved.</summary>
    /// <exception cref="CheckpointException">NOT_EXIST.</exception>
    /// <exception cref="JsonException">The section holds something else.</exception>
    public static async ValueTask<T> ReadAsync<T>(this ICheckpoint checkpoint, SectionId id, JsonTypeInfo<T> type, CancellationToken cancel = default)
        where T : notnull => Parse(id, await checkpoint.ReadAsync(id, cancel: cancel).ConfigureAwait(false), type);

    /// <summary>As <see cref="ReadAsync"/>, but null when there is no such section, or it is empty as the default section is at first.</summary>
    /// <exception cref="JsonException">The section holds something else.</exception>
    public static async ValueTask<T?> TryReadAsync<T>(this ICheckpoint checkpoint, SectionId id, JsonTypeInfo<T> type, CancellationToken cancel = default)
        where T : class => await checkpoint.TryReadAsync(id, cancel: cancel).ConfigureAwait(false) is { IsEmpty: false } json ? Parse(id, json, type) : null;

    /// <summary>Changes an object, whatever others do to it at the same time, as <see cref="CheckpointUpdate"/> does its bytes.</summary>
    /// <param name="change">
    /// Makes the new object of the present one, which is null while there is no such section or it is empty. It may be called several times, and the last result is what is saved.
    /// </param>
    /// <param name="expiration">As of <see cref="CheckpointUpdate.UpdateAsync"/>.</param>
    /// <returns>What was saved.</returns>
    /// <exception cref="CheckpointException">As of <see cref="CheckpointUpdate.UpdateAsync"/>.</exception>
    /// <exception cref="JsonException">The section holds something else.</exception>
    public static async ValueTask<T> UpdateAsync<T>(
        this ICheckpoint checkpoint, SectionId id, Func<T?, T> change, JsonTypeInfo<T> type, SectionExpiration expiration = default, CancellationToken cancel = default)
        where T : class
    {
        var value = default(T)!;
        await checkpoint.UpdateAsync(
            id,
            json => JsonSerializer.SerializeToUtf8Bytes(value = change(json.IsEmpty ? null : Parse(id, json, type)), type),
            expiration,
            cancel).ConfigureAwait(false);
        return value;
    }

    private static T Parse<T>(SectionId id, ReadOnlyMemory<byte> json, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(json.Span, type) ?? throw new JsonException("it is null");
        }
        catch (JsonException fault)
        {
            throw new JsonException($"section {id} holds no {typeof(T).Name}: {fault.Message}", fault);
        }
    }
}
