using Checkpoint.Actors.Checkpoints;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointDecision;
using static Checkpoint.Actors.Existence.CheckpointEvents;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// The rules of a checkpoint's life cycle (ais-ckpt 1.5, 2.1). Pure: time is a parameter, nothing is changed here.
/// A decision holds only in the state that it was made for, and only when that state is known to be live in the present view.
/// </summary>
public static class CheckpointRules
{
    /// <summary>
    /// Incarnations of one name at a time; all but one of them unlinked and still open. With 256 of about 130 bytes the event that
    /// keeps them stays near 32 KiB.
    /// </summary>
    public const int IncarnationsMax = 256;

    /// <summary>
    /// Opens of one name at a time. A roll call's answer or a description names each in at most 31 bytes (its session 16, the rest 15),
    /// so that 8,192 stay below the 256 KiB that one message may have.
    /// </summary>
    public const int OpenersMax = 8192;

    /// <summary>Refuse, Create or Join.</summary>
    /// <param name="replica">That of the linked incarnation. Only the replicas know of raised limits.</param>
    public static CheckpointDecision Decide(this CheckpointState state, CheckpointProtocol.Open open, IncarnationState? replica = null)
    {
        if (open.Reattach is { } incarnation)
            return state.Lives.TryGetValue(incarnation, out var life)
                ? state.DecideJoin(life, open.Opener)
                : new Refuse(AisStatus.NotExist, $"incarnation {incarnation} of {open.Name} is gone");

        if (open.Opener.Flags.HasFlag(OpenFlags.Create) != open.Create is not null)
            return new Refuse(AisStatus.InvalidParam, "creation attributes go with CREATE and with nothing else");
        if (open.Create is { } wanted)
            return state.CreatedBy(open) is { } created
                ? state.DecideJoin(created, open.Opener)
                : state.DecideCreate(open, wanted, replica?.Raised);

        return state.Linked is { } linked
            ? state.DecideJoin(linked, open.Opener)
            : new Refuse(AisStatus.NotExist, $"no checkpoint {open.Name}");
    }

    /// <summary>A close by one opener; an opener that is not known has left already. The default incarnation stands for any.</summary>
    public static Record Decide(this CheckpointState state, CheckpointProtocol.Close close, long now) =>
        state.DecideLeave(Leaves(close), now, close.Origin);

    public static Func<CheckpointProtocol.Opener, bool> Leaves(CheckpointProtocol.Close close)
    {
        var key = OpenerKey.Of(close.Opener);
        return opener => OpenerKey.Of(opener) == key;
    }

    /// <summary>
    /// What becomes true when these openers leave: an incarnation that nobody else has open is deleted when it is unlinked or not to
    /// be retained, else retained from the latest departure on.
    /// </summary>
    /// <param name="by">The close that makes them leave; null when they were lost.</param>
    public static Record DecideLeave(
        this CheckpointState state, Func<CheckpointProtocol.Opener, bool> leaves, long time, RequestOrigin? by = null) =>
        new([.. state.Lives.Values.SelectMany(life =>
            EndsImport(life, leaves) ? [new ClosedLast(life.Id, AisTime.End, by)]
            : !life.Openers.IsEmpty && life.Openers.Values.All(leaves) ? LastClose(life, Math.Max(time, life.LastLeft), by)
            : [])]);

    /// <summary>
    /// An incarnation that is open in the journal but that no session of any host of the view has open: its openers were lost with
    /// their hosts, at <paramref name="lostAt"/>.
    /// </summary>
    public static Record DecideOrphans(this CheckpointState state, Func<IncarnationId, long?> lostAt) =>
        new([.. state.Lives.Values
            .Where(life => life.Openers.IsEmpty && life.ClosedAt is null)
            .SelectMany(life => lostAt(life.Id) is { } time ? LastClose(life, Math.Max(time, life.LastLeft)) : [])]);

    /// <summary>Sessions have it open although the journal says closed: retention must not run.</summary>
    public static Record DecideReopened(this CheckpointState state) =>
        new([.. state.Lives.Values
            .Where(life => !life.Openers.IsEmpty && life.ClosedAt is not null && !life.AwaitsFirstProgram)
            .Select(life => new OpenedFirst(life.Id))]);

    public static Record DecideRetentionEnds(this CheckpointState state, long now) =>
        new([.. state.Lives.Values
            .Where(life => life.Openers.IsEmpty && life.RetentionEnd <= now)
            .Select(life => new Deleted(life.Id, DeletionReason.RetentionEnded))]);

