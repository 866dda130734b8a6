namespace Checkpoint;

/// <summary>
/// One open checkpoint. It stays the same object when the client moves to another host; when the checkpoint itself is gone, every call ends
/// in BAD_HANDLE. Thread-safe. Changes made one after another, without waiting for answers, are executed in that order. Reads do not wait for them: a
/// read sees the changes that were answered before it was made, and may see later ones. What any call may throw besides its own codes stands at
/// <see cref="ICheckpointClient"/>; ACCESS is for what it was not opened for. Disposing closes it, trying again while the service is busy, and does
/// not throw: what is left open then is closed with the client.
/// <para>
/// A <c>Try</c> form answers false or null to what its plain form throws as expected, and throws all else as that does. A collocated asynchronous checkpoint
/// without an active replica has no sections that could be changed: its changes are NOT_EXIST, its reads throw that in every form.
/// </para>
/// </summary>
public interface ICheckpoint : IAsyncDisposable
{
    /// <summary>The name that it was opened by.</summary>
    CheckpointName Name { get; }

    /// <summary>Which life of the name this is.</summary>
    IncarnationId Incarnation { get; }

    /// <summary>
    /// As the checkpoint was created, whoever created it, but with the limits that this handle last heard of: at its open, by
    /// <see cref="RaiseLimitsAsync"/> or by <see cref="GetStatusAsync"/>.
    /// </summary>
    CheckpointAttributes Attributes { get; }

    /// <summary>
    /// Makes this the section's whole content, whether the section exists or not. Readers see the old content or the new, and of several writers at a time one
    /// is the last. One update of the service, its expiration time included.
    /// </summary>
    /// <param name="id">Not empty, unless the checkpoint has only the default section.</param>
    /// <param name="data">Nobody may write to it until the call has ended.</param>
    /// <param name="expiration">As it is where nothing is said; the default section takes no other. With one that is past, the section is deleted at once.</param>
    /// <param name="ifPosition">Only if the section's last change is still this one, which <see cref="ReadSectionAsync"/> told.</param>
    /// <exception cref="CheckpointException">
    /// FAILED_OPERATION (the section was changed or deleted since <paramref name="ifPosition"/>; nothing was done), NO_SPACE (max-sections), INVALID_PARAM (size
    /// of id or data), NOT_EXIST without an active replica. BAD_OPERATION for a condition in an asynchronous checkpoint.
    /// </exception>
    ValueTask SetAsync(
        SectionId id, ReadOnlyMemory<byte> data, SectionExpiration expiration = default, SectionPosition? ifPosition = null, CancellationToken cancel = default);

    /// <summary>
    /// As <see cref="SetAsync"/>, if nobody else has changed the section since the caller read it: of several who read the same, one gets through. To create what is
    /// not there yet, <see cref="TryCreateSectionAsync"/>.
    /// </summary>
    /// <returns>False when the section was changed or deleted since; nothing was done.</returns>
    ValueTask<bool> TrySetAsync(
        SectionId id, ReadOnlyMemory<byte> data, SectionPosition ifPosition, SectionExpiration expiration = default, CancellationToken cancel = default);

    /// <summary>Makes all changes of the transaction in one update, or none. No reader sees a part of them, also after a failover.</summary>
    /// <exception cref="CheckpointException">
    /// FAILED_OPERATION if a condition does not hold, or what a single change would throw; <see cref="CheckpointException.ErroneousIndex"/>
    /// is that of the condition or of the change. BAD_OPERATION for a condition in an asynchronous checkpoint.
    /// </exception>
    ValueTask CommitAsync(CheckpointTransaction transaction, CancellationToken cancel = default) =>
        throw new NotSupportedException($"{GetType().Name} has no transactions");

    /// <returns>False if a condition does not hold; nothing was done.</returns>
    /// <inheritdoc cref="CommitAsync"/>
    ValueTask<bool> TryCommitAsync(CheckpointTransaction transaction, CancellationToken cancel = default) =>
        throw new NotSupportedException($"{GetType().Name} has no transactions");

