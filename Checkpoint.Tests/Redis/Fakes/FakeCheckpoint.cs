using Checkpoint.Actors.Content;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Redis;

/// <summary>
/// One incarnation of a checkpoint. The product's own table checks, applies and reads, and each change is committed at once. Thread-safe.
/// </summary>
/// <param name="clock">The primary's clock, which gives each change its time.</param>
internal sealed class FakeCheckpoint(CreationAttributes attributes, TimeProvider clock)
{
    /// <summary>A real host copies no more on the caller's thread, so a longer value takes the path of a lookup that waits.</summary>
    private const long DirectLookupMaxBytes = 64 * 1024;

    private readonly Lock _gate = new();
    private readonly SectionTable _table = new(attributes);
    private bool _isUnlinked;

    /// <summary>Raised for each update, in their order.</summary>
    public event Action<IMessage>? Tracked;

    public IncarnationId Incarnation { get; } = new(Guid.NewGuid());

    public CreationAttributes Attributes => _table.Attributes;

    public ContentUsage Usage
    {
        get
        {
            lock (_gate)
                return _table.UsageAfter(null);
        }
    }

    public Answer Execute(Command command)
    {
        lock (_gate)
        {
            return command switch
            {
                Lookup or Scan or Change { Op: ContentOp.Transaction { NeedsLink: true } } when _isUnlinked =>
                    new(0, AisStatus.BadOperation, "the checkpoint is unlinked"),
                Lookup lookup => Read(lookup),
                Scan scan => Ok(new Data([SectionScan.Step(_table, scan.Cursor)])),
                GetStatus => Ok(new Status(new(attributes, _table.Count, _table.BytesUsed))),
                Change { Op: ContentOp.Transaction transaction } => ExpireAndCommit(transaction),
                Change change => Commit(change.Op),
                _ => throw new NotSupportedException($"The fake cannot execute {command.GetType().Name}."),
            };
        }
    }

    /// <inheritdoc cref="Checkpoint.Redis.IHostSession.TryLookup"/>
    public FoundSection? TryLookup(SectionId id, long bytes, out long state)
    {
        lock (_gate)
        {
            state = _table.Sequence;
            var length = Math.Min(_table.Outline(id)?.Size ?? 0, bytes);
            var answer = length > DirectLookupMaxBytes ? null : Execute(new Lookup(0, [new(id, 0, length)]));
            return answer?.Body is Data data ? FoundSection.AllOf(data.Buffers)[0] : null;
        }
    }

    /// <inheritdoc cref="Checkpoint.Redis.IHostSession.TryPeek"/>
    public FoundSection? TryPeek(SectionId id, long offset, int bytes)
    {
        lock (_gate)
        {
            if (_table.Outline(id) is not { } outline)
                return new(SectionFacts.Absent, default);
            var data = new byte[Math.Clamp(outline.Size - offset, 0, bytes)];
            if (data.Length > 0)
                _table.Find(id.Bytes.Span).CopyTo(offset, data);
            return data.Length > DirectLookupMaxBytes ? null : new(outline.Facts, data);
        }
    }

    public bool IsBookkeeping(SectionId id, long first, long last)
    {
        lock (_gate)
            return _table.Bookkeeping.Covers(id, first, last);
    }

    public (long Deleted, long Applied) LastDeletionOf(SectionId id)
    {
        lock (_gate)
            return (_table.WatchDeletionOf(id), _table.Sequence);
    }

    public ISectionSnapshot Snapshot(IReadOnlyCollection<SectionId>? ids)
    {
        lock (_gate)
            return new SectionSnapshot(_table, ids);
    }

    /// <summary>Tells the trackers that they have missed updates.</summary>
    public void LoseTrack() => Tracked?.Invoke(new Gap(0, _table.Sequence));

    /// <summary>Gives the trackers a message without a commit.</summary>
    public void Publish(ChannelMessage message) => Tracked?.Invoke(new Changed(0, _table.Sequence, []) { Messages = [message] });

    /// <summary>Writes a section as a C or .NET client does.</summary>
    public void Put(SectionId id, ReadOnlyMemory<byte> data, long expirationTime = ContentOp.Set.Kept)
    {
        var answer = Execute(new Change(0, new ContentOp.Set(id, data, expirationTime)));
        Assert.Equal(AisStatus.Ok, answer.Status);
    }

    /// <summary>A real primary does this soon after the time has come. Here an expired section stays until a test calls this.</summary>
    public void DeleteExpired()
    {
        lock (_gate)
        {
            var now = AisTime.Now(clock);
            Commit(new ContentOp.ExpireSections(_table.DueAt(now, int.MaxValue), now));
        }
    }

    public void RaiseSectionSize(ulong bytes)
    {
        lock (_gate)
            _table.Attributes = attributes with { MaxSectionSize = bytes };
    }

    public void MarkUnlinked()
    {
        lock (_gate)
            _isUnlinked = true;
    }

    private static Answer Ok(Result body) => new(0, AisStatus.Ok, Body: body);

    private Answer Read(Lookup lookup)
    {
        using var reader = new SectionReader(_table, lookup.Elements, pending: null) { Facts = new() };
        reader.Step(long.MaxValue);
        return reader.Result is QueryResult.Refused refused
            ? new(0, refused.Status, refused.Reason, refused.ErroneousIndex) { Cause = refused.Cause }
            : Ok(new Data(((QueryResult.Read)reader.Result).Data));
    }

    private Answer ExpireAndCommit(ContentOp.Transaction transaction)
    {
        if (new PendingSections(_table).ExpiryBefore(transaction, AisTime.Now(clock), int.MaxValue) is { } expiry)
            Commit(expiry);
        return Commit(transaction);
    }

    private Answer Commit(ContentOp op)
    {
        var verdict = _table.Check(op, new PendingSections(_table), () => throw new NotSupportedException("The fake generates no ids."));
        if (verdict.Concrete is { } concrete)
        {
            var changes = _table.Apply(concrete, _table.Sequence + 1, AisTime.Now(clock));
            var transaction = concrete as ContentOp.Transaction;
            Tracked?.Invoke(new Changed(0, _table.Sequence, changes)
            {
                Messages = transaction?.Messages ?? [],
                Announcing = transaction?.Events is null ? null : transaction,
            });
        }

        return new(0, verdict.Result.Status, verdict.Result.Reason, verdict.Result.ErroneousIndex) { Cause = verdict.Result.Cause };
    }
}