    /// <summary>
    /// What the view's replicas say against what the journal says: an incarnation lives only when both know it. Recording the deletion
    /// of an unknown one first proves that no other run of this entity has made it: the journal would refuse the row.
    /// </summary>
    /// <param name="beingDeleted">Deleted in the journal already, but still on their way out of the replicas.</param>
    public static Record DecideLive(
        this CheckpointState state, IReadOnlyCollection<IncarnationId> live, IReadOnlySet<IncarnationId> beingDeleted) =>
        new([
            .. state.Lives.Keys.Where(id => !live.Contains(id)).Select(id => new Deleted(id, DeletionReason.Lost)),
            .. live.Where(id => !state.Lives.ContainsKey(id) && !beingDeleted.Contains(id)).Select(id => new Deleted(id, DeletionReason.Unknown)),
        ]);

    /// <summary>Unlinked when somebody has it open, deleted when nobody has.</summary>
    public static CheckpointDecision Decide(this CheckpointState state, CheckpointProtocol.Unlink unlink) =>
        state.Linked switch
        {
            null => new Refuse(AisStatus.NotExist, $"no checkpoint {unlink.Name}"),
            { ClosedAt: not null } retained when retained.Openers.IsEmpty => new Record([new Deleted(retained.Id, DeletionReason.Unlinked, unlink.Origin)]),
            { AwaitsFirstProgram: true } visited => new Record([new OpenedFirst(visited.Id), new Unlinked(visited.Id, unlink.Origin)]),
            { } open => new Record([new Unlinked(open.Id, unlink.Origin)]),
        };

    public static CheckpointDecision Decide(this CheckpointState state, CheckpointProtocol.SetRetention set) =>
        set.Duration < 0 ? new Refuse(AisStatus.InvalidParam, $"retention duration {set.Duration} ns is negative")
        : !state.Lives.TryGetValue(set.Incarnation, out var life) ? Gone(set.Name, set.Incarnation)
        : life.Unlinked ? new Refuse(AisStatus.BadOperation, $"{set.Name} is unlinked")
        : life.RetentionDuration == set.Duration ? Record.Nothing
        : set.OnlyRaises && life.RetentionDuration > set.Duration ? Record.Nothing
        : new Record([new RetentionSet(set.Incarnation, set.Duration, set.Origin)]);

    /// <summary>The event is true only once the replicas have switched.</summary>
    public static CheckpointDecision Decide(this CheckpointState state, CheckpointProtocol.SetActive set) =>
        !state.Lives.TryGetValue(set.Incarnation, out var life) ? Gone(set.Name, set.Incarnation)
        : life.Attributes.Flags.IsSynchronous() || !life.Attributes.Flags.IsCollocated()
            ? new Refuse(AisStatus.BadOperation, $"{set.Name} is not collocated and asynchronous")
        : life.Active == set.Host ? Record.Nothing
        : new Record([new ActiveNamed(set.Incarnation, set.Host, set.Origin)]);

    /// <summary>A copy of the open that created it: the first answer was lost on its way.</summary>
    private static CheckpointLife? CreatedBy(this CheckpointState state, CheckpointProtocol.Open open) => open.Origin is { Id: var id }
        ? state.Lives.Values.FirstOrDefault(life => life.CreatedBy == id)
        : null;