    /// <summary>Creates a section.</summary>
    /// <param name="id">The empty id asks the service to choose one.</param>
    /// <param name="data">Initial content; nobody may write to it until the call has ended.</param>
    /// <param name="expiration">When the service deletes it; null is never, as is all from the year 2263 on.</param>
    /// <returns>The section's id.</returns>
    /// <exception cref="CheckpointException">EXIST, NO_SPACE (max-sections), INVALID_PARAM (size of id or data).</exception>
    ValueTask<SectionId> CreateSectionAsync(
        SectionId id, ReadOnlyMemory<byte> data = default, DateTimeOffset? expiration = null, CancellationToken cancel = default);

    /// <summary>As <see cref="CreateSectionAsync"/>, under an id of the caller's.</summary>
    /// <returns>False when the section exists; it is left as it is.</returns>
    ValueTask<bool> TryCreateSectionAsync(
        SectionId id, ReadOnlyMemory<byte> data = default, DateTimeOffset? expiration = null, CancellationToken cancel = default);

    /// <summary>
    /// Creates a section that the service deletes when this client's session ends: the client is disposed of, its process dies, or its connection to its host ends.
    /// Subscribers are told <see cref="SectionChangeKind.OwnerEnded"/>. Until then it is an ordinary section to everybody, C programs included. It outlasts its
    /// handle, but is no opener: the checkpoint's retention runs without it.
    /// A client that moves to another host has a new session, and the application has to create the section again. The old session may last some seconds longer: after
    /// EXIST, try again when its end is told.
    /// With host protocol 11, each write of this client that creates it again makes it ephemeral, until the client deletes it.
    /// For one active program use <c>RunAsActiveAsync</c>: it also stops a program that is cut off.
    /// </summary>
    /// <param name="id">The empty id asks the service to choose one.</param>
    /// <param name="data">Initial content; nobody may write to it until the call has ended.</param>
    /// <returns>The section's id.</returns>
    /// <exception cref="CheckpointException">
    /// As <see cref="CreateSectionAsync"/>; INVALID_PARAM in an asynchronous checkpoint; NO_RESOURCES when the session has asked for such sections in 1,024 other checkpoints.
    /// </exception>
    ValueTask<SectionId> CreateEphemeralSectionAsync(SectionId id, ReadOnlyMemory<byte> data = default, CancellationToken cancel = default);

    /// <summary>As <see cref="CreateEphemeralSectionAsync"/>, under an id of the caller's.</summary>
    /// <returns>False when the section exists; it is left as it is, with its owner.</returns>
    ValueTask<bool> TryCreateEphemeralSectionAsync(SectionId id, ReadOnlyMemory<byte> data = default, CancellationToken cancel = default);

    /// <param name="ifPosition">As of <see cref="SetAsync"/>.</param>
    /// <exception cref="CheckpointException">
    /// NOT_EXIST; INVALID_PARAM for the default section. With a condition FAILED_OPERATION (it was changed or deleted since) instead of NOT_EXIST.
    /// </exception>
    ValueTask DeleteSectionAsync(SectionId id, SectionPosition? ifPosition = null, CancellationToken cancel = default);

    /// <returns>False when there was no such section, or it was changed since.</returns>
    /// <inheritdoc cref="DeleteSectionAsync"/>
    ValueTask<bool> TryDeleteSectionAsync(SectionId id, SectionPosition? ifPosition = null, CancellationToken cancel = default);

    /// <summary>Changes when the section ends, and nothing of its content: however large that is, a small update.</summary>
    /// <param name="expiration">When the service deletes the section; null is never, as is all from the year 2263 on.</param>
    /// <param name="ifPosition">As of <see cref="SetAsync"/>.</param>
    /// <exception cref="CheckpointException">
    /// NOT_EXIST; INVALID_PARAM for the default section. With a condition FAILED_OPERATION (it was changed or deleted since) instead of NOT_EXIST.
    /// </exception>
    ValueTask SetExpirationAsync(SectionId id, DateTimeOffset? expiration, SectionPosition? ifPosition = null, CancellationToken cancel = default);

