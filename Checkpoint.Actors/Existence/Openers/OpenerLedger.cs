using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointEvents;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// What one run of an entity knows about openers beyond those that its <see cref="CheckpointState"/> counts: who may be opening, whose host
/// is lost, and who may come back. <see cref="GracePeriods"/> says how long they have. Pure; times are monotonic.
/// <code>
///   in flight --roll call--> counted --its host leaves the view--> lost --grace period over--> gone
///                               ^-------- its program reattaches ---'
/// </code>
/// A program that reattaches a handle is counted already, so each reattachment takes the place of one former opener. Nobody can tell
/// which one. If the count may be too low, the incarnation is awaited: it stays for a grace period even without openers.
/// </summary>
internal sealed class OpenerLedger(GracePeriods grace, EndedPrograms? ended)
{
    /// <summary>The opens that a host has reported without an incarnation. An earlier run may have answered them.</summary>
    private readonly Dictionary<OpenerKey, HostId> _inFlight = [];
    private readonly Dictionary<HostId, long> _lostAt = [];

    /// <summary>
    /// A program that is not counted may come back to these: its host was lost with the last run, or another has taken its place.
    /// It has a grace period from this time on.
    /// </summary>
    private readonly Dictionary<IncarnationId, long> _awaitedSince = [];

    /// <summary>Any stopped host may have handles of these awaited incarnations, as when this run found them open without a note.</summary>
    private readonly HashSet<IncarnationId> _unnoted = [];

    /// <summary>A program for which no place is kept may come back to these, however late.</summary>
    private readonly HashSet<IncarnationId> _undercounted = [];

    /// <summary>A program that has reattached may have taken another's place, so the lost openers of these name wrong sessions.</summary>
    private readonly HashSet<IncarnationId> _reattached = [];

    /// <summary>The open that has created each of these in this run, as long as no other has joined it.</summary>
    private readonly Dictionary<IncarnationId, OpenerKey> _soleCreators = [];
    private readonly ClosedOpeners _closed = new();
    private readonly SurplusHandles _surplus = new();

    public bool AnyInFlight => _inFlight.Count > 0;

    public bool AnyLost => _lostAt.Count > 0;

    public IReadOnlyCollection<IncarnationId> Awaited => _awaitedSince.Keys;

    /// <summary>Call it while no rows are being written: the ledger changes before the rows, and the state after them.</summary>
    /// <param name="view">The hosts of the newest view.</param>
    public void Verify(CheckpointState state, IReadOnlyList<HostId> view)
    {
        var lives = state.Lives;
        Invariant.Require(_inFlight.Values.All(view.Contains), "only a host of the view has opens in flight");
        Invariant.Require(!_inFlight.Keys.Any(_closed.Contains), "an open that was closed is not in flight");
        Invariant.Require(!_lostAt.Keys.Any(view.Contains), "no host of the view counts as lost");
        Invariant.Require(_awaitedSince.Keys.All(lives.ContainsKey), "only an incarnation that exists is awaited");
        Invariant.Require(_unnoted.All(IsAwaited), "only an awaited incarnation is kept for stopped hosts");
        Invariant.Require(_undercounted.Concat(_reattached).All(lives.ContainsKey), "a deleted incarnation has no places");
        Invariant.Require(AnyLost || _reattached.Count == 0, "places are in doubt only while a host is lost");
        Invariant.Require(_soleCreators.Keys.All(lives.ContainsKey), "a deleted incarnation has no creator");

        foreach (var (_, life) in lives)
        {
            foreach (var opener in life.Openers.Values)
            {
                var key = OpenerKey.Of(opener);
                Invariant.Require(view.Contains(opener.Host) || _lostAt.ContainsKey(opener.Host), "an opener's host is present or lost");
                Invariant.Require(!_closed.Contains(key), "an opener that has closed is not counted");
                Invariant.Require(lives.Count == 1 || state.OpenedBy(key)!.Id == life.Id, "an opener counts for one incarnation");
            }
        }
    }

    public bool IsAwaited(IncarnationId incarnation) => _awaitedSince.ContainsKey(incarnation);

    public bool HasClosed(OpenerKey opener) => _closed.Contains(opener);

    /// <summary>This run has begun with that incarnation, and has counted the openers that it could find.</summary>
    /// <param name="hasNote">The previous run has left a list of them.</param>
    public void OnStarted(CheckpointLife life, bool hasNote, long now)
    {
        _undercounted.Add(life.Id);
        if (life.ClosedAt is null && (!hasNote || life.Openers.IsEmpty))
            Await(life.Id, now);
        if (life.ClosedAt is null && !hasNote)
            _unnoted.Add(life.Id);
    }

