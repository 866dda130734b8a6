using Checkpoint.Client.Compatibility;
using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>An open checkpoint with the former signatures and results. <see cref="ICheckpoint"/> replaces it.</summary>
[Obsolete("Use ICheckpoint.", DiagnosticId = Obsoletions.Id)]
public sealed class CheckpointHandle : IAsyncDisposable
{
    private readonly SessionCheckpoint _checkpoint;

    /// <param name="opened">From a <see cref="CheckpointClient"/>.</param>
    internal CheckpointHandle(ICheckpoint opened) => _checkpoint = (SessionCheckpoint)opened;

    /// <inheritdoc cref="ICheckpoint.Name"/>
    public CheckpointName Name => _checkpoint.Name;

    /// <inheritdoc cref="ICheckpoint.Incarnation"/>
    public IncarnationId Incarnation => _checkpoint.Incarnation;

    /// <inheritdoc cref="ICheckpoint.Attributes"/>
    public CreationAttributes CreationAttributes => _checkpoint.ExactAttributes;

    /// <inheritdoc cref="ICheckpoint.CreateSectionAsync"/>
    public ValueTask<SectionId> CreateSectionAsync(
        SectionId id, ReadOnlyMemory<byte> data = default, DateTimeOffset? expiration = null, CancellationToken cancel = default) =>
        _checkpoint.CreateSectionAsync(id, data, expiration, cancel);

    /// <summary>Deletes a section.</summary>
    public ValueTask DeleteSectionAsync(SectionId id, CancellationToken cancel = default) => _checkpoint.DeleteSectionAsync(id, null, cancel);

    /// <summary>Sets when the service deletes a section; null is never.</summary>
    public ValueTask SetExpirationAsync(SectionId id, DateTimeOffset? expiration, CancellationToken cancel = default) =>
        _checkpoint.SetExpirationAsync(id, expiration, null, cancel);

    /// <inheritdoc cref="ICheckpoint.WriteAsync(SectionId, long, ReadOnlyMemory{byte}, CancellationToken)"/>
    public ValueTask WriteAsync(SectionId id, long offset, ReadOnlyMemory<byte> data, CancellationToken cancel = default) =>
        _checkpoint.WriteAsync(id, offset, data, cancel);

    /// <inheritdoc cref="ICheckpoint.WriteAsync(IReadOnlyList{WriteElement}, CancellationToken)"/>
    public ValueTask WriteAsync(IReadOnlyList<WriteElement> elements, CancellationToken cancel = default) =>
        _checkpoint.WriteAsync(elements, cancel);

    /// <inheritdoc cref="ICheckpoint.OverwriteAsync"/>
    public ValueTask OverwriteAsync(SectionId id, ReadOnlyMemory<byte> data, CancellationToken cancel = default) =>
        _checkpoint.OverwriteAsync(id, data, cancel);

    /// <inheritdoc cref="ICheckpoint.ReadAsync(SectionId, long, long, CancellationToken)"/>
    public ValueTask<ReadOnlyMemory<byte>> ReadAsync(
        SectionId id, long offset = 0, long size = ReadElement.Whole, CancellationToken cancel = default) =>
        _checkpoint.ReadAsync(id, offset, size, cancel);

    /// <inheritdoc cref="ICheckpoint.ReadAsync(IReadOnlyList{ReadElement}, CancellationToken)"/>
    public ValueTask<IReadOnlyList<ReadOnlyMemory<byte>>> ReadAsync(IReadOnlyList<ReadElement> elements, CancellationToken cancel = default) =>
        _checkpoint.ReadAsync(elements, cancel);

    /// <inheritdoc cref="ICheckpoint.SectionsAsync"/>
    public IAsyncEnumerable<SectionDescriptor> SectionsAsync(
        SectionsChosen chosen = SectionsChosen.Any, DateTimeOffset? time = null, CancellationToken cancel = default) =>
        _checkpoint.DescriptorsAsync(chosen, time, cancel);

    /// <summary>
    /// The changes from the start of the enumeration on, until it is cancelled. A gap stands for changes that were missed because the
    /// reader was too slow or the client moved to another host.
    /// </summary>
    /// <exception cref="InvalidOperationException">Another enumeration of this handle's changes is running.</exception>
    public IAsyncEnumerable<CheckpointChange> ChangesAsync(CancellationToken cancel = default) =>
        FormerChanges.ReadAsync(async token => await _checkpoint.SubscribeAsync(token).ConfigureAwait(false), cancel);

    /// <inheritdoc cref="ICheckpoint.SynchronizeAsync"/>
    public ValueTask SynchronizeAsync(TimeSpan? timeout = null, CancellationToken cancel = default) =>
        _checkpoint.SynchronizeAsync(timeout, cancel);

    /// <summary>The current attributes, the number of sections and their total size.</summary>
    public ValueTask<CheckpointDescriptor> GetStatusAsync(CancellationToken cancel = default) => _checkpoint.DescriptorAsync(cancel);

    /// <summary>Sets how long the checkpoint stays after its last close.</summary>
    public ValueTask SetRetentionAsync(TimeSpan retention, CancellationToken cancel = default) =>
        _checkpoint.SetRetentionAsync(retention, cancel);

    /// <inheritdoc cref="ICheckpoint.SetActiveReplicaAsync"/>
    public ValueTask SetActiveReplicaAsync(CancellationToken cancel = default) => _checkpoint.SetActiveReplicaAsync(cancel);

    /// <inheritdoc cref="ICheckpoint.CloseAsync"/>
    public ValueTask CloseAsync(CancellationToken cancel = default) => _checkpoint.CloseAsync(cancel);

    /// <summary>Closes the handle, and does not throw.</summary>
    public ValueTask DisposeAsync() => _checkpoint.DisposeAsync();
}
