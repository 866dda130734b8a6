namespace Checkpoint.Redis;

/// <summary>An open checkpoint with a session of its own. Its calls throw <see cref="HostException"/>. Thread-safe.</summary>
internal sealed class DatabaseHandle(IRedisHost host, IHostSession session, SessionProtocol.Opened opened, TimeSpan timeout)
    : IKeyReader, IDisposable
{
    /// <summary>The checkpoint was unlinked or lost, or the session has ended. The name has to be opened again.</summary>
    public bool IsStale => session.IsEnded;

    public IncarnationId Incarnation => opened.Incarnation;

    public long MaxBytes { get; } = host.InFlightMaxBytes;

    public long ValueMaxBytes => long.CreateSaturating(opened.Attributes.MaxSectionSize);

    /// <summary>For a writer, creates the checkpoint if it does not exist.</summary>
    public static async Task<DatabaseHandle> OpenAsync(RedisGrant grant, IRedisHost host, TimeSpan timeout)
    {
        var (session, name) = (host.StartSession(), grant.Checkpoint);
        var open = new SessionProtocol.Open(name, grant.MayWrite ? OpenFlags.Read | OpenFlags.Write : OpenFlags.Read, null);
        var answer = await CallAsync(session, grant.MayWrite ? new(name, open.Flags | OpenFlags.Create, RedisKeys.Attributes) : open, timeout);
        if (answer.Status == AisStatus.Exist)
            answer = await CallAsync(session, open, timeout);
        if (answer.Status == AisStatus.NotExist && !grant.MayWrite)
            answer = answer with { Reason = $"{name} does not exist, and only a user who may write it creates it" };
        if (answer.Body is SessionProtocol.Opened { Attributes.Flags: CreationFlags.WriteAllReplicas } opened)
            return new(host, session, opened, timeout);
        session.Dispose();
        throw answer.Status == AisStatus.Ok
            ? HostException.Refused(AisStatus.BadFlags, $"ERR {name} is asynchronous or collocated, so a failover could lose its keys")
            : HostException.Of(answer, isChange: false);
    }

    public long FootprintOf(int keyLength, long size) => host.FootprintOf(keyLength, size);

    public FoundSection? TryLookup(SectionId id, long bytes, out long state) => session.TryLookup(opened.Handle, id, bytes, out state);

    public FoundSection? TryPeek(SectionId id, long offset, int bytes) => session.TryPeek(opened.Handle, id, offset, bytes);

    public bool? TryIsBookkeeping(SectionId id, long first, long last) => session.TryIsBookkeeping(opened.Handle, id, first, last);

    public (long Deleted, long Applied)? TryLastDeletionOf(SectionId id) => session.TryLastDeletionOf(opened.Handle, id);

    public ISectionSnapshot? TrySnapshot(IReadOnlyCollection<SectionId>? ids) => session.TrySnapshot(opened.Handle, ids);

    /// <summary>Only a lookup that prepares a snapshot has more elements than one call takes, and it need not see one state.</summary>
    public async Task<Fetched> LookupAsync(List<ReadElement> elements)
    {
        try
        {
            List<FoundSection> found = new(elements.Count);
            foreach (var some in elements.Chunk(ContentOpCodec.ElementsMax))
            {
                var answer = await CallAsync(new SessionProtocol.Lookup(opened.Handle, some));
                found.AddRange(FoundSection.AllOf(((SessionProtocol.Data)answer.Body!).Buffers));
            }

            return new(elements, found);
        }
        catch (HostException refused) when (refused.Status == AisStatus.InvalidParam && elements.Exists(element => element.Offset > 0))
        {
            // A collection has become shorter, so the next run needs other pages.
            return await LookupAsync(elements.FindAll(element => element.Offset == 0));
        }
    }

    /// <summary>From its end on, each update that this host applies goes to the tracker, or a gap does.</summary>
    public Task TrackAsync(Action<SessionProtocol.IMessage> tracker, bool isForWaiters)
    {
        session.Tracker = tracker;
        return CallAsync(new SessionProtocol.Track(opened.Handle, On: true) { WithMessages = !isForWaiters, OnlyForWaiters = isForWaiters });
    }

    /// <inheritdoc cref="IHostSession.Ask" path="/param"/>
    public void Commit(ContentOp.Transaction transaction, Action<SessionProtocol.Answer> answered) =>
        session.Ask(ChangeOf(transaction), timeout, answer => answered(EndIfGone(answer)));

    /// <returns>False if a condition has failed.</returns>
    public async Task<bool> CommitAsync(ContentOp.Transaction transaction) => (await CallAsync(ChangeOf(transaction))).Status == AisStatus.Ok;

    public async Task<ScanPage> ScanAsync(uint cursor) =>
        ScanPage.Read(((SessionProtocol.Data)(await CallAsync(new SessionProtocol.Scan(opened.Handle, cursor))).Body!).Buffers[0]);

    public async Task<int> CountAsync() =>
        ((SessionProtocol.Status)(await CallAsync(new SessionProtocol.GetStatus(opened.Handle))).Body!).Descriptor.SectionCount;

    /// <summary>For a checkpoint that another program has created. Tells the operator if it has less than a database.</summary>
    public async Task AdoptAsync(CheckpointName name)
    {
        if (opened.Attributes == RedisKeys.Attributes)
            return;
        var answer = await TryCallAsync(new SessionProtocol.GetStatus(opened.Handle));
        var present = (answer.Body as SessionProtocol.Status)?.Descriptor.Attributes ?? opened.Attributes;
        if (present.RetentionDuration == CreationAttributes.FormerDefaultRetention && await TryKeepForeverAsync(name))
            present = present with { RetentionDuration = AisTime.End };
        if (RedisKeys.WarningFor(name, present) is { } warning)
            host.Warn($"{warning}.");
    }

    /// <summary>Brings <see cref="IsStale"/> up to date.</summary>
    public async Task CheckAsync()
    {
        if (TryLookup(SectionId.Default, 0, out _) is null)
            await TryCallAsync(new SessionProtocol.Lookup(opened.Handle, [new(SectionId.Default, 0, ReadElement.Whole)]));
    }

    public void Dispose() => session.Dispose();

    private static Task<SessionProtocol.Answer> CallAsync(IHostSession session, SessionProtocol.Command command, TimeSpan timeout)
    {
        var call = new TaskCompletionSource<SessionProtocol.Answer>(TaskCreationOptions.RunContinuationsAsynchronously);
        session.Ask(command, timeout, call.SetResult);
        return call.Task;
    }

    private async Task<bool> TryKeepForeverAsync(CheckpointName name)
    {
        var answer = await TryCallAsync(new SessionProtocol.SetRetention(opened.Handle, AisTime.End));
        if (answer.Status == AisStatus.Ok)
            host.Inform($"Raised the retention of the Redis database {name} to forever, because one hour was the default of 0.9.");
        return answer.Status == AisStatus.Ok;
    }

    private SessionProtocol.Change ChangeOf(ContentOp.Transaction transaction) => new(opened.Handle, transaction with { NeedsLink = true });

    private async Task<SessionProtocol.Answer> CallAsync(SessionProtocol.Command command) =>
        await TryCallAsync(command) is var answer && answer.Status is AisStatus.Ok or AisStatus.FailedOperation
            ? answer
            : throw HostException.Of(answer, command is SessionProtocol.Change { Op: ContentOp.Transaction { IsEmpty: false } });

    private async Task<SessionProtocol.Answer> TryCallAsync(SessionProtocol.Command command) => EndIfGone(await CallAsync(session, command, timeout));

    private SessionProtocol.Answer EndIfGone(SessionProtocol.Answer answer)
    {
        if (answer is not { Status: AisStatus.BadOperation or AisStatus.BadHandle or AisStatus.NotExist, ErroneousIndex: < 0 })
            return answer;
        session.Dispose();
        return answer with { Status = AisStatus.TryAgain };
    }
}
