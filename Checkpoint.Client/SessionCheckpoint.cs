using System.Runtime.CompilerServices;
using Akka.Actor;
using Checkpoint.Client.Connection;
using Checkpoint.Client.Following;
using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>A checkpoint that one client has open at the service.</summary>
internal sealed class SessionCheckpoint : ICheckpoint, IFollowable, IClientHandle
{
    /// <summary>Sections fetched at a time while iterating.</summary>
    private const int SectionsAtATime = 256;

    /// <summary>Between two attempts to close, while the service is busy with a failover.</summary>
    private static readonly TimeSpan CloseRetryPause = TimeSpan.FromMilliseconds(100);

    private readonly CheckpointClient _client;
    private readonly ulong _id;
    private readonly ChangeGate _changes = new();
    private readonly Lock _limitsGate = new();
    private int _isDisposed;

    internal SessionCheckpoint(
        CheckpointClient client, ulong id, CheckpointName name, IncarnationId incarnation, CreationAttributes attributes)
    {
        (_client, _id) = (client, id);
        Name = name;
        Incarnation = incarnation;
        ExactAttributes = attributes;
        Attributes = CheckpointAttributes.Of(attributes);
    }

    /// <summary>The client's own number of it, for calls that are not in <see cref="ICheckpoint"/>.</summary>
    internal ulong Id => _id;

    /// <summary>The term that its writes carry; null if it is bound to none.</summary>
    internal Term? Term { get; set; }

    internal CheckpointClient Client => _client;

    /// <summary>Not rounded to .NET's types, as <see cref="Attributes"/> are.</summary>
    private CreationAttributes ExactAttributes { get; set; }

    object IClientHandle.Client => _client;

    public CheckpointName Name { get; }

    public IncarnationId Incarnation { get; }

    public CheckpointAttributes Attributes { get; private set; }

    public async ValueTask SetAsync(
        SectionId id, ReadOnlyMemory<byte> data, SectionExpiration expiration = default, SectionPosition? ifPosition = null, CancellationToken cancel = default)
    {
        CheckSettable(id);
        await ChangeAsync(If(ifPosition, SetOf(id, data, expiration)), cancel).ConfigureAwait(false);
    }

    public ValueTask<bool> TrySetAsync(
        SectionId id, ReadOnlyMemory<byte> data, SectionPosition ifPosition, SectionExpiration expiration = default, CancellationToken cancel = default)
    {
        CheckSettable(id);
        return TryChangeAsync(If(ifPosition, SetOf(id, data, expiration)), AisStatus.FailedOperation, cancel);
    }

    public async ValueTask CommitAsync(CheckpointTransaction transaction, CancellationToken cancel = default) =>
        await CommitAsync(transaction, OpOf(transaction), AisStatus.Ok, cancel).ConfigureAwait(false);

    /// <returns>The sequence of the update; 0 if it changes nothing.</returns>
    internal async ValueTask<long> CommitInTermAsync(CheckpointTransaction transaction, CancellationToken cancel) =>
        CallDoor.Expect<SessionProtocol.Committed>(await ChangeAsync(OpOf(transaction), cancel).ConfigureAwait(false)).Position;

    public ValueTask<bool> TryCommitAsync(CheckpointTransaction transaction, CancellationToken cancel = default) =>
        CommitAsync(transaction, OpOf(transaction), AisStatus.FailedOperation, cancel);

    public ValueTask<SectionId> CreateSectionAsync(
        SectionId id, ReadOnlyMemory<byte> data = default, DateTimeOffset? expiration = null, CancellationToken cancel = default) =>
        CreateAsync(new ContentOp.CreateSection(id, ModelConversions.NanosecondsOf(expiration), data), cancel);

    public ValueTask<bool> TryCreateSectionAsync(
        SectionId id, ReadOnlyMemory<byte> data = default, DateTimeOffset? expiration = null, CancellationToken cancel = default)
    {
        CheckNamed(id);
        return TryChangeAsync(new ContentOp.CreateSection(id, ModelConversions.NanosecondsOf(expiration), data), AisStatus.Exist, cancel);
    }

    public ValueTask<SectionId> CreateEphemeralSectionAsync(SectionId id, ReadOnlyMemory<byte> data = default, CancellationToken cancel = default) =>
        CreateAsync(ContentOp.CreateSection.Ephemeral(id, data), cancel);

