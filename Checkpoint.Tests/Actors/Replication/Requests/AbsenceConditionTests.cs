using Checkpoint.Actors.Content;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>The conditions with which WATCH, KEYS and FLUSHDB rely on absent keys.</summary>
public sealed class AbsenceConditionTests
{
    private static readonly ContentOp Create = new ContentOp.CreateSection("k", AisTime.End, default);

    private readonly SectionTable _table = new(RedisKeys.Attributes);

    [Theory(DisplayName = "X14, X16: a creation and a deletion fail the conditions since an earlier update, applied or not")]
    [InlineData(true, "k")]
    [InlineData(false, "k")]
    [InlineData(true, "")]
    [InlineData(false, "")]
    public void Come_and_gone(bool isApplied, string key)
    {
        var pending = new PendingSections(_table);
        foreach (var (sequence, op) in new[] { (1, Create), (2, new ContentOp.DeleteSection("k")) })
        {
            if (isApplied)
                _table.Apply(op, sequence, 0);
            else
                pending.Add(op, sequence, 0);
        }

        var id = key == "" ? SectionId.Default : new(key);
        Assert.Equal((AisStatus.FailedOperation, AisStatus.Ok), (Check(id, 0, pending), Check(id, 2, pending)));
    }

    [Theory(DisplayName = "X14, X16: a table knows nothing of the updates before its restore or its state transfer")]
    [InlineData("k")]
    [InlineData("")]
    public void Restored(string key)
    {
        _table.ContinueAt(10);

        var id = key == "" ? SectionId.Default : new(key);
        Assert.Equal((AisStatus.FailedOperation, AisStatus.Ok), (Check(id, 9, new(_table)), Check(id, 10, new(_table))));
    }

    [Fact(DisplayName = "X16: a flush that has lost to a new key reserves all keys until its retry")]
    public void Priority()
    {
        var priority = new RetryPriority();
        var flush = new ContentOp.Transaction([new(SectionId.Default, SectionCondition.AbsentSince(0))], []) { AsksPriority = true };
        var (flusher, writer) = (new SessionId(Guid.NewGuid()), new SessionId(Guid.NewGuid()));

        priority.OnChecked(default, flusher, flush, AisStatus.FailedOperation, now: 0, expiryTime: null);
        var yieldsBefore = priority.MustYield(default, writer, new([], [Create]));
        priority.OnChecked(default, flusher, flush, AisStatus.Ok, now: 0, expiryTime: null);

        Assert.Equal((true, false), (yieldsBefore, priority.MustYield(default, writer, new([], [Create]))));
    }

    private AisStatus Check(SectionId id, long since, PendingSections pending) =>
        _table.Check(new ContentOp.Transaction([new(id, SectionCondition.AbsentSince(since))], []), pending, () => 0).Result.Status;
}
