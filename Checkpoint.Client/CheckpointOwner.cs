namespace Checkpoint.Client;

/// <summary>Opens a checkpoint for the application that decides its limits and its retention.</summary>
public static class CheckpointOwner
{
    private const OpenFlags Access = OpenFlags.Read | OpenFlags.Write;

    /// <summary>
    /// Opens or creates a checkpoint, and raises its limits and its retention to at least the given ones. It lowers nothing, so two
    /// versions of an application can run side by side. If the cluster cannot raise them now, for example before <c>checkpoint upgrade</c>,
    /// it warns, returns the checkpoint as it is, and tries again every 5 s while the handle is open.
    /// </summary>
    /// <param name="attributes">Null is <c>new CheckpointAttributes()</c>.</param>
    /// <param name="warn">Is told what has no effect; by default <see cref="CheckpointClientOptions.OnWarning"/>.</param>
    /// <exception cref="CheckpointException">EXIST if the flags differ, or only one side has MaxSections = 1. INVALID_PARAM.</exception>
    public static async ValueTask<ICheckpoint> OpenAsOwnerAsync(
        this ICheckpointClient client,
        CheckpointName name,
        CheckpointAttributes? attributes = null,
        Action<string>? warn = null,
        CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        attributes ??= CheckpointAttributes.Default;
        var opened = await OpenAsync(client, name, attributes, cancel).ConfigureAwait(false);
        return await RaiseAsync(client, opened, attributes, warn, cancel).ConfigureAwait(false);
    }

    /// <summary>
    /// For an application that has named no attributes. An existing checkpoint may be another program's, and keeps its limits.
    /// </summary>
    internal static async ValueTask<ICheckpoint> OpenAsItIsAsync(this ICheckpointClient client, CheckpointName name)
    {
        var opened = await client.TryOpenAsync(name, Access).ConfigureAwait(false)
            ?? await OpenAsync(client, name, CheckpointAttributes.Default, CancellationToken.None).ConfigureAwait(false);
        var unchanged = opened.Attributes with { NamedRetention = null };
        return await RaiseAsync(client, opened, unchanged, warn: null, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Opens whichever checkpoint has the name, for a leader or a follower.</summary>
    /// <param name="attributes">With null, a checkpoint that may be created is kept forever, and existing limits stay.</param>
    /// <returns>Null if there is none, and none may be created.</returns>
    internal static async ValueTask<SessionCheckpoint?> OpenByNameAsync(
        this CheckpointClient client, CheckpointName name, CheckpointAttributes? attributes, bool mayCreate, CancellationToken cancel)
    {
        if (!mayCreate)
            return (SessionCheckpoint?)await client.TryOpenAsync(name, Access, cancel).ConfigureAwait(false);
        var opening = attributes is null
            ? client.OpenAndKeepAsync(name, cancel)
            : client.OpenAsOwnerAsync(name, attributes, cancel: cancel);
        return (SessionCheckpoint)await opening.ConfigureAwait(false);
    }

    /// <summary>For a leader that has named no attributes. Its progress must outlast any outage, but existing limits stay.</summary>
    internal static async ValueTask<ICheckpoint> OpenAndKeepAsync(
        this ICheckpointClient client, CheckpointName name, CancellationToken cancel)
    {
        var forever = Timeout.InfiniteTimeSpan;
        var opened = await OpenAsync(client, name, new() { Retention = forever }, cancel).ConfigureAwait(false);
        return await RaiseAsync(client, opened, opened.Attributes with { Retention = forever }, warn: null, cancel).ConfigureAwait(false);
    }

    private static ValueTask<ICheckpoint> RaiseAsync(
        ICheckpointClient client, ICheckpoint opened, CheckpointAttributes attributes, Action<string>? warn, CancellationToken cancel) =>
        new OwnerRaise(client, opened, attributes, warn ?? (warning => CheckpointClient.Warn(client, warning))).RunAsync(cancel);

    private static async ValueTask<ICheckpoint> OpenAsync(
        ICheckpointClient client, CheckpointName name, CheckpointAttributes wanted, CancellationToken cancel)
    {
        try
        {
            // The public call would look at the retention a second time. A wrapper gets it all the same, since it must see each open.
            return client is CheckpointClient own
                ? await own.OpenExactlyAsync(name, wanted.ToCreationAttributes(), Access, cancel).ConfigureAwait(false)
                : await client.OpenOrCreateAsync(name, wanted, Access, cancel).ConfigureAwait(false);
        }
        catch (CheckpointException other) when (other.Status == AisStatus.Exist)
        {
            var existing = await client.TryOpenAsync(name, Access, cancel).ConfigureAwait(false)
                ?? throw new CheckpointException(AisStatus.TryAgain, $"{name} was deleted while it was being opened");
            if (existing.Attributes.Flags == wanted.Flags && (existing.Attributes.MaxSections == 1) == (wanted.MaxSections == 1))
                return existing;
            await existing.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
