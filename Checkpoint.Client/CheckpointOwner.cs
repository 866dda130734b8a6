using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>Opens a checkpoint for the application that decides its limits and its retention.</summary>
public static class CheckpointOwner
{
    /// <summary>For a handle that the library owns.</summary>
    internal const OpenFlags Following = Access | OwnOpenFlags.FollowsName;

    private const OpenFlags Access = OpenFlags.Read | OpenFlags.Write;

    /// <summary>
    /// Opens or creates a checkpoint, and raises its limits and its retention to at least the given ones. It lowers nothing, so two
    /// versions of an application can run side by side. If the cluster cannot raise them now, for example during an outage,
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
        return await CallSpan.RunAsync(nameof(OpenAsOwnerAsync), name, async () =>
        {
            var opened = await OpenAsync(client, name, attributes, Access, cancel).ConfigureAwait(false);
            return await RaiseAsync(client, opened, attributes, warn, cancel).ConfigureAwait(false);
        }).ConfigureAwait(false);
    }

    /// <summary>As <see cref="OpenAsOwnerAsync"/>. Like the opens below, it gives a handle that follows the name.</summary>
    internal static async ValueTask<ICheckpoint> OpenFollowingAsync(
        this ICheckpointClient client,
        CheckpointName name,
        CheckpointAttributes attributes,
        Action<string>? warn = null,
        CancellationToken cancel = default)
    {
        var opened = await OpenAsync(client, name, attributes, Following, cancel).ConfigureAwait(false);
        return await RaiseAsync(client, opened, attributes, warn, cancel).ConfigureAwait(false);
    }

    /// <summary>
    /// For an application that has named no attributes. An existing checkpoint may be another program's, and keeps its limits.
    /// </summary>
    internal static async ValueTask<ICheckpoint> OpenAsItIsAsync(this ICheckpointClient client, CheckpointName name)
    {
        var opened = await client.TryOpenFollowingAsync(name, CancellationToken.None).ConfigureAwait(false)
            ?? await OpenAsync(client, name, CheckpointAttributes.Default, Following, CancellationToken.None).ConfigureAwait(false);
        var unchanged = opened.Attributes with { NamedRetention = null };
        return await RaiseAsync(client, opened, unchanged, warn: null, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Opens whichever checkpoint has the name, for a leader or a follower.</summary>
    /// <param name="attributes">With null, a checkpoint that may be created is kept forever, and existing limits stay.</param>
    /// <returns>Null if there is none, and none may be created.</returns>
    /// <exception cref="CheckpointException">TRY_AGAIN if an import takes longer than a call.</exception>
    internal static async ValueTask<SessionCheckpoint?> OpenByNameAsync(
        this CheckpointClient client, CheckpointName name, CheckpointAttributes? attributes, bool mayCreate, CancellationToken cancel)
    {
        if (!mayCreate)
            return (SessionCheckpoint?)await client.TryOpenFollowingAsync(name, cancel).ConfigureAwait(false);
        var opening = attributes is null
            ? client.OpenAndKeepAsync(name, cancel)
            : client.OpenFollowingAsync(name, attributes, cancel: cancel);
        return (SessionCheckpoint)await opening.ConfigureAwait(false);
    }

    /// <summary>For a leader that has named no attributes. Its progress must outlast any outage, but existing limits stay.</summary>
    internal static async ValueTask<ICheckpoint> OpenAndKeepAsync(
        this ICheckpointClient client, CheckpointName name, CancellationToken cancel)
    {
        var forever = Timeout.InfiniteTimeSpan;
        var opened = await OpenAsync(client, name, new() { Retention = forever }, Following, cancel).ConfigureAwait(false);
        return await RaiseAsync(client, opened, opened.Attributes with { Retention = forever }, warn: null, cancel).ConfigureAwait(false);
    }

    /// <returns>Null if the name does not exist.</returns>
    internal static ValueTask<ICheckpoint?> TryOpenFollowingAsync(
        this ICheckpointClient client, CheckpointName name, CancellationToken cancel) =>
        client.TryOpenAsync(name, Following, cancel);

    private static ValueTask<ICheckpoint> RaiseAsync(
        ICheckpointClient client, ICheckpoint opened, CheckpointAttributes attributes, Action<string>? warn, CancellationToken cancel) =>
        new OwnerRaise(client, opened, attributes, warn ?? (warning => CheckpointClient.Warn(client, warning))).RunAsync(cancel);

    private static async ValueTask<ICheckpoint> OpenAsync(
        ICheckpointClient client, CheckpointName name, CheckpointAttributes wanted, OpenFlags access, CancellationToken cancel)
    {
        try
        {
            // The public call would look at the retention a second time. A wrapper gets it all the same, since it must see each open.
            return client is CheckpointClient own
                ? await own.OpenExactlyAsync(name, wanted.ToCreationAttributes(), access, cancel).ConfigureAwait(false)
                : await client.OpenOrCreateAsync(name, wanted, access, cancel).ConfigureAwait(false);
        }
        catch (CheckpointException other) when (other.Status == AisStatus.Exist)
        {
            var existing = await client.TryOpenAsync(name, access, cancel).ConfigureAwait(false)
                ?? throw new CheckpointException(AisStatus.TryAgain, $"{name} was deleted while it was being opened");
            if (existing.Attributes.Flags == wanted.Flags && (existing.Attributes.MaxSections == 1) == (wanted.MaxSections == 1))
                return existing;
            await existing.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
