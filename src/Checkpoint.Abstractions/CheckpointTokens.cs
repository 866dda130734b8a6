using System.Text.Json.Serialization.Metadata;

namespace Checkpoint;

/// <summary>The calls whose last arguments nobody needs most of the time, with the token right behind the others, where methods of .NET have it.</summary>
public static class CheckpointTokens
{
    // An overload of another extension method names its class: in the form checkpoint.Method(...) the compiler would choose the overload itself.

    /// <inheritdoc cref="ICheckpointClient.OpenOrCreateAsync"/>
    public static ValueTask<ICheckpoint> OpenOrCreateAsync(this ICheckpointClient client, CheckpointName name, CancellationToken cancel) =>
        client.OpenOrCreateAsync(name, cancel: cancel);

    /// <inheritdoc cref="ICheckpointClient.OpenOrCreateAsync"/>
    public static ValueTask<ICheckpoint> OpenOrCreateAsync(this ICheckpointClient client, CheckpointName name, CheckpointAttributes attributes, CancellationToken cancel) =>
        client.OpenOrCreateAsync(name, attributes, cancel: cancel);

    /// <inheritdoc cref="ICheckpointClient.OpenAsync"/>
    public static ValueTask<ICheckpoint> OpenAsync(this ICheckpointClient client, CheckpointName name, CancellationToken cancel) => client.OpenAsync(name, cancel: cancel);

    /// <inheritdoc cref="ICheckpointClient.TryOpenAsync"/>
    public static ValueTask<ICheckpoint?> TryOpenAsync(this ICheckpointClient client, CheckpointName name, CancellationToken cancel) => client.TryOpenAsync(name, cancel: cancel);

    /// <inheritdoc cref="ICheckpoint.SetAsync"/>
    public static ValueTask SetAsync(this ICheckpoint checkpoint, SectionId id, ReadOnlyMemory<byte> data, CancellationToken cancel) =>
        checkpoint.SetAsync(id, data, cancel: cancel);

    /// <inheritdoc cref="CheckpointJson.SetAsync"/>
    public static ValueTask SetAsync<T>(this ICheckpoint checkpoint, SectionId id, T value, JsonTypeInfo<T> type, CancellationToken cancel)
        where T : notnull => CheckpointJson.SetAsync(checkpoint, id, value, type, SectionExpiration.Kept, cancel);

    /// <inheritdoc cref="CheckpointUpdate.UpdateAsync"/>
    public static ValueTask<ReadOnlyMemory<byte>> UpdateAsync(
        this ICheckpoint checkpoint, SectionId id, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> change, CancellationToken cancel) =>
        CheckpointUpdate.UpdateAsync(checkpoint, id, change, SectionExpiration.Kept, cancel);

    /// <inheritdoc cref="CheckpointJson.UpdateAsync"/>
    public static ValueTask<T> UpdateAsync<T>(this ICheckpoint checkpoint, SectionId id, Func<T?, T> change, JsonTypeInfo<T> type, CancellationToken cancel)
        where T : class => CheckpointJson.UpdateAsync(checkpoint, id, change, type, SectionExpiration.Kept, cancel);

    /// <inheritdoc cref="ICheckpoint.TrySetAsync"/>
    public static ValueTask<bool> TrySetAsync(this ICheckpoint checkpoint, SectionId id, ReadOnlyMemory<byte> data, SectionPosition ifPosition, CancellationToken cancel) =>
        checkpoint.TrySetAsync(id, data, ifPosition, cancel: cancel);

    /// <inheritdoc cref="ICheckpoint.CreateSectionAsync"/>
    public static ValueTask<SectionId> CreateSectionAsync(this ICheckpoint checkpoint, SectionId id, ReadOnlyMemory<byte> data, CancellationToken cancel) =>
        checkpoint.CreateSectionAsync(id, data, cancel: cancel);

    /// <inheritdoc cref="ICheckpoint.TryCreateSectionAsync"/>
    public static ValueTask<bool> TryCreateSectionAsync(this ICheckpoint checkpoint, SectionId id, ReadOnlyMemory<byte> data, CancellationToken cancel) =>
        checkpoint.TryCreateSectionAsync(id, data, cancel: cancel);

    /// <inheritdoc cref="ICheckpoint.DeleteSectionAsync"/>
    public static ValueTask DeleteSectionAsync(this ICheckpoint checkpoint, SectionId id, CancellationToken cancel) => checkpoint.DeleteSectionAsync(id, cancel: cancel);

    /// <inheritdoc cref="ICheckpoint.TryDeleteSectionAsync"/>
    public static ValueTask<bool> TryDeleteSectionAsync(this ICheckpoint checkpoint, SectionId id, CancellationToken cancel) =>
        checkpoint.TryDeleteSectionAsync(id, cancel: cancel);

    /// <inheritdoc cref="ICheckpoint.SetExpirationAsync"/>
    public static ValueTask SetExpirationAsync(this ICheckpoint checkpoint, SectionId id, DateTimeOffset? expiration, CancellationToken cancel) =>
        checkpoint.SetExpirationAsync(id, expiration, cancel: cancel);

    /// <inheritdoc cref="ICheckpoint.TrySetExpirationAsync"/>
    public static ValueTask<bool> TrySetExpirationAsync(this ICheckpoint checkpoint, SectionId id, DateTimeOffset? expiration, CancellationToken cancel) =>
        checkpoint.TrySetExpirationAsync(id, expiration, cancel: cancel);

    /// <summary>Reads a whole section.</summary>
    /// <exception cref="CheckpointException">NOT_EXIST.</exception>
    public static ValueTask<ReadOnlyMemory<byte>> ReadAsync(this ICheckpoint checkpoint, SectionId id, CancellationToken cancel) => checkpoint.ReadAsync(id, cancel: cancel);

    /// <summary>Reads a whole section.</summary>
    /// <returns>Null when there is no such section, or it is corrupted.</returns>
    public static ValueTask<ReadOnlyMemory<byte>?> TryReadAsync(this ICheckpoint checkpoint, SectionId id, CancellationToken cancel) => checkpoint.TryReadAsync(id, cancel: cancel);

    /// <inheritdoc cref="ICheckpoint.ReadSectionAsync"/>
    public static ValueTask<SectionContent> ReadSectionAsync(this ICheckpoint checkpoint, SectionId id, CancellationToken cancel) =>
        checkpoint.ReadSectionAsync(id, cancel: cancel);

    /// <inheritdoc cref="ICheckpoint.TryReadSectionAsync"/>
    public static ValueTask<SectionContent?> TryReadSectionAsync(this ICheckpoint checkpoint, SectionId id, CancellationToken cancel) =>
        checkpoint.TryReadSectionAsync(id, cancel: cancel);
}