    public ValueTask<bool> TryCreateEphemeralSectionAsync(SectionId id, ReadOnlyMemory<byte> data = default, CancellationToken cancel = default)
    {
        CheckNamed(id);
        return TryChangeAsync(ContentOp.CreateSection.Ephemeral(id, data), AisStatus.Exist, cancel);
    }

    public async ValueTask DeleteSectionAsync(SectionId id, SectionPosition? ifPosition = null, CancellationToken cancel = default) =>
        await ChangeAsync(If(ifPosition, new ContentOp.DeleteSection(id)), cancel).ConfigureAwait(false);

    public ValueTask<bool> TryDeleteSectionAsync(SectionId id, SectionPosition? ifPosition = null, CancellationToken cancel = default) =>
        TryChangeAsync(If(ifPosition, new ContentOp.DeleteSection(id)), Missed(ifPosition), cancel);

    public async ValueTask SetExpirationAsync(SectionId id, DateTimeOffset? expiration, SectionPosition? ifPosition = null, CancellationToken cancel = default) =>
        await ChangeAsync(If(ifPosition, new ContentOp.SetExpiration(id, ModelConversions.NanosecondsOf(expiration))), cancel).ConfigureAwait(false);

    public ValueTask<bool> TrySetExpirationAsync(SectionId id, DateTimeOffset? expiration, SectionPosition? ifPosition = null, CancellationToken cancel = default) =>
        TryChangeAsync(If(ifPosition, new ContentOp.SetExpiration(id, ModelConversions.NanosecondsOf(expiration))), Missed(ifPosition), cancel);

    public ValueTask WriteAsync(SectionId id, long offset, ReadOnlyMemory<byte> data, CancellationToken cancel = default) =>
        WriteAsync([new WriteElement(id, offset, data)], cancel);

    public async ValueTask WriteAsync(IReadOnlyList<WriteElement> elements, CancellationToken cancel = default) =>
        await ChangeAsync(new ContentOp.Write(WithoutNull(elements)), cancel).ConfigureAwait(false);

    public async ValueTask OverwriteAsync(SectionId id, ReadOnlyMemory<byte> data, CancellationToken cancel = default) =>
        await ChangeAsync(new ContentOp.Overwrite(id, data), cancel).ConfigureAwait(false);

    public ValueTask<bool> TryOverwriteAsync(SectionId id, ReadOnlyMemory<byte> data, CancellationToken cancel = default) =>
        TryChangeAsync(new ContentOp.Overwrite(id, data), AisStatus.NotExist, cancel);

    public ValueTask<ReadOnlyMemory<byte>> ReadAsync(
        SectionId id, long offset = 0, long size = ReadElement.Whole, CancellationToken cancel = default)
    {
        if (!cancel.IsCancellationRequested && _client.Calls.TryReadShown(_id, id, offset, size, out _) is { } data)
            return new(data);
        return ReadAsync(new ReadElement(id, offset, size), cancel);
    }

    public ValueTask<ReadOnlyMemory<byte>?> TryReadAsync(
        SectionId id, long offset = 0, long size = ReadElement.Whole, CancellationToken cancel = default)
    {
        if (!cancel.IsCancellationRequested && _client.Calls.TryReadShown(_id, id, offset, size, out _) is { } data)
            return new(data);
        return TryReadAsync(new ReadElement(id, offset, size), cancel);
    }

    /// <summary>Reads a section's first bytes and its expiration from the shared-memory cache.</summary>
    /// <returns>Null if the host has to be asked.</returns>
    internal (byte[] Data, DateTimeOffset? Expiration)? TryReadCached(SectionId id, long size)
    {
        var data = _client.Calls.TryReadShown(_id, id, 0, size, out var expiration);
        return data is null ? null : (data, ModelConversions.DateOf(expiration));
    }

    public async ValueTask<SectionContent> ReadSectionAsync(SectionId id, long size = ReadElement.Whole, CancellationToken cancel = default) =>
        ContentOf(await _client.Calls.TryCallAsync(new SessionProtocol.ReadSection(_id, id, size), cancel).ConfigureAwait(false));

    public async ValueTask<SectionContent?> TryReadSectionAsync(SectionId id, long size = ReadElement.Whole, CancellationToken cancel = default)
    {
        var answer = await _client.Calls.TryCallAsync(new SessionProtocol.ReadSection(_id, id, size), cancel, AisStatus.NotExist).ConfigureAwait(false);
        return IsAbsent(answer) ? null : ContentOf(answer);
    }

