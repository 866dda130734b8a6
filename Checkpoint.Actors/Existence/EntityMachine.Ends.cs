using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointEvents;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// What is due when nobody has a checkpoint open any more.
/// Opens in flight hold back whatever time alone would delete; they end in a Close, or in the roll call that says what they have opened.
/// </summary>
internal sealed partial class EntityMachine
{
    /// <summary>Until then nothing of a restored checkpoint is deleted for its retention or for openers that are gone: its programs may still be starting.</summary>
    private long _restoreGraceEnd = long.MinValue;

    private bool IsInRestoreGrace => _now < _restoreGraceEnd;

    /// <summary>A replica of this name came from a store, as of the agent's last answer.</summary>
    public bool WasRestored { get; private set; }

    /// <summary>No program that starts can open it, so the grace after a restore is not for it.</summary>
    private bool IsUnlinked(IncarnationId incarnation) => State.Lives.GetValueOrDefault(incarnation)?.Unlinked == true;

    private void NoteRestore(ReplicaAgentProtocol.Live live)
    {
        WasRestored = live.Held.Any(held => held.State.RestoredAt != 0);
        var grace = AisTime.FromTimeSpan(_options.RestoreGrace);
        _restoreGraceEnd = long.MinValue;
        foreach (var held in live.Held)
            if (held.State.RestoredAt != 0 && held.State.RestoredAt + grace - _wall is > 0 and var left)
                _restoreGraceEnd = Math.Max(_restoreGraceEnd, _now + Math.Min(left, grace));
    }

    private IEnumerable<Wait?> CloseOrphans()
    {
        if (HoldsBack())
            yield break;
        var over = Ledger.Awaited.ToDictionary(id => id, Ledger.CountedUntil)
            .Where(awaited => Grace.EndWithoutHold(awaited.Value) <= _now)
            .Where(awaited => !IsInRestoreGrace || IsUnlinked(awaited.Key))
            .ToDictionary();
        yield return Record(State.DecideOrphans(id => over.TryGetValue(id, out var time) ? time : null).Events, AisStatus.TryAgain);
        foreach (var incarnation in over.Keys)
            Ledger.StopAwaiting(incarnation);
    }

    /// <summary>
    /// What somebody may come back to stays until <see cref="CloseOrphans"/>, and a close does not free its name. Nor does the journal
    /// say that it is closed: a later run would not wait for anybody, and end its retention.
    /// </summary>
    private IReadOnlyList<Event> Spared(IReadOnlyList<Event> rows) => [.. rows.SelectMany(row => row switch
    {
        Deleted { Reason: DeletionReason.Closed, Incarnation: var id } when Ledger.IsAwaited(id) && !IsUnlinked(id) => [],
        Deleted deleted when Ledger.IsAwaited(deleted.Incarnation) => Hidden(State.Lives[deleted.Incarnation], deleted),
        ClosedLast { Time: not AisTime.End } closed when Ledger.IsAwaited(closed.Incarnation) => [],
        _ => [row],
    })];

    private static IEnumerable<Event> Hidden(CheckpointLife life, Deleted deleted)
    {
        if (life.ClosedAt is not null)
            yield return new OpenedFirst(life.Id);
        if (!life.Unlinked)
            yield return new Unlinked(life.Id, deleted.Reason == DeletionReason.Unlinked ? deleted.By : null); // A close is looked at again, an unlink is not.
    }

    private IEnumerable<Wait?> EndRetentions()
    {
        if (HoldsBack())
            yield break;
        yield return AskWhatLives();
        if (Live() is not { } live)
        {
            _heldBackUntil = After(_options.RetryInterval);
            yield break;
        }

        yield return Record(Compare(live), AisStatus.TryAgain);
        yield return Record(RetentionEnds(), AisStatus.TryAgain);
    }

    /// <summary>Who opens may be on the way here.</summary>
    private bool HoldsBack()
    {
        if (Ledger.AnyInFlight)
            _heldBackUntil = After(_options.RetryInterval);
        return Ledger.AnyInFlight;
    }

    private IReadOnlyList<Event> RetentionEnds() =>
        Ledger.AnyInFlight || IsInRestoreGrace ? [] : Spared(State.DecideRetentionEnds(_now).Events);
}
