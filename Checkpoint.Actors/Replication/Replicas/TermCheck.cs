using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// A primary orders a leader's write only while its own host's replica of <see cref="ActiveNames.Checkpoint"/> has that leader's claim.
/// A successor's claim is in the log of every full replica before the successor learns of it, so from then on every primary
/// refuses the old term.
/// </summary>
internal static class TermCheck
{
    /// <returns>Null if the write may be ordered.</returns>
    public static ContentResult? Refusal(Replicas replicas, Replica written, Term term)
    {
        if (written.State.Unlinked)
            return new(AisStatus.BadOperation, $"{written.Name} is unlinked");
        if (replicas.Linked(ActiveNames.Checkpoint) is not { } linked)
            return Ended(term, holder: null);
        if (replicas.Peek(linked.Id) is not { IsFull: true, IsSetAside: false, Pending: { IsOpaque: false } claims })
            return new(AisStatus.TryAgain, $"nothing was applied: the primary has no sound replica of {ActiveNames.Checkpoint} yet");
        var holder = claims.Outline(term.Leadership)?.Owner;
        return holder?.Fencing == term.Fencing ? null : Ended(term, holder);
    }

    private static ContentResult Ended(Term term, SectionOwner? holder)
    {
        var present = holder is null ? "no leader" : $"the leader with the fencing number {holder.Fencing}";
        var reason = $"this write has the fencing number {term.Fencing}, and {term.Leadership} has {present}";
        return new(AisStatus.Access, $"{Term.RefusalPrefix} {reason}") { Cause = RefusalCause.TermEnded };
    }
}
