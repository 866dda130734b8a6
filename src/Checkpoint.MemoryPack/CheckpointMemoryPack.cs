using System.Diagnostics.CodeAnalysis;
using MemoryPack;

namespace Checkpoint;

/// <summary>
/// Sections that hold one object each, as MemoryPack's bytes. The types' code is generated (<see cref="MemoryPackableAttribute"/>), so nothing is reflected on and
/// programs may be trimmed. <see cref="CheckpointJson"/> does the same in a form that an operator can read.
/// </summary>
public static class CheckpointMemoryPack
{
    /// <summary>Saves an object, as <see cref="ICheckpoint.SetAsync"/> does its bytes.</summary>
    /// <param name="expiration">As there.</param>
    /// <exception cref="CheckpointException">As of <see cref="ICheckpoint.SetAsync"/>.</exception>
    public static ValueTask SetAsync<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>(
        this ICheckpoint checkpoint, SectionId id, T value, SectionExpiration expiration = default, CancellationToken cancel = default)
        where T : class, IMemoryPackable<T> => checkpoint.SetAsync(id, MemoryPackSerializer.Serialize(value), expiration, cancel: cancel);

    /// <summary>The object that <see cref="SetAsync"/> saved.</summary>
    /// <exception cref="CheckpointException">NOT_EXIST.</exception>
    /// <exception cref="MemoryPackSerializationException">The section holds something else.</exception>
    public static async ValueTask<T> ReadAsync<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>(this ICheckpoint checkpoint, SectionId id, CancellationToken cancel = default)
        where T : class, IMemoryPackable<T> => Parse<T>(id, await checkpoint.ReadAsync(id, cancel: cancel).ConfigureAwait(false));

    /// <summary>As <see cref="ReadAsync"/>, but null when there is no such section, or it is empty as the default section is at first.</summary>
    /// <exception cref="MemoryPackSerializationException">The section holds something else.</exception>
    public static async ValueTask<T?> TryReadAsync<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>(this ICheckpoint checkpoint, SectionId id, CancellationToken cancel = default)
        where T : class, IMemoryPackable<T> => await checkpoint.TryReadAsync(id, cancel: cancel).ConfigureAwait(false) is { IsEmpty: false } bytes ? Parse<T>(id, bytes) : null;

    /// <summary>Changes an object, whatever others do to it at the same time, as <see cref="CheckpointUpdate"/> does its bytes.</summary>
    /// <param name="change">
    /// Makes the new object of the present one, which is null while there is no such section or it is empty. It may be called several times, and the last result is what is saved.
    /// </param>
    /// <param name="expiration">As of <see cref="CheckpointUpdate.UpdateAsync"/>.</param>
    /// <returns>What was saved.</returns>
    /// <exception cref="CheckpointException">As of <see cref="CheckpointUpdate.UpdateAsync"/>.</exception>
    /// <exception cref="MemoryPackSerializationException">The section holds something else.</exception>
    public static async ValueTask<T> UpdateAsync<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>(
        this ICheckpoint checkpoint, SectionId id, Func<T?, T> change, SectionExpiration expiration = default, CancellationToken cancel = default)
        where T : class, IMemoryPackable<T>
    {
        var value = default(T)!;
        await checkpoint.UpdateAsync(
            id,
            bytes => MemoryPackSerializer.Serialize(value = change(bytes.IsEmpty ? null : Parse<T>(id, bytes))),
            expiration,
            cancel).ConfigureAwait(false);
        return value;
    }

    private static T Parse<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>(SectionId id, ReadOnlyMemory<byte> bytes)
        where T : class, IMemoryPackable<T>
    {
        try
        {
            return MemoryPackSerializer.Deserialize<T>(bytes.Span) ?? throw new MemoryPackSerializationException("it is null");
        }
        catch (MemoryPackSerializationException fault)
        {
            throw new MemoryPackSerializationException($"section {id} holds no {typeof(T).Name}: {fault.Message}", fault);
        }
    }
}
