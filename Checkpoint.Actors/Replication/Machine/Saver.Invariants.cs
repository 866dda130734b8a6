using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <content>What is true between two steps.</content>
internal sealed partial class Saver
{
    public void Verify()
    {
        Invariant.Require(!_needsRewrite || Failure is not null, "a damaged store counts as failing");
        Invariant.Require(!_hasStoredDeletion || _inFlight is not null || Failure is not null, "a stored checkpoint is deleted at once");

        var (dirty, staged, awaited) = (0, 0, 0);
        foreach (var replica in replicas.AllAsTheyAre)
        {
            if (replica is not { IsSaved: true, IsFull: true, IsSetAside: false, Saving: { } saving })
                continue;
            Verify(replica, saving);
            dirty += _dirty.ContainsKey(replica) ? 1 : 0;
            staged += _staged.ContainsKey(replica) ? 1 : 0;
            awaited += _waiting.ContainsKey(replica) ? 1 : 0;
        }

        Invariant.Require(dirty == _dirty.Count && staged == _staged.Count, "only full replicas of saved checkpoints are written");
        Invariant.Require(awaited == _waiting.Count, "hosts wait only for replicas that are written");
        Redo.Verify();
    }

    private void Verify(Replica replica, SaveProgress saving)
    {
        var staged = _staged.GetValueOrDefault(replica);
        var submitted = SubmittedSequence(saving);
        var captured = staged?.Delta.Sequence ?? saving.Submitted;
        var applied = replica.Table!.Sequence;
        Invariant.Require(saving.Submitted == (submitted ?? saving.Committed), "what is submitted is on disk, or in the batch in flight");
        Invariant.Require(saving.Committed <= saving.Submitted && saving.Submitted <= captured, "the store never goes back");
        Invariant.Require(captured <= applied, "the store gets only updates that are applied");
        Invariant.Require(captured == applied || _dirty.ContainsKey(replica) || replica.IsPublishing, "each update gets into a batch");
        Invariant.Require(staged is null || staged.Saving == saving, "changes of a discarded table are not written");

        if (!_waiting.TryGetValue(replica, out var hosts))
            return;
        foreach (var (_, sequence) in hosts)
            Invariant.Require(sequence > saving.Committed, "no host waits for what is on disk");
    }

    /// <returns>Null if the batch in flight has nothing of that table.</returns>
    private long? SubmittedSequence(SaveProgress saving)
    {
        if (_inFlight is not { Captures: var captures })
            return null;
        foreach (var capture in captures)
        {
            if (capture.Saving == saving)
                return capture.Delta.Sequence;
        }

        return null;
    }
}
