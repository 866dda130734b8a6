using System.Collections.Immutable;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointEvents;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// The pure half of a checkpoint's entity: at most one linked incarnation of the name and any unlinked ones that somebody still has
/// open. <see cref="Apply"/> depends on the event alone; what openers do is derived and goes through <see cref="Join"/> and
/// <see cref="Leave"/>. <see cref="CheckpointRules"/> decides. Times are of this host's monotonic clock.
/// </summary>
/// <param name="Name">Null until the journal says.</param>
/// <param name="Term">That of the last run; 0 before the first.</param>
public sealed record CheckpointState(CheckpointName? Name, long Term, ImmutableDictionary<IncarnationId, CheckpointLife> Lives)
{
    public static readonly CheckpointState Absent = new(null, 0, ImmutableDictionary<IncarnationId, CheckpointLife>.Empty);

    /// <summary>The requests that the journal's rows come from.</summary>
    public RequestMemory Requests { get; init; } = RequestMemory.Empty;

    /// <summary>The incarnation that an open by name finds.</summary>
    public CheckpointLife? Linked => Lives.Values.FirstOrDefault(life => !life.Unlinked);

    public bool IsAbsent => Lives.IsEmpty;

    public int OpenerCount => Lives.Values.Sum(life => life.Openers.Count);

    /// <summary>When the next retention runs out; <see cref="AisTime.End"/> when none runs.</summary>
    public long NextRetentionEnd
    {
        get
        {
            var next = AisTime.End;
            foreach (var (_, life) in Lives)
                if (life.Openers.IsEmpty)
                    next = Math.Min(next, life.RetentionEnd);
            return next;
        }
    }

    /// <summary>The incarnation that counts this opener; null when none does.</summary>
    public CheckpointLife? OpenedBy(OpenerKey opener) => Lives.Values.FirstOrDefault(life => life.Openers.ContainsKey(opener));

    /// <exception cref="InvalidOperationException">The event changes an incarnation that is not there.</exception>
    public CheckpointState Apply(Event e) => e switch
    {
        TermStarted started => this with { Name = started.Name, Term = started.Term },
        Created created => With(new CheckpointLife(
            created.Incarnation, created.Attributes, created.CreationTime, created.Attributes.RetentionDuration, null, false, null)
        {
            CreatedBy = created.By?.Id,
        }).Remember(created.By, isDone: false),
        RetentionSet set => Change(set.Incarnation, life => life with { RetentionDuration = set.Duration }).Remember(set.By),
        OpenedFirst opened => Change(opened.Incarnation, life => life with { ClosedAt = null }),
        ClosedLast closed => Change(closed.Incarnation, life => life with { ClosedAt = closed.Time }).Remember(closed.By, isDone: false),
        ActiveNamed named => Change(named.Incarnation, life => life with { Active = named.Host }).Remember(named.By),
        Unlinked unlinked => Change(unlinked.Incarnation, life => life with { Unlinked = true }).Remember(unlinked.By),
        Deleted deleted => (this with { Lives = Lives.Remove(deleted.Incarnation) }).Remember(deleted.By, isDone: deleted.Reason == DeletionReason.Unlinked),
        // Who has it open is not journaled: at a start nobody is known yet, and a journal that is shortened in between closes nobody.
        Kept kept => new CheckpointState(
            kept.Name, kept.Term, kept.Incarnations.ToImmutableDictionary(life => life.Incarnation, life => CheckpointLife.Of(life) with
            {
                Openers = Lives.GetValueOrDefault(life.Incarnation)?.Openers ?? OpenerSet.Empty,
                LastLeft = Lives.GetValueOrDefault(life.Incarnation)?.LastLeft ?? 0,
            }))
        {
            Requests = kept.Requests,
        },
    };

    /// <summary>Copies of requests whose deadlines have passed are refused for that.</summary>
    public CheckpointState Forget(long now) => this with { Requests = Requests.Forget(now) };

    /// <summary>The last closes that are known already, as events: they change nothing.</summary>
    public IEnumerable<Event> ClosedAgain() => Lives.Values
        .Where(life => life.ClosedAt is not null)
        .Select(life => new ClosedLast(life.Id, life.ClosedAt!.Value));

    /// <summary>Everything that is journaled, as one event.</summary>
    /// <exception cref="InvalidOperationException">No term has started.</exception>
    public Kept Keep() => new(
        Name ?? throw new InvalidOperationException("a state without a name cannot be kept"),
        Term,
        [.. Lives.Values.OrderBy(life => life.CreationTime).ThenBy(life => life.Id).Select(life => life.Keep())])
    {
        Requests = Requests,
    };

    /// <summary>Counts the opener; a second time changes nothing. Nothing happens when the incarnation is gone.</summary>
    public CheckpointState Join(IncarnationId incarnation, CheckpointProtocol.Opener opener) =>
        Lives.ContainsKey(incarnation)
            ? Change(incarnation, life => life with { Openers = life.Openers.With(opener) })
            : this;

    /// <summary>Takes the openers out of every incarnation.</summary>
    /// <param name="time">When they left.</param>
    public CheckpointState Leave(Func<CheckpointProtocol.Opener, bool> leaves, long time) => Lives.Values
        .SelectMany(life => life.Openers.Values.Where(leaves))
        .Aggregate(this, (state, opener) => state.Leave(OpenerKey.Of(opener), time));

    /// <inheritdoc cref="Leave(Func{CheckpointProtocol.Opener, bool}, long)"/>
    public CheckpointState Leave(OpenerKey opener, long time) => Lives.Values
        .Where(life => life.Openers.ContainsKey(opener))
        .Aggregate(this, (state, life) => state.With(life with
        {
            Openers = life.Openers.Without(opener),
            LastLeft = Math.Max(life.LastLeft, time),
        }));

    /// <summary>
    /// A client that re-attaches is counted already, as an opener of its lost host that waits for it. Which of several such openers it was
    /// nobody can tell: one with the same rights makes way, so that the openers stay as many as there are. It is the one whose time ends first.
    /// </summary>
    /// <returns>Null when none waits.</returns>
    public CheckpointProtocol.Opener? PlaceOf(CheckpointProtocol.Open open, IReadOnlyDictionary<HostId, long> lostAt) =>
        open.Reattach is { } incarnation && Lives.TryGetValue(incarnation, out var life)
            ? life.Openers.Samples
                .Where(waiting => lostAt.ContainsKey(waiting.Host) && (waiting.Flags & ~OpenFlags.Create) == (open.Opener.Flags & ~OpenFlags.Create))
                .MinBy(waiting => (lostAt[waiting.Host], waiting.Handle, waiting.Session.Value))
            : null;

    /// <param name="isDone">
    /// False where a copy has to be looked at: an open joins what it created, and a close takes out an opener that a roll call brought back.
    /// </param>
    private CheckpointState Remember(RequestOrigin? by, bool isDone = true) =>
        by is null ? this : this with { Requests = Requests.With(by, isDone) };

    private CheckpointState With(CheckpointLife life) => this with { Lives = Lives.SetItem(life.Id, life) };

    /// <summary>An event of an incarnation that is not there is a broken journal, not a case to pass over.</summary>
    private CheckpointState Change(IncarnationId id, Func<CheckpointLife, CheckpointLife> change) =>
        Lives.TryGetValue(id, out var life)
            ? With(change(life))
            : throw new InvalidOperationException($"incarnation {id} is not there to change");
}