    /// <returns>The state that counts the creator.</returns>
    public CheckpointState OnCreated(CheckpointState state, IncarnationId incarnation, CheckpointProtocol.Opener creator)
    {
        _soleCreators[incarnation] = OpenerKey.Of(creator);
        return state.Join(incarnation, creator);
    }

    /// <returns>The state that counts the opener, in the place of a lost one if it reattaches.</returns>
    public CheckpointState OnOpened(CheckpointState state, IncarnationId incarnation, CheckpointProtocol.Open open, long now)
    {
        var isRemote = open.Opener.Flags.HasFlag(CheckpointProtocol.Opener.Remote);
        if (PlaceOf(state, open) is { } taken)
            TakePlace(incarnation, taken);
        else if (open.Reattach is not null && isRemote && !IsAwaited(incarnation))
            _surplus.Add(incarnation, open.Opener, now, until: grace.SurplusEnd(now));
        _soleCreators.Remove(incarnation);
        return Vacated(state, open).Join(incarnation, open.Opener);
    }

    /// <summary>The caller takes the opener out of the state, once the journal has what follows from that.</summary>
    public void OnClosing(CheckpointState state, CheckpointProtocol.Close close, long now)
    {
        var key = OpenerKey.Of(close.Opener);
        _inFlight.Remove(key);
        _closed.Add(key);
        if (state.OpenedBy(key) is not { } life)
            return;

        // An open is taken back. If it was a reattachment, it has used up its place, and comes again.
        if (close.Incarnation == default)
            _undercounted.Add(life.Id);
        if (close.Opener.Flags.HasFlag(CheckpointProtocol.Opener.Replaced))
            CountReplacement(life.Id, close.Opener, now);
    }

    /// <returns>The state that also counts the openers in a host's answer to the roll call.</returns>
    public CheckpointState OnPresent(CheckpointState state, SessionRegistryProtocol.Present present)
    {
        var before = _inFlight.Where(open => open.Value == present.Host).Select(open => open.Key).ToHashSet();
        foreach (var key in before)
            _inFlight.Remove(key);
        foreach (var (incarnation, opener) in present.Opens)
        {
            var key = OpenerKey.Of(opener);
            if (opener.Host != present.Host || _closed.Contains(key) || (state.OpenedBy(key) is not null && !before.Contains(key)))
                continue;
            if (incarnation == default)
                _inFlight[key] = present.Host;
            else
                state = state.Join(incarnation, opener);
        }

        return state;
    }

    public void OnDeleted(IncarnationId incarnation)
    {
        StopAwaiting(incarnation);
        _undercounted.Remove(incarnation);
        _reattached.Remove(incarnation);
        _soleCreators.Remove(incarnation);
        _surplus.Forget(incarnation);
    }

    public void ForgetOpensInFlight() => _inFlight.Clear();

    public void ForgetLostHosts() => _lostAt.Clear();

    public void LoseAbsentHosts(CheckpointState state, IReadOnlyList<HostId> view, long now)
    {
        foreach (var (key, _) in _inFlight.Where(open => !view.Contains(open.Value)).ToList())
            _inFlight.Remove(key);
        foreach (var opener in state.Lives.Values.SelectMany(life => life.Openers.Samples))
        {
            if (!view.Contains(opener.Host))
                Lose(opener.Host, now);
        }
    }

    /// <summary>The host's openers stay for the time that programs need to come back elsewhere. Retention counts from now on.</summary>
    public void Lose(HostId host, long now) => _lostAt.TryAdd(host, now);

    /// <summary>The notes of several incarnations may differ on when a host was lost. The latest time counts.</summary>
    public void LoseNoted(HostId host, long since) => _lostAt[host] = Math.Max(since, _lostAt.GetValueOrDefault(host, long.MinValue));

    /// <summary>The lost hosts, each with the time from which the grace period of its handles counts.</summary>
    public IEnumerable<KeyValuePair<HostId, long>> CountedHosts(CheckpointState state) =>
        _lostAt.Select(lost => KeyValuePair.Create(lost.Key, Math.Max(lost.Value, grace.StoppedUntil(state, lost.Key))));

    /// <summary>The grace period of a lost host is over. The caller takes its openers out of the state.</summary>
    /// <returns>From when retention counts.</returns>
    public long GiveUp(CheckpointState state, HostId host)
    {
        _lostAt.Remove(host, out var time);
        if (_lostAt.Count == 0)
            _reattached.Clear();
        _undercounted.UnionWith(state.Lives.Values.Where(life => life.HasOpenerOn(host)).Select(life => life.Id));
        return Math.Max(time, grace.StoppedUntil(state, host));
    }

