using Checkpoint.Actors.Content;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;
using Checkpoint.Redis;

namespace Checkpoint.Tests.Transcripts;

/// <summary>The host, the clock and the content under the commit queue of a transcript. The product's own table checks and applies.</summary>
internal sealed class QueueHost : TimeProvider, IQueueHost, IKeyReader
{
    private readonly SectionTable _table = new(RedisKeys.Attributes);

    public long Now { get; set; }

    public bool HasLease { get; set; } = true;

    public bool IsCutOff { get; set; }

    public bool IsOpen { get; set; } = true;

    /// <summary>Nanoseconds that each read of a key takes.</summary>
    public long ReadTime { get; set; }

    public long? Limit { get; set; }

    /// <summary>Sections with an uncommitted update of another host, which only a lookup can read.</summary>
    public HashSet<SectionId> Pending { get; } = [];

    public bool IsTracked { get; set; } = true;

    /// <summary>Those that the queue has yet to hear of.</summary>
    public Queue<IReadOnlyList<SectionChange>> Updates { get; } = [];

    public IKeyReader? Reader => IsOpen ? this : null;

    public long Room => Limit - _table.FootprintBytes ?? long.MaxValue;

    public IncarnationId Incarnation => default;

    public long MaxBytes => 1 << 20;

    public long CollectionMaxBytes => ValueMaxBytes;

    public long ValueMaxBytes => RedisKeys.ValueMaxBytes;

    public override long TimestampFrequency => AisTime.NanosecondsPerSecond;

    public override long GetTimestamp() => Now;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch + AisTime.ToTimeSpan(Now);

    public long FootprintOf(int keyLength, long size) => SectionTable.FootprintOf(keyLength, size);

    public FoundSection? TryLookup(SectionId id, long bytes, out long state)
    {
        state = _table.Sequence;
        Now += ReadTime;
        return Pending.Contains(id) ? null : Find(id);
    }

    public FoundSection? TryPeek(SectionId id, long offset, int bytes) => Find(id);

    public bool? TryIsBookkeeping(SectionId id, long first, long last) => _table.Bookkeeping.Covers(id, first, last);

    public (long Deleted, long Applied)? TryLastDeletionOf(SectionId id) => (_table.LastDeletionOf(id), _table.Sequence);

    public ISectionSnapshot? TrySnapshot(IReadOnlyCollection<SectionId>? ids) => new SectionSnapshot(_table, ids);

    public FoundSection Find(SectionId id) =>
        _table.Outline(id) is { } outline ? new(outline.Facts, _table.BytesOf(id)) : new(SectionFacts.Absent, default);

    public AisStatus Apply(ContentOp op)
    {
        var verdict = _table.Check(op, new(_table), () => throw new NotSupportedException("No id is generated here."));
        var changes = verdict.Concrete is { } concrete ? _table.Apply(concrete, _table.Sequence + 1, Now) : [];
        if (IsTracked)
            Updates.Enqueue(changes);
        return verdict.Result.Status;
    }
}