    /// <returns>False when there was no such section, or it was changed since.</returns>
    /// <inheritdoc cref="SetExpirationAsync"/>
    ValueTask<bool> TrySetExpirationAsync(SectionId id, DateTimeOffset? expiration, SectionPosition? ifPosition = null, CancellationToken cancel = default);

    /// <summary>Writes at an offset; the section grows as needed, a gap is filled with zeros.</summary>
    /// <param name="offset">Bytes from the section's start.</param>
    /// <param name="data">Nobody may write to it until the call has ended.</param>
    /// <exception cref="CheckpointException">NOT_EXIST, INVALID_PARAM (above max-section-size), NO_MEMORY, NO_RESOURCES.</exception>
    ValueTask WriteAsync(SectionId id, long offset, ReadOnlyMemory<byte> data, CancellationToken cancel = default);

    /// <summary>Writes several ranges as one update: all of it is done or nothing, and nobody reads half of it. Later elements win.</summary>
    /// <exception cref="CheckpointException">As for one; <see cref="CheckpointException.ErroneousIndex"/> names the element.</exception>
    ValueTask WriteAsync(IReadOnlyList<WriteElement> elements, CancellationToken cancel = default);

    /// <summary>Replaces content and size of a section.</summary>
    /// <param name="data">Nobody may write to it until the call has ended.</param>
    /// <exception cref="CheckpointException">NOT_EXIST, INVALID_PARAM (above max-section-size).</exception>
    ValueTask OverwriteAsync(SectionId id, ReadOnlyMemory<byte> data, CancellationToken cancel = default);

    /// <returns>False when there is no such section.</returns>
    /// <inheritdoc cref="OverwriteAsync"/>
    ValueTask<bool> TryOverwriteAsync(SectionId id, ReadOnlyMemory<byte> data, CancellationToken cancel = default);

    /// <summary>Reads from an offset; less than asked for at the section's end is no error.</summary>
    /// <param name="size">Bytes at most; <see cref="ReadElement.Whole"/> for everything from the offset.</param>
    /// <exception cref="CheckpointException">NOT_EXIST, INVALID_PARAM (offset behind the section's end).</exception>
    ValueTask<ReadOnlyMemory<byte>> ReadAsync(
        SectionId id, long offset = 0, long size = ReadElement.Whole, CancellationToken cancel = default);

    /// <returns>Null when there is no such section, or it is corrupted.</returns>
    /// <inheritdoc cref="ReadAsync(SectionId, long, long, CancellationToken)"/>
    ValueTask<ReadOnlyMemory<byte>?> TryReadAsync(
        SectionId id, long offset = 0, long size = ReadElement.Whole, CancellationToken cancel = default);

    /// <summary>Reads a section with its position, for a change that depends on what was read, and its times.</summary>
    /// <param name="size">Bytes at most, from its start; 0 for what is known of it alone, <see cref="ReadElement.Whole"/> for all of it.</param>
    /// <exception cref="CheckpointException">NOT_EXIST; INVALID_PARAM (a size above max-section-size).</exception>
    ValueTask<SectionContent> ReadSectionAsync(SectionId id, long size = ReadElement.Whole, CancellationToken cancel = default);

    /// <returns>Null when there is no such section, or it is corrupted.</returns>
    /// <inheritdoc cref="ReadSectionAsync"/>
    ValueTask<SectionContent?> TryReadSectionAsync(SectionId id, long size = ReadElement.Whole, CancellationToken cancel = default);

    /// <summary>Reads several ranges, all of one state of the checkpoint.</summary>
    /// <returns>One buffer an element.</returns>
    /// <exception cref="CheckpointException">As for one; <see cref="CheckpointException.ErroneousIndex"/> names the element.</exception>
    ValueTask<IReadOnlyList<ReadOnlyMemory<byte>>> ReadAsync(
        IReadOnlyList<ReadElement> elements, CancellationToken cancel = default);

