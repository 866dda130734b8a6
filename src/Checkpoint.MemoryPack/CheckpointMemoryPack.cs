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
        where T : class, IMemoryPackable<T> => checkpoint.SetAsync(id, value, Codec<T>(), expiration, cancel);

    /// <summary>The object that <see cref="SetAsync"/> saved.</summary>
    /// <exception cref="CheckpointException">NOT_EXIST.</exception>
    /// <exception cref="MemoryPackSerializationException">The section holds something else.</exception>
    public static ValueTask<T> ReadAsync<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>(
        this ICheckpoint checkpoint, SectionId id, CancellationToken cancel = default)
        where T : class, IMemoryPackable<T> => checkpoint.ReadAsync(id, Codec<T>(), cancel);

    /// <summary>As <see cref="ReadAsync"/>, but null when there is no such section, or it is empty as the default section is at first.</summary>
    /// <exception cref="MemoryPackSerializationException">The section holds something else.</exception>
    public static ValueTask<T?> TryReadAsync<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>(
        this ICheckpoint checkpoint, SectionId id, CancellationToken cancel = default)
        where T : class, IMemoryPackable<T> => checkpoint.TryReadAsync(id, Codec<T>(), cancel);

    /// <summary>Changes an object, whatever others do to it at the same time, as <see cref="CheckpointUpdate"/> does its bytes.</summary>
    /// <param name="change">
    /// Makes the new object of the present one, which is null while there is no such section or it is empty. It may be called several times, and the last result is what is saved.
    /// </param>
    /// <param name="expiration">As of <see cref="CheckpointUpdate.UpdateAsync"/>.</param>
    /// <returns>What was saved.</returns>
    /// <exception cref="CheckpointException">As of <see cref="CheckpointUpdate.UpdateAsync"/>.</exception>
    /// <exception cref="MemoryPackSerializationException">The section holds something else.</exception>
    public static ValueTask<T> UpdateAsync<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>(
        this ICheckpoint checkpoint, SectionId id, Func<T?, T> change, SectionExpiration expiration = default, CancellationToken cancel = default)
        where T : class, IMemoryPackable<T> => checkpoint.UpdateAsync(id, change, Codec<T>(), expiration, cancel);

    /// <inheritdoc cref="CheckpointObjects.TrySetAsync"/>
    public static ValueTask<bool> TrySetAsync<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>(
        this ICheckpoint checkpoint,
        SectionId id,
        T value,
        SectionPosition? ifPosition,
        SectionExpiration expiration = default,
        CancellationToken cancel = default)
        where T : class, IMemoryPackable<T> => checkpoint.TrySetAsync(id, value, Codec<T>(), ifPosition, expiration, cancel);

    /// <inheritdoc cref="CheckpointObjects.Set"/>
    public static CheckpointTransaction Set<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>(
        this CheckpointTransaction transaction, SectionId id, T value, SectionExpiration expiration = default)
        where T : class, IMemoryPackable<T> => transaction.Set(id, value, Codec<T>(), expiration);

    /// <inheritdoc cref="CheckpointObjects.TryReadSectionAsync"/>
    public static ValueTask<(T? Value, SectionPosition? Position)>
        TryReadSectionAsync<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>(
            this ICheckpoint checkpoint, SectionId id, CancellationToken cancel = default)
        where T : class, IMemoryPackable<T> => checkpoint.TryReadSectionAsync(id, Codec<T>(), cancel);

    /// <inheritdoc cref="CheckpointObjects.FollowAsync"/>
    public static IAsyncEnumerable<(SectionId Id, T? Value)>
        FollowAsync<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>(
            this ICheckpoint checkpoint, CancellationToken cancel = default)
        where T : class, IMemoryPackable<T> => checkpoint.FollowAsync(Codec<T>(), cancel);

    /// <summary>The codec that stores objects as MemoryPack's bytes, for the calls that take one.</summary>
    public static SectionCodec<T> Codec<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>()
        where T : class, IMemoryPackable<T> => Of<T>.Codec;

    private static MemoryPackSerializationException FaultOf(string message, Exception? cause)
    {
        const string Advice =
            " If another version of the type has written it, see 'Changing a type' in the README of Checkpoint.MemoryPack.";
        return cause is null ? new(message) : new(message + Advice, cause);
    }

    private static class Of<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T>
        where T : class, IMemoryPackable<T>
    {
        public static readonly SectionCodec<T> Codec =
            new(value => MemoryPackSerializer.Serialize(value), bytes => MemoryPackSerializer.Deserialize<T>(bytes.Span)!)
            {
                IsNeverEmpty = true,
                Fault = FaultOf,
            };
    }
}
