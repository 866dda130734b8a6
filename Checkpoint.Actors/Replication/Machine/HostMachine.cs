using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Store;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// The pure machine of one host: view, lease, logs, orderers, filling, requests. It touches no clock, actor or network: the same inputs
/// with the same times give the same outputs. This class only leads each input to the part that it is for. Between two inputs it can be read, and
/// written to where that concerns no other host.
/// </summary>
public sealed partial class HostMachine
{
    /// <summary>Messages of this view that came before its START, in bytes of nothing in particular: a count.</summary>
    private const int EarlyMax = 4_096;

    private readonly MachineContext _context;
    private readonly Heartbeats _heartbeats;
    private readonly ViewJournalGate _journal;
    private readonly ViewKeeper _keeper;
    private readonly JournalRepair _repair;
    private readonly GossipVerdicts _gossip;
    private readonly ViewProposer _proposer;
    private readonly JoinAdviser _adviser;
    private readonly Replicas _replicas;
    private readonly Repeats _repeats;
    private readonly Updates _updates;
    private readonly ViewStart _recovery;
    private readonly Quota _quota;
    private readonly Requests _requests;
    private readonly ChangeExecutor _executor;
    private readonly Changes _changes;
    private readonly Queries _queries;
    private readonly Tracking _tracking;
    private readonly Controls _controls;
    private readonly IdleTransfers _idleTransfers;
    private readonly Fills _fills;
    private readonly Drain _drain;
    private readonly PrimaryClaims _claims;
    private readonly ProtocolUpgrade _upgrade;
    private readonly EntityNotes _notes;
    private readonly HostClocks? _clocks;
    private readonly ShownSections? _shown;
    private readonly SkewWatch _skews;
    private readonly LeaseWatch _leases;
    private readonly Queue<(HostId From, HostMessage.InStartedView Message)> _early = new();
    private long _steppedAt = long.MinValue;
    private readonly Expirations _expirations;
    private long _unservedSince = long.MinValue;
    private bool _hasShard;
    private Alarm? _journalAlarm;

    /// <summary>Filled in by the machine, and with the first calls after each by whoever answers clients.</summary>
    public TakeoverLog Takeovers => _context.Takeovers;

    /// <summary>The length of a lease in nanoseconds.</summary>
    internal long Lease => _context.Options.Lease;