    /// <summary>
    /// Every section that matches and exists throughout, exactly once; what is created or deleted meanwhile may or may not appear.
    /// </summary>
    /// <param name="time">For the two filters that compare expiration times.</param>
    /// <exception cref="CheckpointException">TRY_AGAIN also when the connection moves to another host on the way: begin again.</exception>
    IAsyncEnumerable<SectionInfo> SectionsAsync(
        SectionsChosen chosen = SectionsChosen.Any, DateTimeOffset? time = null, CancellationToken cancel = default);

    /// <summary>Subscribes to the checkpoint's changes. When it answers, the subscription is on: no change from then on is missed. To follow a section, subscribe, then read.</summary>
    /// <param name="cancel">For the subscribing; an enumeration has its own, by <c>WithCancellation</c>.</param>
    /// <exception cref="InvalidOperationException">This handle has a subscription already.</exception>
    ValueTask<ICheckpointChanges> ChangesAsync(CancellationToken cancel = default);

    /// <summary>
    /// Goes on after what an earlier subscription has told, of this program or of one before it, at whatever host: first comes what has changed since, of each section the newest
    /// change only. Where no host can tell that any more, a gap comes first: the checkpoint was made anew, the host holds it for a shorter time, or there were too many
    /// changes or deletions (16,384 and 512).
    /// </summary>
    /// <param name="after">From <see cref="ICheckpointChanges.Position"/>.</param>
    /// <param name="cancel">As for the other form.</param>
    /// <exception cref="InvalidOperationException">This handle has a subscription already.</exception>
    ValueTask<ICheckpointChanges> ChangesAsync(SectionPosition after, CancellationToken cancel = default);

    /// <summary>Waits until everything before it is on all replicas.</summary>
    /// <param name="timeout">Instead of the client's <c>CallTimeout</c>.</param>
    /// <exception cref="CheckpointException">
    /// BAD_OPERATION for a synchronous checkpoint; NOT_EXIST without an active replica; INVALID_PARAM for a negative timeout.
    /// </exception>
    ValueTask SynchronizeAsync(TimeSpan? timeout = null, CancellationToken cancel = default);

    /// <exception cref="CheckpointException">NOT_EXIST without an active replica.</exception>
    ValueTask<CheckpointStatus> GetStatusAsync(CancellationToken cancel = default);

    /// <param name="retention">How long the checkpoint stays after its last close; <see cref="Timeout.InfiniteTimeSpan"/> is for ever.</param>
    /// <exception cref="CheckpointException">INVALID_PARAM (negative), BAD_OPERATION (unlinked).</exception>
    ValueTask SetRetentionAsync(TimeSpan retention, CancellationToken cancel = default);

    /// <summary>
    /// Raises limits while the checkpoint is in use, for all its handles. It lowers none, and can safely be repeated. Programs that name
    /// the earlier attributes can still open the checkpoint.
    /// </summary>
    /// <exception cref="CheckpointException">
    /// TRY_AGAIN while a joining host copies the checkpoint. BAD_OPERATION for more sections where MaxSections is 1, and for a Redis
    /// database. INVALID_PARAM.
    /// </exception>
    ValueTask RaiseLimitsAsync(CheckpointLimits limits, CancellationToken cancel = default) =>
        throw new NotSupportedException($"{GetType().Name} cannot raise limits");

    /// <summary>Makes the replica on this client's host the active one.</summary>
    /// <remarks>After a restart of that host the role returns with this handle, unless another program has set it meanwhile.</remarks>
    /// <exception cref="CheckpointException">BAD_OPERATION unless the checkpoint is collocated and asynchronous.</exception>
    ValueTask SetActiveReplicaAsync(CancellationToken cancel = default);

    /// <summary>Closes the handle. After TRY_AGAIN or TIMEOUT it is still open and may be closed again.</summary>
    ValueTask CloseAsync(CancellationToken cancel = default);
}
