using Checkpoint.Actors.Content;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// M6: a primary refuses writes to the checkpoints that a promotion has moved to another site, and to new ones that it would have moved.
/// It reads the <see cref="MoveRecord"/>s from its own host's replica, whose log has each committed one.
/// </summary>
internal sealed class MovedCheckpoints(Replicas replicas)
{
    private const int VerdictsMax = 16_384;

    /// <summary>A promotion may have thousands of patterns, which are too many to try for each write.</summary>
    private readonly Dictionary<CheckpointName, MoveRecord?> _verdicts = [];
    private bool _hasHadRecords;
    private MoveList _moves = MoveList.Empty;
    private (SectionTable? Table, long Mark) _readAt;

    /// <summary>The name of a mirror that has moved checkpoints; null if there is none.</summary>
    public string? Mirror
    {
        get
        {
            if (Records is not { IsFull: true, Table: { } table } records)
                return null;
            if (records.Mark == records.Log.End)
                Refresh(records, table);
            return _moves.Mirror;
        }
    }

    private Replica? Records => replicas.Linked(MoveRecord.Checkpoint);

    /// <summary>A view that waits for a missing store forgets the checkpoints of which no host has a full replica.</summary>
    public void OnAdopted() => _hasHadRecords |= Records is not null;

    /// <param name="isRecovering">The view waits for a missing store.</param>
    /// <returns>Null if the write may be ordered.</returns>
    public ContentResult? Refusal(Replica replica, ContentOp op, bool isRecovering)
    {
        var records = Records;
        var mayLackRecords = isRecovering && _hasHadRecords;
        if ((records is null && !mayLackRecords) || !CanMove(replica) || !IsWrite(op))
            return null;
        if (records is not { IsFull: true, IsSetAside: false, Table: { } table })
            return Undecided(replica, $"its primary has no sound replica of {MoveRecord.Checkpoint} yet");
        if (records.Mark < records.Log.End && MaySelect(records.Pending!, replica.Name))
            return Undecided(replica, "a promotion is being recorded");
        Refresh(records, table);
        return MoveOf(replica.Name) is { } moved ? new(AisStatus.Access, moved.RefusalOf(replica.Name)) : null;
    }

    private static bool CanMove(Replica replica) =>
        replica.IsSaved && !replica.IsJournal && ServiceCheckpoints.TreatmentOf(replica.Name).IsMirrored;

    private static bool MaySelect(PendingSections pending, CheckpointName name) =>
        pending.IsOpaque || pending.TouchedIds.Any(id => MoveRecord.NamesOf(id).Matches(name));

    /// <summary>Redis confirms reads and publishes with transactions that change nothing, and a session that ends must clean up.</summary>
    private static bool IsWrite(ContentOp op) =>
        op is not (ContentOp.Transaction { Changes.Count: 0, DeletesAll: false } or ContentOp.DeleteEphemeral);

    private static ContentResult Undecided(Replica replica, string why) =>
        new(AisStatus.TryAgain, $"nothing was applied: it is not known whether {replica.Name} has moved to another site, because {why}");

    private static MoveRecord? Read(SectionTable table, SectionId id)
    {
        var section = table.Find(id.Bytes.Span);
        var bytes = new byte[Math.Min(section.Outline.Size, (long)MoveRecord.Attributes.MaxSectionSize)];
        section.CopyTo(0, bytes);
        return MoveRecord.Read(id, bytes);
    }

    private void Refresh(Replica records, SectionTable table)
    {
        if (_readAt == (table, records.Mark))
            return;
        _readAt = (table, records.Mark);
        _moves = new(table.Ids().Select(id => Read(table, id)).OfType<MoveRecord>());
        _verdicts.Clear();
    }

    private MoveRecord? MoveOf(CheckpointName name)
    {
        if (_verdicts.TryGetValue(name, out var move))
            return move;
        if (_verdicts.Count == VerdictsMax)
            _verdicts.Clear();
        return _verdicts[name] = _moves.Of(name).FirstOrDefault();
    }
}