    public async ValueTask<IReadOnlyList<ReadOnlyMemory<byte>>> ReadAsync(
        IReadOnlyList<ReadElement> elements, CancellationToken cancel = default) =>
        (await _client.Calls.CallAsync<SessionProtocol.Data>(new SessionProtocol.Read(_id, WithoutNull(elements)), cancel).ConfigureAwait(false)).Buffers;

    public IAsyncEnumerable<SectionInfo> SectionsAsync(
        SectionsChosen chosen = SectionsChosen.Any, DateTimeOffset? time = null, CancellationToken cancel = default) =>
        CallSpan.Around(nameof(SectionsAsync), Name, DescriptorsAsync(chosen, time, cancel).Select(section => section.ToInfo()));

    internal async IAsyncEnumerable<SectionDescriptor> DescriptorsAsync(
        SectionsChosen chosen, DateTimeOffset? time, [EnumeratorCancellation] CancellationToken cancel)
    {
        var door = _client.Calls;
        var begin = door.Make(new SessionProtocol.IterationInitialize(_id, chosen, ModelConversions.NanosecondsOf(time)));
        var iteration = CallDoor.Expect<SessionProtocol.IterationOpened>(await door.RunAsync(begin, cancel).ConfigureAwait(false)).Iteration;
        try
        {
            while (true)
            {
                var next = door.Make(new SessionProtocol.IterationNext(iteration, SectionsAtATime), generation: begin.SentIn, expected: AisStatus.NoSections);
                var answer = await door.RunAsync(next, cancel).ConfigureAwait(false);
                if (answer.Status == AisStatus.NoSections)
                    break;
                foreach (var section in CallDoor.Expect<SessionProtocol.Sections>(answer).Descriptors)
                    yield return section;
            }
        }
        finally
        {
            // Its answer does not matter: an iteration that could not be ended goes with its handle or session.
            var end = door.Make(new SessionProtocol.IterationFinalize(iteration), generation: begin.SentIn);
            await door.RunAsync(end, CancellationToken.None).ConfigureAwait(false);
        }
    }

    public ValueTask<ICheckpointChanges> ChangesAsync(CancellationToken cancel = default) => ChangesAsync(null, cancel);

    public ValueTask<ICheckpointChanges> ChangesAsync(SectionPosition after, CancellationToken cancel = default) => ChangesAsync((SectionPosition?)after, cancel);

    /// <summary>The same for a reader that takes whole updates and says itself which it has consumed.</summary>
    internal async ValueTask<ChangeStream> SubscribeAsync(CancellationToken cancel)
    {
        var changes = new ChangeStream(_client.Calls, _id, Incarnation, _changes);
        await changes.BeginAsync(cancel).ConfigureAwait(false);
        return changes;
    }

    public ValueTask<IAsyncEnumerable<List<FollowedSection>>?> TryFollowAsync(CancellationToken cancel) =>
        new(CreateFollower(new()).RunAsync(cancel));

    internal Follower CreateFollower(FollowerState state) => new(_client.Calls, _id, Incarnation, _changes, state);

    public async ValueTask SynchronizeAsync(TimeSpan? timeout = null, CancellationToken cancel = default)
    {
        if (timeout is { } limit && limit < TimeSpan.Zero && limit != Timeout.InfiniteTimeSpan)
            throw new CheckpointException(AisStatus.InvalidParam, $"timeout {limit} is negative");
        var call = _client.Calls.Make(new SessionProtocol.Synchronize(_id), timeout);
        CallDoor.OkOrThrow(await _client.Calls.RunAsync(call, cancel).ConfigureAwait(false));
    }

    public async ValueTask<CheckpointStatus> GetStatusAsync(CancellationToken cancel = default) =>
        (await DescriptorAsync(cancel).ConfigureAwait(false)).ToStatus();

    /// <returns>Null if the checkpoint is unlinked.</returns>
    internal async ValueTask<ScanPage?> TryScanAsync(uint cursor)
    {
        var answer = await _client.Calls.TryCallAsync(new SessionProtocol.Scan(_id, cursor), default, AisStatus.BadOperation)
            .ConfigureAwait(false);
        return answer.Status == AisStatus.BadOperation ? null : ScanPage.Read(CallDoor.Expect<SessionProtocol.Data>(answer).Buffers[0]);
    }