    /// <param name="seed">For ids that the machine makes up.</param>
    /// <param name="memory">Where the tables are; null for one with the default settings.</param>
    /// <param name="clocks">Is told what heartbeats say of the other hosts' clocks; null when nobody wants to know.</param>
    /// <param name="shown">Where clients of this machine read without asking; null: nowhere.</param>
    /// <param name="store">What this host's store has; null if it has none.</param>
    public HostMachine(
        HostId self, MachineOptions options, ulong seed, ContentMemory? memory = null, HostClocks? clocks = null, ShownSections? shown = null, StoreContents? store = null)
    {
        (_clocks, _shown) = (clocks, shown);
        _context = new MachineContext(self, options, seed);
        _skews = new SkewWatch(_context);
        _heartbeats = new Heartbeats(_context);
        _keeper = new ViewKeeper(_context, _heartbeats) { Adopted = OnAdopted, LeftOut = OnLeftOut };
        _journal = new ViewJournalGate(_context, _keeper);
        _repair = new JournalRepair(_context, _keeper, _heartbeats, _journal);
        _context.LeaseUntil = () => _keeper.LeaseUntil;
        _leases = new LeaseWatch(_context, _keeper);
        _gossip = new GossipVerdicts(_context, _keeper, _heartbeats, () => HasQuarantined(self));
        _delays = new LinkDelays(_context, _keeper);
        _proposer = new ViewProposer(_context, _keeper, _heartbeats, _gossip, _journal, _repair)
        {
            WaitsFor = WaitsFor,
            HasWorseLinkTo = _delays.HasWorseLinkTo,
        };
        _adviser = new JoinAdviser(_context, _keeper, _heartbeats);
        _replicas = new Replicas(_context, memory ?? new(), shown);
        _repeats = new Repeats(_context);
        _updates = new Updates(_context, _keeper, _replicas, _repeats);
        _idleTransfers = new IdleTransfers(_context, _keeper, _heartbeats, _replicas, _repeats);
        _fills = new Fills(_context, _keeper, _heartbeats, _replicas, _idleTransfers);
        _loaded = new LoadedStore(store);
        _recovery = new ViewStart(_context, _keeper, _heartbeats, _replicas, _fills, _loaded) { Started = OnStarted };
        _barriers = new Barriers(_context, _keeper, _recovery, _replicas);
        _saver = store is null ? null : new Saver(_context, _keeper, _replicas, _recovery, _loaded, _barriers, store.Redo);
        _quota = new Quota(_context, _keeper, _heartbeats, _replicas, _updates);
        _requests = new Requests(_context);
        _limitRefusals = new LimitRefusals(_context, _keeper, _replicas);
        _nearLimits = new NearLimits(_context, _replicas);
        _missedChanges = new MissedChangesAlarms(_context, _replicas);
        _moved = new MovedCheckpoints(_replicas);
        _deletions = new RecordedDeletions(_replicas);
        _executor = new ChangeExecutor(_context, _keeper, _heartbeats, _replicas, _quota, _limitRefusals) { MoveRefusal = MoveRefusal };
        _changes = new Changes(_context, _keeper, _heartbeats, _replicas, _recovery, _requests, _executor);
        _queries = new Queries(_context, _keeper, _heartbeats, _replicas, _recovery, _requests);
        _tracking = new Tracking(_context, _replicas, _recovery);
        _controls = new Controls(_context, _keeper, _heartbeats, _replicas, _recovery, _quota, _requests);
        _expirations = new Expirations(_context, _replicas);
        _drain = new Drain(_context, _keeper, _heartbeats, _replicas, _repeats, _controls, _recovery) { IsStuck = IsDrainStuck };
        _claims = new PrimaryClaims(_context, _keeper, _replicas, _recovery, _requests, _controls, _drain);
        _upgrade = new ProtocolUpgrade(_context, _keeper, _proposer, _journal, _recovery);
        _notes = new EntityNotes(_context, _replicas);
        _slowLinks = new SlowLinks(_context, _heartbeats, _delays);
        _stuck = new StuckCommits(_context, _keeper, _replicas, _barriers, _delays);
        _verdicts = new SlowVerdicts(_context, _keeper, _heartbeats, _delays, host => ReportOf(host).Readiness);
        _leave = new SlowLeave(_context, _keeper, LastReplicasHere);
        _probation = new Probation(_context, _keeper, _heartbeats, () => _saver?.TestWrite() ?? true);
        _probationPeers = new ProbationPeers(_context, _keeper, _heartbeats, _recovery, _delays);
        _credentials = new CredentialAlarms(_context);
        _alarmLog = new AlarmLog(
            text => _context.Log(MachineOutput.LogLevel.Warning, text), text => _context.Log(MachineOutput.LogLevel.Info, text));
        _hasShard = !options.AwaitsShard;
        Connect();
    }

    /// <summary>For those who judge.</summary>
    internal Replicas Replicas => _replicas;

    /// <summary>The number of the view that this host has adopted, and whether it serves there.</summary>
    internal (long View, bool IsServing) Serves => (_keeper.Number, _recovery.IsStarted && _keeper.HasLease && !_recovery.IsRecovering);

    /// <summary>The adopted view once it has started, which proves that all its hosts have adopted it.</summary>
    internal View? StartedView => _recovery.IsStarted ? _keeper.Current : null;

    internal long LeaseUntil => _keeper.LeaseUntil;

    private IReadOnlyList<Alarm> Alarms =>
    [
        .. new[]
        {
            _keeper.Yielding, _repair.Alarm, _journalAlarm, FailoverBlocked(), AddressChanged(), StoreMissing(), StoreFailing(),
            _gossip.Alarm, _quota.FullAlarm(), SkewWatch.AlarmOf(_keeper.Current?.Hosts ?? [], _heartbeats),
        }.OfType<Alarm>(),
        .. HealthAlarms,
        .. _nearLimits.Alarms,
    ];

    internal ReplicaAgentProtocol.AgentStatus Status(ulong number = 0, bool listsAll = true)
    {
        _replicas.Recount();
        return StatusOf(number, listsAll ? _replicas.All : []) with
        {
            Ordered = StatusReport.PrimaryCounts(_keeper, _replicas),
            Alarms = Alarms,
            Delays = _delays.Links,
            Hosts = Hosts,
            MissingStores = MissingStores,
            Mirrors = MirrorReports(),
        };
    }

