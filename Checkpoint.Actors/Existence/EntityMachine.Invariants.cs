using Checkpoint.Actors.Checkpoints;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Existence;

/// <content>What is true between two steps.</content>
internal sealed partial class EntityMachine
{
    /// <summary>The simulation and the tests call it after each step.</summary>
    /// <exception cref="InvalidOperationException">An invariant is broken.</exception>
    public void Verify()
    {
        if (Phase is EntityPhase.Recovering or EntityPhase.Ended)
            return;
        Invariant.Require(_work is null == _wait is null, "a piece of work pauses only to wait for something");
        Invariant.Require(_work is not null || Phase is EntityPhase.Dormant or EntityPhase.Ready, "a start or a move goes on to its end");
        Invariant.Require(Phase != EntityPhase.Moving || !_commands.AnyWaits, "no command waits for an entity that moves");
        Invariant.Require(Phase != EntityPhase.Dormant || State.IsAbsent, "only a run with a term has incarnations");
        Invariant.Require(State.Lives.Values.Count(life => !life.Unlinked) <= 1, "at most one incarnation is linked");
        Invariant.Require(!_errands.Deletions.Any(State.Lives.ContainsKey), "the replicas delete only what the journal has deleted");
        Invariant.Require(_rollCall is not { IsComplete: false } || _callAt != AisTime.End, "a host that has not answered is asked again");

        if (Phase == EntityPhase.Ready)
            VerifyReady();
        if (_work is null)
            VerifyIdle();
    }

    private void VerifyReady()
    {
        Invariant.Require(CheckpointHome.Of(Name!, _view.Hosts) == _self, "an entity serves only at its name's home");
        Invariant.Require(State.Term > _formerTerm && Name!.Equals(State.Name), "an entity serves only in a term of its own");
        if (_wait is not Wait.Rows)
            Ledger.Verify(State, _view.Hosts);
    }

    private void VerifyIdle()
    {
        var isRollDue = _recheckAt != AisTime.End || _rollCall is { IsComplete: false };
        Invariant.Require(_commands.Current is null, "a command's work ends with its answer");
        Invariant.Require(!_commands.AnyWaits && _answers.Count == 0, "nothing waits for an idle entity");
        Invariant.Require(_errands.IsEmpty || _errandsAt != AisTime.End, "what the replicas have not confirmed is sent again");
        Invariant.Require(!Ledger.AnyInFlight || isRollDue, "a roll call will settle the opens in flight");
        Invariant.Require(!State.IsAbsent || NextDue != AisTime.End, "an entity without incarnations ends");

        foreach (var (id, life) in State.Lives)
        {
            var (isOpen, isClosed) = (!life.Openers.IsEmpty, life.ClosedAt is not null);
            Invariant.Require(!isOpen || !isClosed || life.AwaitsFirstProgram, "retention does not run while a program has it open");
            Invariant.Require(isOpen || isClosed || Ledger.IsAwaited(id), "an incarnation without openers is closed or awaited");
        }
    }
}
