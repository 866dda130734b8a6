namespace Checkpoint;

/// <summary>
/// An application's way to the Checkpoint Service. Thread-safe. Every method, and every one of <see cref="ICheckpoint"/>, may throw
/// <see cref="CheckpointException"/> with TRY_AGAIN (it was certainly not done, and may be tried again), TIMEOUT (it may have been done, once),
/// NO_RESOURCES or NO_MEMORY (a limit, named in the reason), UNAVAILABLE (the host serves nobody), and <see cref="OperationCanceledException"/>
/// (what was sent may have been done). The package <c>Checkpoint.Testing</c> has a service for tests.
/// </summary>
public interface ICheckpointClient : IAsyncDisposable
{
    /// <summary>The connection changed. Raised in order, on a background thread of the client. A handler that throws closes the client.</summary>
    event EventHandler<ConnectionChangedEventArgs>? ConnectionChanged;

    /// <summary>Whether a host serves this client now.</summary>
    ConnectionStatus Status { get; }

    /// <summary>The <c>node-name</c> of the host that serves this client, or empty while it looks for one.</summary>
    string HostName { get; }

    /// <summary>Opens a checkpoint, and creates it when it does not exist.</summary>
    /// <param name="name">Taken literally. A C program of AIS B.02 can open it only if it begins with <c>safCkpt=</c>.</param>
    /// <param name="attributes">
    /// Null is <c>new CheckpointAttributes()</c>. An existing checkpoint must have the same flags, and each limit must be between its
    /// value at creation and the present one. <c>OpenAsOwnerAsync</c> raises the limits. A retention that you set raises a shorter
    /// one. If you set none, only a retention of exactly one hour, the default of 0.9, is raised to forever. Nothing is lowered.
    /// </param>
    /// <exception cref="CheckpointException">EXIST (it has other attributes), INVALID_PARAM.</exception>
    ValueTask<ICheckpoint> OpenOrCreateAsync(
        CheckpointName name,
        CheckpointAttributes? attributes = null,
        OpenFlags access = OpenFlags.Read | OpenFlags.Write,
        CancellationToken cancel = default);

    /// <summary>Opens a checkpoint that exists, whatever its attributes are.</summary>
    /// <exception cref="CheckpointException">NOT_EXIST, INVALID_PARAM.</exception>
    ValueTask<ICheckpoint> OpenAsync(
        CheckpointName name, OpenFlags access = OpenFlags.Read | OpenFlags.Write, CancellationToken cancel = default);

    /// <summary>As <see cref="OpenAsync"/>, but null when no checkpoint has this name.</summary>
    ValueTask<ICheckpoint?> TryOpenAsync(
        CheckpointName name, OpenFlags access = OpenFlags.Read | OpenFlags.Write, CancellationToken cancel = default);

    /// <summary>Takes the name away: it is free at once, and the checkpoint is deleted when its last handle is closed.</summary>
    /// <exception cref="CheckpointException">NOT_EXIST.</exception>
    ValueTask UnlinkAsync(CheckpointName name, CancellationToken cancel = default);

    /// <summary>
    /// Every checkpoint that the service has, those that are unlinked and still open among them. What their sections take is told by the host that serves this client,
    /// which may be some milliseconds behind.
    /// </summary>
    ValueTask<IReadOnlyList<CheckpointInfo>> ListAsync(CancellationToken cancel = default);

    /// <summary>One checkpoint's attributes, openers and replicas, without opening it. For its sections see <see cref="ListAsync"/>.</summary>
    /// <exception cref="CheckpointException">NOT_EXIST.</exception>
    ValueTask<CheckpointDetails> DescribeAsync(CheckpointName name, CancellationToken cancel = default);

    /// <summary>
    /// Makes a host hand over what it orders and leave the cluster. Ends when it has left, or, if it is the host that serves this client, when it begins to.
    /// </summary>
    /// <param name="node">Its <c>node-name</c>.</param>
    /// <param name="timeout">Instead of the client's <c>CallTimeout</c>; a host that has much to hand over may need a minute.</param>
    /// <exception cref="CheckpointException">
    /// NOT_EXIST: no member of the cluster has this name. BAD_OPERATION: it has the last replica of a checkpoint, and nothing was done.
    /// </exception>
    ValueTask DrainAsync(string node, TimeSpan? timeout = null, CancellationToken cancel = default);
}