    internal async ValueTask<CheckpointDescriptor> DescriptorAsync(CancellationToken cancel)
    {
        var status = await _client.Calls.CallAsync<SessionProtocol.Status>(new SessionProtocol.GetStatus(_id), cancel).ConfigureAwait(false);
        LearnLimits(LimitSet.Of(status.Descriptor.Attributes));
        return status.Descriptor;
    }

    public async ValueTask RaiseLimitsAsync(CheckpointLimits limits, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(limits);
        await RaiseExactlyAsync(limits.ToLimitSet(), cancel).ConfigureAwait(false);
    }

    internal async ValueTask RaiseExactlyAsync(LimitSet limits, CancellationToken cancel)
    {
        await CallAsync(new SessionProtocol.RaiseLimits(_id, limits), cancel).ConfigureAwait(false);
        LearnLimits(limits);
    }

    public async ValueTask SetRetentionAsync(TimeSpan retention, CancellationToken cancel = default) =>
        await CallAsync(new SessionProtocol.SetRetention(_id, AisTime.FromTimeSpan(retention)), cancel).ConfigureAwait(false);

    public async ValueTask SetActiveReplicaAsync(CancellationToken cancel = default) =>
        await CallAsync(new SessionProtocol.SetActiveReplica(_id), cancel).ConfigureAwait(false);

    public async ValueTask CloseAsync(CancellationToken cancel = default) =>
        await CallAsync(new SessionProtocol.Close(_id), cancel).ConfigureAwait(false);