    /// <summary>It visits no other replica, because an import asks once for each checkpoint.</summary>
    private ReplicaAgentProtocol.AgentStatus StatusOf(ulong number, IEnumerable<Replica> listed) =>
        StatusReport.Make(_context.Self, number, _keeper, _heartbeats, _journal, _replicas, _recovery, _context.Options, listed) with
        {
            Store = StoreFigures,
        };

    /// <param name="now">Monotonic nanoseconds of this host; never less than at the step before.</param>
    /// <param name="wall">Nanoseconds since 1970 UTC (<see cref="AisTime"/>).</param>
    /// <param name="outputs">Added to, in the order in which they are to be carried out.</param>
    public void Step(MachineInput input, long now, long wall, List<MachineOutput> outputs)
    {
        _context.Begin(now, wall, outputs, isCalm: EndRest(input));
        if (_steppedAt != long.MinValue && now - _steppedAt > 2 * _context.Options.Heartbeat)
            OnStoodStill(now - _steppedAt);
        _steppedAt = now;
        Take(input);
        _saver?.Proceed();
        BeginRest(input);
        _shown?.ServeUntil(_recovery.IsStarted ? _keeper.LeaseUntil : long.MinValue);
    }

    /// <summary>Between two steps: see <see cref="Queries.TryRead"/>. Nothing may be answered unless <see cref="HasLeaseAt"/> holds afterwards.</summary>
    internal bool TryRead(IncarnationId incarnation, ReadOnlySpan<ReadRequest.Element> elements, WireWriter to, int bytesMax)
    {
        try
        {
            return _queries.TryRead(incarnation, elements, to, bytesMax);
        }
        catch (Exception)
        {
            return false; // A read changes nothing. The step that answers it will throw too, and say of what.
        }
    }

    /// <summary>As <see cref="TryRead"/>, for <see cref="Queries.TryLookup"/>.</summary>
    internal FoundSection? TryLookup(IncarnationId incarnation, SectionId id, long bytes, out long state) =>
        _queries.TryLookup(incarnation, id, bytes, out state);

    /// <inheritdoc cref="Queries.TryPeek"/>
    internal FoundSection? TryPeek(IncarnationId incarnation, SectionId id, long offset, int bytes) => _queries.TryPeek(incarnation, id, offset, bytes);

    /// <inheritdoc cref="Queries.TryIsBookkeeping"/>
    internal bool? TryIsBookkeeping(IncarnationId incarnation, SectionId id, long first, long last) =>
        _queries.TryIsBookkeeping(incarnation, id, first, last);

    /// <inheritdoc cref="Queries.LastDeletionOf"/>
    internal (long Deleted, long Applied) LastDeletionOf(IncarnationId incarnation, SectionId id) =>
        _queries.LastDeletionOf(incarnation, id);

    /// <inheritdoc cref="Queries.TrySnapshot"/>
    internal ISectionSnapshot? TrySnapshot(IncarnationId incarnation, IReadOnlyCollection<SectionId>? ids) =>
        _queries.TrySnapshot(incarnation, ids);

    /// <summary>Between two steps. Null if this host has no content of that name.</summary>
    internal ContentUsage? UsageOf(CheckpointName name) =>
        _replicas.Named(name).LastOrDefault(replica => !replica.State.Unlinked) is { Table: { } table } named
            ? table.UsageAfter(named.IsIdle ? null : named.Pending)
            : null;

    /// <summary>Between two steps. It needs no lease.</summary>
    internal StaleSource FindStaleSource(CheckpointName name) => StaleSource.Of(name, _replicas.Named(name), _hasHeldAll && !_recovery.IsRecovering);

    /// <summary>The simulation and the tests call it after each step.</summary>
    /// <exception cref="InvalidOperationException">An invariant is broken.</exception>
    internal void Verify()
    {
        _keeper.Verify();
        _verdicts.Verify();
        _replicas.Verify();
        _saver?.Verify();
    }

