using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Checkpoint.Client;

/// <summary>
/// A checkpoint that belongs to an application: the first call opens it, and creates it where it is new. An attempt that fails is told to those who waited for it, and the
/// next call makes another. When the checkpoint is unlinked or went with its last host, the name is opened again.
/// </summary>
internal sealed class OwnCheckpoint(ICheckpointClient client, CheckpointName name, CheckpointAttributes? attributes)
    : ICheckpoint, IFollowable, IClientHandle
{
    private readonly NamedHandle _handle = new(
        client, () => (attributes is null ? client.OpenAsItIsAsync(name) : client.OpenFollowingAsync(name, attributes)).AsTask());

    private readonly ConcurrentDictionary<NamedChanges, bool> _subscriptions = [];

    /// <summary>Ends the followers at the next close.</summary>
    private CancellationTokenSource _closing = new();

    public ICheckpointClient Client => client;

    object IClientHandle.Client => client.Unwrap() ?? client;

    public CheckpointName Name => name;

    public IncarnationId Incarnation => Present.Incarnation;

    public CheckpointAttributes Attributes => Present.Attributes;

    private ICheckpoint Present =>
        _handle.Last ?? throw new InvalidOperationException($"{name} is not open yet: the first call opens it");

    public ValueTask SetAsync(
        SectionId id, ReadOnlyMemory<byte> data, SectionExpiration expiration = default, SectionPosition? ifPosition = null, CancellationToken cancel = default) =>
        DoAsync(own => own.SetAsync(id, data, expiration, ifPosition, cancel), cancel);

    public ValueTask<bool> TrySetAsync(
        SectionId id, ReadOnlyMemory<byte> data, SectionPosition ifPosition, SectionExpiration expiration = default, CancellationToken cancel = default) =>
        DoAsync(own => own.TrySetAsync(id, data, ifPosition, expiration, cancel), cancel);

    public ValueTask CommitAsync(CheckpointTransaction transaction, CancellationToken cancel = default) =>
        DoAsync(own => own.CommitAsync(transaction, cancel), cancel);

    public ValueTask<bool> TryCommitAsync(CheckpointTransaction transaction, CancellationToken cancel = default) =>
        DoAsync(own => own.TryCommitAsync(transaction, cancel), cancel);

    public ValueTask<SectionId> CreateSectionAsync(
        SectionId id, ReadOnlyMemory<byte> data = default, DateTimeOffset? expiration = null, CancellationToken cancel = default) =>
        DoAsync(own => own.CreateSectionAsync(id, data, expiration, cancel), cancel);

    public ValueTask<bool> TryCreateSectionAsync(
        SectionId id, ReadOnlyMemory<byte> data = default, DateTimeOffset? expiration = null, CancellationToken cancel = default) =>
        DoAsync(own => own.TryCreateSectionAsync(id, data, expiration, cancel), cancel);

    public ValueTask<SectionId> CreateEphemeralSectionAsync(SectionId id, ReadOnlyMemory<byte> data = default, CancellationToken cancel = default) =>
        DoAsync(own => own.CreateEphemeralSectionAsync(id, data, cancel), cancel);

    public ValueTask<bool> TryCreateEphemeralSectionAsync(SectionId id, ReadOnlyMemory<byte> data = default, CancellationToken cancel = default) =>
        DoAsync(own => own.TryCreateEphemeralSectionAsync(id, data, cancel), cancel);

    public ValueTask DeleteSectionAsync(SectionId id, SectionPosition? ifPosition = null, CancellationToken cancel = default) =>
        DoAsync(own => own.DeleteSectionAsync(id, ifPosition, cancel), cancel);

    public ValueTask<bool> TryDeleteSectionAsync(SectionId id, SectionPosition? ifPosition = null, CancellationToken cancel = default) =>
        DoAsync(own => own.TryDeleteSectionAsync(id, ifPosition, cancel), cancel);

    public ValueTask SetExpirationAsync(SectionId id, DateTimeOffset? expiration, SectionPosition? ifPosition = null, CancellationToken cancel = default) =>
        DoAsync(own => own.SetExpirationAsync(id, expiration, ifPosition, cancel), cancel);

    public ValueTask<bool> TrySetExpirationAsync(SectionId id, DateTimeOffset? expiration, SectionPosition? ifPosition = null, CancellationToken cancel = default) =>
        DoAsync(own => own.TrySetExpirationAsync(id, expiration, ifPosition, cancel), cancel);

    public ValueTask WriteAsync(SectionId id, long offset, ReadOnlyMemory<byte> data, CancellationToken cancel = default) =>
        DoAsync(own => own.WriteAsync(id, offset, data, cancel), cancel);

    public ValueTask WriteAsync(IReadOnlyList<WriteElement> elements, CancellationToken cancel = default) => DoAsync(own => own.WriteAsync(elements, cancel), cancel);

    public ValueTask OverwriteAsync(SectionId id, ReadOnlyMemory<byte> data, CancellationToken cancel = default) => DoAsync(own => own.OverwriteAsync(id, data, cancel), cancel);

    public ValueTask<bool> TryOverwriteAsync(SectionId id, ReadOnlyMemory<byte> data, CancellationToken cancel = default) =>
        DoAsync(own => own.TryOverwriteAsync(id, data, cancel), cancel);

    public ValueTask<ReadOnlyMemory<byte>> ReadAsync(SectionId id, long offset = 0, long size = ReadElement.Whole, CancellationToken cancel = default) =>
        DoAsync(own => own.ReadAsync(id, offset, size, cancel), cancel);

    public ValueTask<ReadOnlyMemory<byte>?> TryReadAsync(SectionId id, long offset = 0, long size = ReadElement.Whole, CancellationToken cancel = default) =>
        DoAsync(own => own.TryReadAsync(id, offset, size, cancel), cancel);

    public ValueTask<SectionContent> ReadSectionAsync(SectionId id, long size = ReadElement.Whole, CancellationToken cancel = default) =>
        DoAsync(own => own.ReadSectionAsync(id, size, cancel), cancel);

    public ValueTask<SectionContent?> TryReadSectionAsync(SectionId id, long size = ReadElement.Whole, CancellationToken cancel = default) =>
        DoAsync(own => own.TryReadSectionAsync(id, size, cancel), cancel);

    public ValueTask<IReadOnlyList<ReadOnlyMemory<byte>>> ReadAsync(IReadOnlyList<ReadElement> elements, CancellationToken cancel = default) =>
        DoAsync(own => own.ReadAsync(elements, cancel), cancel);

    public async IAsyncEnumerable<SectionInfo> SectionsAsync(
        SectionsChosen chosen = SectionsChosen.Any, DateTimeOffset? time = null, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        // Half an enumeration cannot be begun again.
        var own = await DoAsync(own => RequireLinkedAsync(own, cancel), cancel).ConfigureAwait(false);
        var sections = own.SectionsAsync(chosen, time, cancel).GetAsyncEnumerator(cancel);
        await using (sections.ConfigureAwait(false))
        {
            while (await MoveAsync(sections).ConfigureAwait(false))
                yield return sections.Current;
        }
    }

    public ValueTask<ICheckpointChanges> ChangesAsync(CancellationToken cancel = default) =>
        DoAsync(_ => SubscribeAsync(null, cancel), cancel);

    public ValueTask<ICheckpointChanges> ChangesAsync(SectionPosition after, CancellationToken cancel = default) =>
        DoAsync(_ => SubscribeAsync(after, cancel), cancel);

    /// <summary>A handle that the application has wrapped must see each call, so its follower uses a subscription.</summary>
    public async ValueTask<IAsyncEnumerable<List<FollowedSection>>?> TryFollowAsync(CancellationToken cancel)
    {
        var closing = _closing.Token;
        var own = await Open().WaitAsync(cancel).ConfigureAwait(false);
        return own is SessionCheckpoint plain ? FollowAsync(new(plain.Client, name), closing, cancel) : null;
    }

    public ValueTask SynchronizeAsync(TimeSpan? timeout = null, CancellationToken cancel = default) => DoAsync(own => own.SynchronizeAsync(timeout, cancel), cancel);

    public ValueTask<CheckpointStatus> GetStatusAsync(CancellationToken cancel = default) => DoAsync(own => own.GetStatusAsync(cancel), cancel);

    public ValueTask SetRetentionAsync(TimeSpan retention, CancellationToken cancel = default) =>
        ControlAsync(own => own.SetRetentionAsync(retention, cancel), cancel);

    public ValueTask RaiseLimitsAsync(CheckpointLimits limits, CancellationToken cancel = default) =>
        ControlAsync(own => own.RaiseLimitsAsync(limits, cancel), cancel);

    public ValueTask SetActiveReplicaAsync(CancellationToken cancel = default) =>
        ControlAsync(own => own.SetActiveReplicaAsync(cancel), cancel);

    /// <summary>A call after it opens the checkpoint again.</summary>
    public async ValueTask CloseAsync(CancellationToken cancel = default)
    {
        await CloseSubscriptionsAsync().ConfigureAwait(false);
        if (_handle.Current is not { } opened)
            return;
        await (await opened.WaitAsync(cancel).ConfigureAwait(false)).CloseAsync(cancel).ConfigureAwait(false);
        _handle.Drop(opened);
    }

    public async ValueTask DisposeAsync()
    {
        await CloseSubscriptionsAsync().ConfigureAwait(false);
        if (_handle.Current is not { IsCompletedSuccessfully: true } opened)
            return;
        await opened.Result.DisposeAsync().ConfigureAwait(false);
        _handle.Drop(opened);
    }

    public Task<ICheckpoint> Open() => _handle.Open();

    private static async IAsyncEnumerable<List<FollowedSection>> FollowAsync(
        NamedFollower follower, CancellationToken closing, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(closing, cancel);
        var batches = follower.RunAsync(stop.Token).GetAsyncEnumerator(CancellationToken.None);
        await using (batches.ConfigureAwait(false))
        {
            while (await NextAsync().ConfigureAwait(false))
                yield return batches.Current;
        }

        async ValueTask<bool> NextAsync()
        {
            try
            {
                return await batches.MoveNextAsync().ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                cancel.ThrowIfCancellationRequested();
                throw new CheckpointException(AisStatus.BadHandle, "the handle was closed");
            }
        }
    }

    /// <summary>Throws BAD_HANDLE if the checkpoint is unlinked.</summary>
    private static async ValueTask<ICheckpoint> RequireLinkedAsync(ICheckpoint own, CancellationToken cancel)
    {
        try
        {
            await own.GetStatusAsync(cancel).ConfigureAwait(false);
        }
        catch (CheckpointException inactive) when (inactive.Status == AisStatus.NotExist)
        {
            // A collocated checkpoint has no status while it lacks an active replica.
        }

        return own;
    }

    /// <summary>For the calls that the hosts do not refuse with BAD_HANDLE after an unlink.</summary>
    private ValueTask ControlAsync(Func<ICheckpoint, ValueTask> call, CancellationToken cancel) =>
        DoAsync(async own => await call(await RequireLinkedAsync(own, cancel).ConfigureAwait(false)).ConfigureAwait(false), cancel);

    private async ValueTask<bool> MoveAsync(IAsyncEnumerator<SectionInfo> sections)
    {
        try
        {
            return await sections.MoveNextAsync().ConfigureAwait(false);
        }
        catch (CheckpointException lost) when (_handle.IsLost(lost))
        {
            throw new CheckpointException(AisStatus.TryAgain, $"{lost.Reason}: begin the iteration again");
        }
    }

    private async ValueTask<ICheckpointChanges> SubscribeAsync(SectionPosition? after, CancellationToken cancel)
    {
        var changes = new NamedChanges(client, new(client, OpenAnotherAsync), ended => _subscriptions.TryRemove(ended, out _));
        try
        {
            await changes.BeginAsync(after, cancel).ConfigureAwait(false);
        }
        catch
        {
            await changes.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        _subscriptions[changes] = true;
        return changes;
    }

    /// <summary>The application's own handle moves first, because only that one creates the checkpoint and raises its limits.</summary>
    private Task<ICheckpoint> OpenAnotherAsync() => DoAsync<ICheckpoint>(
        async own =>
        {
            await RequireLinkedAsync(own, CancellationToken.None).ConfigureAwait(false);
            return await client.TryOpenFollowingAsync(name, CancellationToken.None).ConfigureAwait(false)
                ?? throw new CheckpointException(AisStatus.BadHandle, $"{name} was deleted while it was being opened");
        },
        CancellationToken.None).AsTask();

    private async Task CloseSubscriptionsAsync()
    {
        await Interlocked.Exchange(ref _closing, new()).CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_subscriptions.Keys.Select(changes => changes.CloseAsync().AsTask())).ConfigureAwait(false);
    }

    private async ValueTask DoAsync(Func<ICheckpoint, ValueTask> call, CancellationToken cancel) => await DoAsync(
        async own =>
        {
            await call(own).ConfigureAwait(false);
            return true;
        },
        cancel).ConfigureAwait(false);

    /// <summary>BAD_HANDLE: the checkpoint is gone or unlinked, and nothing was done. The call is made once more, at a new one.</summary>
    private async ValueTask<T> DoAsync<T>(Func<ICheckpoint, ValueTask<T>> call, CancellationToken cancel)
    {
        var opened = Open();
        try
        {
            return await call(await opened.WaitAsync(cancel).ConfigureAwait(false)).ConfigureAwait(false);
        }
        catch (CheckpointException e) when (_handle.IsLost(e))
        {
            _handle.Drop(opened);
        }

        return await call(await Open().WaitAsync(cancel).ConfigureAwait(false)).ConfigureAwait(false);
    }
}