    /// <summary>A stopping host sends its programs away before it leaves the view, so they reattach before a place is free.</summary>
    /// <returns>A lost opener whose program is counted again already, or null.</returns>
    public CheckpointProtocol.Opener? MovedOpener(CheckpointState state, long now) => state.Lives.Values
        .SelectMany(life => life.Openers.Samples.Where(one => _lostAt.ContainsKey(one.Host) && _surplus.CountOf(life.Id, one, now) > 0))
        .FirstOrDefault();

    /// <summary>For the result of <see cref="MovedOpener"/>. The caller takes it out of the state.</summary>
    /// <returns>When it was lost.</returns>
    public long GiveUp(CheckpointState state, CheckpointProtocol.Opener moved, long now)
    {
        var incarnation = state.OpenedBy(OpenerKey.Of(moved))!.Id;
        _surplus.Take(incarnation, moved, now);
        TakePlace(incarnation, moved);
        return _lostAt[moved.Host];
    }

    /// <summary>The openers of lost hosts whose programs have ended, and so need no grace period.</summary>
    public HashSet<CheckpointProtocol.Opener> EndedOpeners(CheckpointState state) =>
    [
        .. state.Lives.Values.Where(life => !_reattached.Contains(life.Id))
            .SelectMany(life => life.Openers.Values)
            .Where(opener => _lostAt.ContainsKey(opener.Host) && ended?.Contains(opener.Session) == true),
    ];

    /// <summary>The entity has to stay for such openers. Those of a host that has stopped cleanly can go into a note.</summary>
    public bool HasOpenersOfCrashedHosts(CheckpointState state, long now) =>
        _lostAt.Keys.Any(host => !grace.IsStopped(state, host, now) && state.Lives.Values.Any(life => life.HasOpenerOn(host)));

    /// <summary>After the grace period, the handles of a stopped host count only for the retention, and hold up no import.</summary>
    public bool IsShown(CheckpointState state, CheckpointProtocol.Opener opener, long now) =>
        !(grace.IsStopped(state, opener.Host, now) && _lostAt.TryGetValue(opener.Host, out var lostAt) && grace.End(lostAt) <= now);

    public void Await(IncarnationId incarnation, long since) =>
        _awaitedSince[incarnation] = Math.Max(since, _awaitedSince.GetValueOrDefault(incarnation, since));

    public void StopAwaiting(IncarnationId incarnation)
    {
        _awaitedSince.Remove(incarnation);
        _unnoted.Remove(incarnation);
    }

    /// <summary>From when the grace period and the retention of an awaited incarnation count.</summary>
    public long CountedUntil(IncarnationId incarnation) => _unnoted.Contains(incarnation)
        ? Math.Max(_awaitedSince[incarnation], grace.AnyStoppedUntil)
        : _awaitedSince[incarnation];

    /// <summary>
    /// When the first grace period of an awaited incarnation ends. It is not extended while all incarnations are open: otherwise no entity
    /// of a program that reattaches could be passivated before the program's last handle.
    /// </summary>
    public long AwaitedUntil(CheckpointState state)
    {
        var since = _awaitedSince.Keys.Min(CountedUntil);
        return state.Lives.Values.Any(life => life.Openers.IsEmpty) ? grace.End(since) : grace.EndWithoutHold(since);
    }

    /// <summary>The state without the lost opener whose place a reattaching program takes.</summary>
    public CheckpointState Vacated(CheckpointState state, CheckpointProtocol.Open open) =>
        PlaceOf(state, open) is { } place ? state.Leave(OpenerKey.Of(place), _lostAt[place.Host]) : state;

    /// <summary>A retry of an open has created a checkpoint after an unlink, although the program has got the one before it.</summary>
    /// <param name="taken">The incarnation that the program has.</param>
    public IEnumerable<Event> NeedlessCreation(IncarnationId taken, CheckpointProtocol.Opener opener) => _soleCreators
        .Where(created => taken != default && created.Key != taken && created.Value == OpenerKey.Of(opener))
        .Select(created => new Deleted(created.Key, DeletionReason.NotCreated));

    private CheckpointProtocol.Opener? PlaceOf(CheckpointState state, CheckpointProtocol.Open open) =>
        _lostAt.Count == 0 ? null : state.PlaceOf(open, CountedHosts(state).ToDictionary());

    private void TakePlace(IncarnationId incarnation, CheckpointProtocol.Opener taken)
    {
        if (_undercounted.Contains(incarnation))
            Await(incarnation, _lostAt[taken.Host]); // It may be the place of another program, which is still on its way.
        _reattached.Add(incarnation);
    }

    /// <summary>Several hosts may each close a handle for one reattachment. The programs of the others are still on their way.</summary>
    private void CountReplacement(IncarnationId incarnation, CheckpointProtocol.Opener replaced, long now)
    {
        if (_surplus.Take(incarnation, replaced, now))
            return;
        Await(incarnation, now);
        _unnoted.Add(incarnation);
    }
}