    /// <summary>Nobody steps it any more.</summary>
    internal void Close()
    {
        _shown?.ServeUntil(long.MinValue);
        _queries.Stop();
        _replicas.ReleaseTables();
        _loaded.Release();
        _saver?.Release();
    }

    /// <param name="now">Monotonic nanoseconds of this host.</param>
    internal bool HasLeaseAt(long now) => _keeper.HasLeaseAt(now);

    private void Connect()
    {
        _replicas.HandedOver = _updates.OnHandOverStable;
        _replicas.Deleted = _updates.OnDeleted;
        _replicas.MarkMoved = replica =>
        {
            _queries.OnMarkMoved(replica);
            _executor.Pump(replica);
            if (replica.Outgoing.Held.Count > 0)
                _changes.Pump(replica);
        };
        _replicas.Stopped = _queries.OnStopped;
        _replicas.Gone = replica =>
        {
            _deletions.OnGone(replica);
            _executor.OnGone(replica);
            _changes.OnGone(replica);
            _queries.OnGone(replica);
        };
        _updates.OrdererChanged = replica =>
        {
            _executor.OnOrdererChanged(replica);
            _changes.Pump(replica);
        };
        _updates.DropConfirmed = _controls.OnDropConfirmed;
        _updates.HandOverConfirmed = _controls.OnHandOverConfirmed;
        _controls.Created = _executor.OnOrdererChanged;
        _replicas.Acknowledge = _barriers.Acknowledge;
        if (_saver is not null)
            ConnectStore(_saver);
    }

    private Handled Take(MachineInput input) => input switch
    {
        MachineInput.Tick => TakeTick(),
        MachineInput.FromHost message => TakeFromHost(message),
        MachineInput.Local local => OnCommand(local.Command, local.Caller),
        MachineInput.Continue => TakeContinue(),
        MachineInput.Forget forget => TakeForget(forget),
        MachineInput.Stored stored => _saver!.OnResult(stored.Outcome),
        MachineInput.RedoAppended appended => TakeRedoAppended(appended),
        MachineInput.StoreChanged => _saver!.OnStoreChanged(),
        MachineInput.Backlogs backlogs => TakeBacklogs(backlogs),
        MachineInput.ShardStarted => TakeShardStarted(),
        MachineInput.Memory memory => TakeMemory(memory),
        MachineInput.Arrived => TakeArrived(),
        MachineInput.Retire => TakeRetire(),
        MachineInput.ClusterNews news => OnViewInput(news),
    };

    private Handled TakeTick()
    {
        Tick();
        return Handled.Yes;
    }

    private Handled TakeFromHost(MachineInput.FromHost message)
    {
        OnMessage(message.From, message.Message);
        return Handled.Yes;
    }

    private Handled TakeContinue()
    {
        _context.Jobs.Continue();
        return Handled.Yes;
    }

    private Handled TakeForget(MachineInput.Forget forget)
    {
        foreach (var replica in _replicas.All)
            if (replica.IsTracked)
                replica.Trackers.Remove(forget.Caller);
        return Handled.Yes;
    }

    private Handled TakeRedoAppended(MachineInput.RedoAppended appended)
    {
        _saver!.Redo.OnAppended(appended.Batches, appended.Failure);
        return Handled.Yes;
    }

    private Handled TakeBacklogs(MachineInput.Backlogs backlogs)
    {
        _context.Backlogs.Add(backlogs.ByHost);
        return Handled.Yes;
    }

    private Handled TakeShardStarted()
    {
        _hasShard = true;
        _heartbeats.Hurry();
        return Handled.Yes;
    }

    private Handled TakeMemory(MachineInput.Memory memory)
    {
        (_quota.IsOutOfMemory, _quota.IsPaused) = (memory.IsExhausted, memory.IsCritical);
        _heartbeats.Hurry(); // The orderers elsewhere are told with the next tick.
        return Handled.Yes;
    }

    private Handled TakeArrived()
    {
        _keeper.HasArrived = true;
        _heartbeats.Hurry();
        return Handled.Yes;
    }

    private Handled TakeRetire()
    {
        _keeper.Retire();
        EndAll("this host has left the cluster");
        SendBeats();
        return Handled.Yes;
    }