    private static CheckpointDecision DecideCreate(
        this CheckpointState state, CheckpointProtocol.Open open, CreationAttributes wanted, LimitSet? raised)
    {
        if (wanted.Fault() is { } fault)
            return new Refuse(AisStatus.InvalidParam, fault);

        var declared = wanted.AsDeclared();
        if (state.Linked is { } linked)
        {
            // Against what it was created with: a later RetentionDurationSet counts only in a vendor's profile (ais-ckpt OPN-18, OPN-40).
            var existing = linked.Attributes.AsDeclared();
            var isCurrent = open.TakesCurrentRetention && declared.RetentionDuration == linked.RetentionDuration;
            var compared = open.CompareRetention && !isCurrent ? declared : declared with { RetentionDuration = existing.RetentionDuration };
            compared = compared with { IsLinuxHa = existing.IsLinuxHa };
            if (declared.IsLinuxHa) // A.01.01 has no such flag.
                compared = compared with { Flags = compared.Flags | (existing.Flags & CreationFlags.Collocated) };
            if (wanted.IsOpenAis070) // Its programs need not set it.
                compared = compared with { MaxSectionIdSize = existing.MaxSectionIdSize };

            // Each limit may be anything from its value at creation to the present one, so that all versions of a program can open it.
            var present = raised ?? LimitSet.Of(existing);
            var nearest = LimitSet.Of(compared).Max(LimitSet.Of(existing)).Min(present).ApplyTo(existing);
            return compared == nearest
                ? state.DecideJoin(linked, open.Opener)
                : new Refuse(AisStatus.Exist, WhyExists(open.Name, existing, nearest, compared));
        }

        if (declared.IsLinuxHa && state.Lives.Count > 0)
            return new Refuse(AisStatus.InvalidParam, $"{open.Name} is unlinked and still open");
        if (state.Lives.Count >= IncarnationsMax)
            return new Refuse(AisStatus.NoResources, $"{open.Name} has {state.Lives.Count} incarnations that are open; the limit is {IncarnationsMax}");
        return state.OpenersFull(open.Opener) ?? new Create(wanted);
    }

    /// <param name="nearest">Of all attributes that would open the checkpoint, those that differ least from the wanted ones.</param>
    private static string WhyExists(CheckpointName name, CreationAttributes created, CreationAttributes nearest, CreationAttributes wanted)
    {
        var what = $"{name} {(nearest == created ? "was created with" : "has")} {nearest.Differences(wanted)}";
        var limits = LimitSet.Of(wanted);
        var wouldMatch = limits.Max(LimitSet.Of(nearest)).ApplyTo(nearest) == wanted;
        if (!wouldMatch || (nearest.MaxSections == 1 && wanted.MaxSections > 1))
            return $"{what}: open it without attributes (OpenAsync), or use another name";
        var options = string.Join(' ', limits.Above(LimitSet.Of(nearest)).Select(limit => $"{limit.Option} {limit.Value}"));
        return $"{what}: raise its limits with 'checkpoint raise NAME {options}', or open it with OpenAsOwnerAsync";
    }

    private static CheckpointDecision DecideJoin(this CheckpointState state, CheckpointLife life, CheckpointProtocol.Opener opener) =>
        state.OpenersFull(opener) ?? new Join(
            life,
            StopRetention: life.ClosedAt is not null && !(life.AwaitsFirstProgram && opener.IsVisitor),
            AddReplica: life.Attributes.Flags.IsCollocated() && life.Openers.Samples.All(other => other.ReplicaHost != opener.ReplicaHost));

    private static CheckpointDecision? OpenersFull(this CheckpointState state, CheckpointProtocol.Opener opener) =>
        state.OpenerCount >= OpenersMax && !state.Lives.Values.Any(life => life.Openers.ContainsKey(OpenerKey.Of(opener)))
            ? new Refuse(AisStatus.NoResources, $"{state.OpenerCount} opens of {state.Name}; the limit is {OpenersMax}: are handles closed?")
            : null;

    private static IEnumerable<Event> LastClose(CheckpointLife life, long time, RequestOrigin? by = null) =>
        life.AwaitsFirstProgram ? []
        : life.Unlinked || life.RetentionDuration == 0 || IsBelowTick(life) ? [new Deleted(life.Id, DeletionReason.Closed, by)]
        : life.ClosedAt is null ? [new ClosedLast(life.Id, time, by)]
        : []; // An open in flight that came to nothing: retention went on.

    private static bool EndsImport(CheckpointLife life, Func<CheckpointProtocol.Opener, bool> leaves) =>
        !life.Unlinked
        && life.Openers.Samples.Any(opener => opener.IsImporter)
        && life.Openers.Values.All(opener => opener.IsVisitor || (opener.IsImporter && leaves(opener)));

    /// <summary>The duration itself stays what was asked for: who opens the checkpoint meanwhile reads it back.</summary>
    private static bool IsBelowTick(CheckpointLife life) =>
        life.RetentionDuration < CheckpointProtocol.Opener.RetentionTick
        && life.Openers.Samples.Any(opener => opener.Flags.HasFlag(CheckpointProtocol.Opener.SmallRetentionIsZero));

    private static Refuse Gone(CheckpointName name, IncarnationId incarnation) =>
        new(AisStatus.NotExist, $"incarnation {incarnation} of {name} is gone");
}