    /// <summary>Tries within <see cref="CheckpointClientOptions.CallTimeout"/>.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
            return;
        var clock = _client.Calls.Clock;
        var close = _client.Calls.Make(new SessionProtocol.Close(_id));
        for (var deadline = close.Deadline; ; close = _client.Calls.Make(new SessionProtocol.Close(_id)))
        {
            var answer = await _client.Calls.RunAsync(close, CancellationToken.None).ConfigureAwait(false);
            if (!answer.Status.IsTransient() || close.Deadline > deadline + AisTime.NanosecondsPerSecond)
                return;
            await Task.Delay(CloseRetryPause, clock).ConfigureAwait(false);
        }
    }

    private static IReadOnlyList<T> WithoutNull<T>(IReadOnlyList<T> elements)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(elements);
        for (var index = 0; index < elements.Count; index++)
            if (elements[index] is null)
                throw new ArgumentNullException(nameof(elements), $"element {index} is null");
        return elements;
    }

    private void LearnLimits(LimitSet limits)
    {
        lock (_limitsGate)
        {
            ExactAttributes = LimitSet.Of(ExactAttributes).Max(limits).ApplyTo(ExactAttributes);
            Attributes = CheckpointAttributes.Of(ExactAttributes);
        }
    }

    private void CheckSettable(SectionId id)
    {
        if (!(id.IsDefault && ExactAttributes.HasDefaultSection))
            CheckNamed(id);
    }

    /// <summary>A checkpoint has one section without an id, or sections with ids; the service would take an empty id for the wish to have one chosen.</summary>
    private void CheckNamed(SectionId id)
    {
        if (id.IsDefault != (Attributes.MaxSections == 1))
            throw new CheckpointException(AisStatus.InvalidParam, id.IsDefault
                ? "the section has no id; only a checkpoint with MaxSections = 1 has a section without one"
                : $"there can be no section {id}: a checkpoint with MaxSections = 1 has only the default section");
    }

    private async ValueTask<SectionId> CreateAsync(ContentOp.CreateSection create, CancellationToken cancel) =>
        (await ChangeAsync(create, cancel).ConfigureAwait(false)).Body switch
        {
            SessionProtocol.SectionCreated created => created.Id,
            SessionProtocol.Committed committed => committed.Id,
            _ => create.Id,
        };

    private async ValueTask<ICheckpointChanges> ChangesAsync(SectionPosition? after, CancellationToken cancel)
    {
        var changes = new ChangeStream(_client.Calls, _id, Incarnation, _changes);
        await changes.BeginAsync(after, cancel).ConfigureAwait(false);
        return changes;
    }

    private async ValueTask<ReadOnlyMemory<byte>> ReadAsync(ReadElement element, CancellationToken cancel) =>
        (await ReadAsync([element], cancel).ConfigureAwait(false))[0];

    private async ValueTask<ReadOnlyMemory<byte>?> TryReadAsync(ReadElement element, CancellationToken cancel)
    {
        var answer = await _client.Calls.TryCallAsync(new SessionProtocol.Read(_id, [element]), cancel, AisStatus.NotExist).ConfigureAwait(false);
        if (IsAbsent(answer))
            return null; // Not by ?:, where null would become an empty memory.
        return CallDoor.Expect<SessionProtocol.Data>(answer).Buffers[0];
    }

    /// <summary>Without an index it is not the section that is missing, but the active replica.</summary>
    private static bool IsAbsent(SessionProtocol.Answer answer) => answer is { Status: AisStatus.NotExist, ErroneousIndex: >= 0 };

    private SectionContent ContentOf(SessionProtocol.Answer answer)
    {
        var buffers = CallDoor.Expect<SessionProtocol.Data>(answer).Buffers;
        var head = SectionHead.Read(buffers[0].Span);
        return new(buffers[1], new(Incarnation, head.Sequence), ModelConversions.DateOf(head.ExpirationTime), AisTime.ToUtc(head.LastUpdate));
    }

    private ContentOp.Transaction OpOf(CheckpointTransaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        var conditions = transaction.Conditions.ConvertAll(condition => new SectionCondition(condition.Id, condition.Position switch
        {
            null => SectionCondition.Absent,
            { Sequence: >= 0 } known when known.Incarnation == Incarnation => known.Sequence,
            _ => long.MinValue,
        }));
        return new(conditions, transaction.Changes.ConvertAll<ContentOp>(change => change switch
        {
            { Data: { } data } => SetOf(change.Id, data, change.Expiration),
            { Expiration.IsKept: true } => new ContentOp.DeleteSection(change.Id),
            _ => new ContentOp.SetExpiration(change.Id, ModelConversions.NanosecondsOf(change.Expiration)),
        }));
    }

    private static ContentOp.Set SetOf(SectionId id, ReadOnlyMemory<byte> data, SectionExpiration expiration) =>
        new(id, data, ModelConversions.NanosecondsOf(expiration));

    /// <summary>A position of another life of the checkpoint is older than every update of this one, which begin at 1.</summary>
    private ContentOp If(SectionPosition? position, ContentOp change) =>
        position is { } known ? new ContentOp.IfUnchanged(known.Incarnation == Incarnation ? known.Sequence : -1, change) : change;

    /// <summary>What a change of a section that exists ends in when it does not, or no longer as it was.</summary>
    private static AisStatus Missed(SectionPosition? ifPosition) => ifPosition is null ? AisStatus.NotExist : AisStatus.FailedOperation;

    /// <returns>False when it ended in <paramref name="expected"/>.</returns>
    private async ValueTask<bool> TryChangeAsync(ContentOp op, AisStatus expected, CancellationToken cancel)
    {
        var answer = await SendAsync(op, expected, cancel).ConfigureAwait(false);
        return answer.Status != expected && CallDoor.OkOrThrow(answer).Status == AisStatus.Ok;
    }

    /// <returns>False when it ended in <paramref name="expected"/>, unless that is Ok.</returns>
    private async ValueTask<bool> CommitAsync(CheckpointTransaction transaction, ContentOp op, AisStatus expected, CancellationToken cancel)
    {
        var answer = await SendAsync(op, expected, cancel, transaction.WantsPosition).ConfigureAwait(false);
        if (answer.Status != AisStatus.Ok && answer.Status == expected)
            return false;
        if (CallDoor.OkOrThrow(answer).Body is SessionProtocol.Committed committed)
            transaction.Position = new(Incarnation, committed.Position);
        return true;
    }

    private async ValueTask<SessionProtocol.Answer> ChangeAsync(ContentOp op, CancellationToken cancel) =>
        CallDoor.OkOrThrow(await SendAsync(op, AisStatus.Ok, cancel).ConfigureAwait(false));

    /// <summary>Every write of this handle passes here.</summary>
    private ValueTask<SessionProtocol.Answer> SendAsync(
        ContentOp op, AisStatus expected, CancellationToken cancel, bool wantsPosition = false)
    {
        var isCommit = Term is not null || wantsPosition || RelativeExpirations.AreIn(op);
        var change = isCommit ? new SessionProtocol.Commit(_id, op, Term) : new SessionProtocol.Change(_id, op);
        return _client.Writes.SendAsync(this, change, expected, cancel);
    }

    private ValueTask<SessionProtocol.Answer> CallAsync(SessionProtocol.Command command, CancellationToken cancel) =>
        _client.Calls.CallAsync(command, cancel);
}