    private Handled OnViewInput(MachineInput.ClusterNews input) => input switch
    {
        MachineInput.Membership membership => TakeMembership(membership),
        MachineInput.Drained drained => TakeDrained(drained),
        MachineInput.Awaits awaits => TakeAwaits(awaits),
        MachineInput.KnownDead dead => TakeKnownDead(dead),
        MachineInput.Left left => TakeLeft(left),
        MachineInput.Suspect suspect when suspect.Host != _context.Self && !_heartbeats.IsDead(suspect.Host) => Probe(suspect),
        MachineInput.Suspect => Handled.Yes,
        MachineInput.Listens alive => TakeListens(alive),
        MachineInput.Refuses refusing => TakeRefuses(refusing),
        MachineInput.ViewRow row => TakeViewRow(row),
        MachineInput.ViewAppended appended => TakeViewAppended(appended),
        MachineInput.Yield yield => TakeYield(yield),
        MachineInput.JournalHealth health => TakeJournalHealth(health),
        MachineInput.LocalAlarms local => TakeLocalAlarms(local),
        MachineInput.Credentials credentials => TakeCredentials(credentials),
        MachineInput.JournalAway => _journal.OnAway(),
    };

    private Handled TakeMembership(MachineInput.Membership membership)
    {
        _keeper.Releases = membership.Releases;
        _keeper.OnMembership(membership.Up);
        _gossip.OnMembership(membership.Unreachable);
        return Handled.Yes;
    }

    private Handled TakeDrained(MachineInput.Drained drained)
    {
        _keeper.OnDrained(drained.Host);
        _verdicts.OnDrained(drained.Host);
        return Handled.Yes;
    }

    private Handled TakeAwaits(MachineInput.Awaits awaits)
    {
        _heartbeats.Of(awaits.Host).AwaitedAt = _context.Now;
        return Handled.Yes;
    }

    private Handled TakeKnownDead(MachineInput.KnownDead dead)
    {
        _keeper.OnKnownDead(dead.Host, dead.Why);
        ProposeNow();
        return Handled.Yes;
    }

    private Handled TakeLeft(MachineInput.Left left)
    {
        _heartbeats.Of(left.Host).HasLeft = true;
        _keeper.OnKnownDead(left.Host, "it has left");
        ProposeNow();
        return Handled.Yes;
    }

    private Handled Probe(MachineInput.Suspect suspect)
    {
        _heartbeats.Doubt(suspect.Host);
        _context.Out(new MachineOutput.Probe(suspect.Host));
        return Handled.Yes;
    }

    private Handled TakeListens(MachineInput.Listens alive)
    {
        _heartbeats.Trust(alive.Host);
        return Handled.Yes;
    }

    private Handled TakeRefuses(MachineInput.Refuses refusing)
    {
        _heartbeats.EndDoubt(refusing.Host);
        ProposeNow();
        return Handled.Yes;
    }

    private Handled TakeViewRow(MachineInput.ViewRow row)
    {
        _journal.OnAnswer(wasRead: true);
        _repair.OnRows(row.Kept);
        ProposeNow();
        return Handled.Yes;
    }

    private Handled TakeViewAppended(MachineInput.ViewAppended appended)
    {
        _journal.OnAnswer(wasRead: appended.Newest is not null);
        if (appended.Newest is not null)
            _repair.OnRows(appended.Kept);
        return Handled.Yes;
    }

    private Handled TakeYield(MachineInput.Yield yield)
    {
        _keeper.Yield(yield.Why);
        return Handled.Yes;
    }

    private Handled TakeJournalHealth(MachineInput.JournalHealth health)
    {
        _journalAlarm = health.Alarm;
        return Handled.Yes;
    }

    private Handled TakeLocalAlarms(MachineInput.LocalAlarms local)
    {
        _localAlarms = local.Alarms;
        return Handled.Yes;
    }

    private Handled TakeCredentials(MachineInput.Credentials credentials)
    {
        _credentials.OnOwn(credentials);
        return Handled.Yes;
    }

    private void Tick()
    {
        if (_keeper.IsLeftOut)
            return;
        if (_heartbeats.IsDue)
            SendBeats();
        ProposeNow();
        if (_keeper.IsRetired)
            return;
        TickHealth();
        _adviser.Tick(mayJoin: !_probation.IsOn);
        _recovery.Tick();
        _leases.Tick(_recovery.IsStarted);
        if (_quota.IsOutOfMemory && _recovery is { IsStarted: true, IsRecovering: false })
            _loaded.Release(); // The newer copies that are arriving need the room.
        TellWhenFilled();
        foreach (var replica in _replicas.Busy.ToArray())
        {
            replica.Orderer?.Tick();
            if (replica.Orderer is not { IsQuiet: false })
                _replicas.Busy.Remove(replica);
        }

        _repeats.Tick();
        _fills.Tick();
        if (_recovery.IsStarted && _keeper.HasLease)
            _expirations.Tick();
        _changes.Tick();
        _barriers.Tick();
        if (_recovery.IsStarted)
            _requests.Retry();
        else
            _queries.ConfirmOwners();
        if (_requests.Sweep())
            _queries.Forget();
        _drain.Tick();
        _upgrade.Tick();
        _executor.Tick();
    }

    /// <summary>This host may still hold its lease and answer reads, but every commit needs the host that is gone.</summary>
    private Alarm? FailoverBlocked() => IsJournalBlocked
        && _keeper.Current?.Hosts.FirstOrDefault(host => !_heartbeats.IsHeard(host)) is { } gone
            ? new(
                Alarm.FailoverBlocked,
                $"writes wait, because the journal cannot record a view without {gone.Address}",
                "repair the journal first, and stop no host meanwhile",
                [])
            : null;

    private void ProposeNow() => _proposer.Tick(_recovery.IsFullForAll, _recovery.IsStarted, _recovery.IsAllStarted());

    private void OnAdopted(View view)
    {
        _context.View = view.Number;
        _context.StatesCauses = view.Protocol >= ProtocolFor.RefusalCauses;
        _early.Clear();
        _gossip.OnAdopted(view);
        _moved.OnAdopted();
        ResetHealth(view);
        _shown?.HideAll();
        _recovery.OnAdopted(view);
        foreach (var replica in _replicas.Active)
            replica.StopOrdering(); // Nobody orders between a view and its START.
        _replicas.Busy.Clear();
        _replicas.Changed = null;
        _updates.OnAdopted();
        _quota.OnAdopted();
        _executor.OnAdopted();
        _controls.OnAdopted();
        _saver?.OnAdopted();
        _barriers.OnAdopted();
        _queries.Stop();
        _requests.OnAdopted(view);
        SendBeats();
        _recovery.Tick();
    }

    private void OnStarted(HostMessage.Start start)
    {
        _notes.OnStarted(_keeper.Current!);
        if (_saver is not null)
            OnStoreStarted(_saver);
        while (_early.TryDequeue(out var early))
            OnMessage(early.From, early.Message);
        _changes.OnStarted();
        _requests.Retry();
    }

    private void OnLeftOut(string reason) => EndAll(reason);

    /// <summary>This host answers nothing more: what was sent to nobody is refused for good, of the rest it does not know.</summary>
    private void EndAll(string why)
    {
        _requests.EndAll(why);
        _upgrade.End(why);
        _queries.Stop();
    }

    private void SendBeats()
    {
        _heartbeats.Sent();
        _replicas.IdleUnused();
        _replicas.Recount();
        _replicas.TellMap();
        _replicas.Dropped.ForgetOld();
        var heard = _heartbeats.Heard();
        HostId[] dead = [.. _keeper.Mattering.Where(_heartbeats.IsDead)];
        foreach (var host in _keeper.Near)
            if (host != _context.Self && !_heartbeats.IsDead(host))
                SendBeat(host, heard, dead);
        _gossip.OnHeartbeat();
    }

    private void SendBeat(HostId host, IReadOnlyList<HostId> heard, IReadOnlyList<HostId> dead)
    {
        _delays.OnHeartbeatSent(host);
        _context.Send(host, new HostMessage.Beat(
            _keeper.Number,
            _context.Now,
            IsFull,
            _recovery.IsStarted,
            _keeper.IsRetired,
            heard,
            dead,
            _quota.CreditOf(host),
            _quota.IsOutOfMemory,
            _quota.ReceivedFrom(host))
        {
            LacksShard = !_hasShard,
            Store = _loaded.Metadata,
            IsStoreFailing = _saver?.Failure is not null,
        });
    }
}
