using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.ClusterMembers;
using Checkpoint.Actors.Export;
using Checkpoint.Actors.Fencing;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>
/// One client process: the thin half of <see cref="SessionState"/>. It talks to the client by its link, to the host's ReplicaAgent and to the
/// entities by messages with number and deadline, and gives the state the time.
/// <code>
///   Serving --client lost, silent, or farewell--> Closing --entities have every close--> stopped
///      `-- left out, host leaves: farewell --> stopped
/// </code>
/// </summary>
public sealed class Session : ReceiveActor
{
    internal const string Dispatcher = "checkpoint-session-dispatcher";

    /// <summary>Between two looks at deadlines and retries while there is any.</summary>
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>A script may call the command line every second. The log tells of clients that stay, and with DEBUG of all.</summary>
    private static readonly TimeSpan StaysAfter = TimeSpan.FromSeconds(10);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly SessionSetup _setup;
    private readonly SessionState _state;
    private readonly List<SessionEffect> _effects = [];
    private readonly SessionRoom _room;
    private readonly RequestRoom _requests;
    private readonly ParcelAssembler _assembler;
    private readonly ITimer _timer;
    private readonly ITimer _stays;
    private IClientLink? _link;
    private IActorRef? _snapshots;
    private IActorRef? _staleReads;
    private long _lastHeard;
    private long _nextTraced;
    private bool _isTicking;
    private bool _hasStayed;
    private bool _endsWhenSilent;
    private bool _isFenced;
    private bool _isAdmitted;
    private View? _viewTold;

    public Session(SessionSetup setup)
    {
        _setup = setup;
        _link = setup.Link;
        _endsWhenSilent = setup is { IsRemote: true, Relay: null };
        var self = Self;
        _room = new SessionRoom(setup.Node.Transit, setup.Node.Memory, setup.Settings.Limits, reason => self.Tell(new SessionRegistry.NotMoving(reason)));
        _requests = new RequestRoom(_room.Requests);
        _state = new SessionState(setup.Id, setup.Node.Self, setup.Rules, setup.Settings.Limits, _room)
        {
            Times = setup.Settings.Times,
            HasMemberRelay = setup.Relay?.Member is not null,
            CanMove = setup.Relay is not null || setup is { IsRemote: true, KnowsOtherHosts: true },
            ClientRepeatsChanges = setup.Link?.RepeatsChanges == true,
            ClientName = setup.Client,
            IsCLibrary = setup is { KnowsOtherHosts: false, Link.RepeatsChanges: false },
            WantsPrimary = setup.Link?.WantsPrimary == true,
            HasRemoteReplicas = setup.IsRemote,
            Wall = () => AisTime.Now(setup.Node.Clock),
            RelayAwaitedUntil = () => setup.Relay is { } relay ? setup.Node.StoppedRelays.Until(relay.Id) : long.MinValue,
            RaisedAttributes = incarnation => setup.Node.Machine?.RaisedLimits.Of(incarnation),
        };
        _assembler = new ParcelAssembler(setup.Settings.Limits.InFlightBytesMax, room: _requests);
        _timer = setup.Node.Clock.CreateTimer(_ => self.Tell(Tick.Instance), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _stays = setup.Node.Clock.CreateTimer(_ => self.Tell(Stays.Instance), null, StaysAfter, Timeout.InfiniteTimeSpan);

        Receive<SessionProtocol.IMessage>(OnClient);
        Receive<SessionRegistry.Said>(said => Hear(said.Message));
        Receive<ReplicaAgentProtocol.IReply>(OnReply);
        Receive<CheckpointProtocol.IReply>(reply => Step(now => _state.Receive(reply, now, _effects)));
        Receive<ReplicaAgentProtocol.Update>(update => Step(_ => _state.Receive(update, _effects)));
        Receive<ReplicaAgentProtocol.Gone>(gone => Step(_ => _state.Receive(gone, _effects)));
        Receive<Parcel>(OnPiece);
        Receive<SessionRegistry.RequestRefused>(refused => Step(now => _state.Refuse(refused.RequestId, NoMemory(refused.Reason), now, _effects)));
        Receive<SessionRegistry.ClientLost>(lost => End(lost.Reason, isClientGone: setup.Relay is null));
        Receive<FenceActor.Abandoned>(_ => End("its client has moved to another session", isClientGone: false));
        Receive<MemberDirectory.Admitted>(_ => OnAdmitted());
        Receive<MemberDirectory.Refused>(refused => OnRefused(refused.Reason));
        Receive<MemberDirectory.Departed>(_ => End("its relay is no member any more", isClientGone: false));
        Receive<KeptHandles.Replaced>(replaced => Step(now => _state.Replace(replaced.Handle, now, _effects)));
        Receive<FenceActor.Done>(done => _link?.Send(new SessionProtocol.Heartbeat(done.Key, IsAnswer: true)));
        Receive<SessionRegistry.NotMoving>(OnNotMoving);
        Receive<ReplicaAgentProtocol.LeftOut>(OnLeftOut);
        Receive<SessionRegistry.LeaveNow>(OnLeave);
        Receive<SessionRegistry.CloseThese>(orphans => Step(now => _state.Adopt(orphans.Opens, orphans.Owned, now, _effects)));
        Receive<Administration.Done>(done =>
            Step(now => _state.Administered(done.Number, done.Status, done.Reason, done.Body, now, _effects, cause: done.Cause)));
        Receive<SnapshotReader.Done>(done => Step(now => _state.Administered(done.Number, done.Status, done.Reason, done.Body, now, _effects)));
        Receive<Stale.StaleReader.Done>(done =>
            Step(now => _state.Administered(done.Number, done.Status, done.Reason, done.Body, now, _effects, done.ErroneousIndex)));
        Receive<Tick>(_ => OnTick());
        Receive<Stays>(_ => OnStays());
    }

    private bool IsControl => _setup.Relay is { IsControl: true };

    /// <summary>That of a client of the gateway runs on the thread that reads its connection; what others send may take long to put together.</summary>
    public static Props Props(SessionSetup setup) =>
        Akka.Actor.Props.Create(() => new Session(setup)).WithDispatcher(setup.Link is null ? Akka.Dispatch.Dispatchers.DefaultDispatcherId : Dispatcher);

    protected override void PreStart()
    {
        _lastHeard = _setup.Node.Clock.GetTimestamp();
        Context.System.EventStream.Subscribe(Self, typeof(ReplicaAgentProtocol.LeftOut));
        _setup.Node.Fences?.Tell(new FenceActor.Add(_setup.Relay is { } relay ? [_setup.Id.FenceKey, relay.Run] : [_setup.Id.FenceKey]), Self);
        _link?.Opened(Self, _room);
        if (IsControl)
        {
            _setup.Node.StoppedRelays.OnConnected(_setup.Relay!.Id, _lastHeard);
            Greet(); // A join may take longer than the relay waits for a welcome. It is ready only with the view.
        }

        if (_setup.Relay is { Member: { } member } node)
        {
            var facts = new NodeFacts(node.Name, LocalNode.AddressOf(_link!.Address), member.BootTime);
            _setup.Node.Members.Tell(new MemberDirectory.Enter(new(node.Run, facts), IsControl), Self);
        }
        else
            OnAdmitted();
        _log.Debug("Session {0} of {1}.", _setup.Id, _setup.Client);
    }

    protected override void PostStop()
    {
        LeaveFences();
        _timer.Dispose();
        _stays.Dispose();
        _link?.Direct?.Close();
        _link?.Close();
        _room.Close();
    }

    private static Refusal NoMemory(string reason) => new(AisStatus.NoMemory, reason);

    private void Greet()
    {
        if (_setup.Welcome is { } welcome)
            _link?.Send(welcome);
        Rearm();
    }

    private void OnAdmitted()
    {
        _isAdmitted = true;
        if (!IsControl)
            Greet();
        TellView();
    }

    private void OnRefused(string reason)
    {
        _link?.Send(new SessionProtocol.Farewell(AisStatus.TryAgain, reason));
        End(reason, isClientGone: true);
    }

    private void OnClient(SessionProtocol.IMessage message)
    {
        if (!IsFromClient())
            return;
        Hear(message);
    }

    private void Hear(SessionProtocol.IMessage message)
    {
        if (SessionProtocol.Heartbeat.OfRelay.Equals(message))
            return; // It says nothing of the client.
        _lastHeard = _setup.Node.Clock.GetTimestamp();
        _endsWhenSilent |= SessionProtocol.Heartbeat.EndWhenSilent.Equals(message);
        if (IsControl && SessionProtocol.Heartbeat.RelayStops.Equals(message))
            _setup.Node.StoppedRelays.OnStopped(_setup.Relay!.Id, _lastHeard);
        if (message is SessionProtocol.Heartbeat beat && _link is RemoteClientLink remote)
            remote.Confirmed(beat);
        if (message is SessionProtocol.Heartbeat { IsFence: true, IsAnswer: false } fence && _setup.Node.Fences is { } fences)
            fences.Tell(new FenceActor.Begin(fence.Number), Self);
        else if (IsControl && message is SessionProtocol.ProgramEnded ended)
            _setup.Node.EndedPrograms.Add(ended.Session);
        else if (IsControl && message is SessionProtocol.ProgramsMoving)
            _setup.Node.ReattachHold.OnQueue(_lastHeard);
        else
            Take(message);
    }

    private void OnPiece(Parcel piece)
    {
        if (!IsFromClient())
            return;
        _lastHeard = _setup.Node.Clock.GetTimestamp();
        try
        {
            var outcome = _assembler.Add(piece);
            if (outcome.Message is { } whole)
                Take(_requests.Keep(SessionCodec.Read(whole), outcome.Reserved));
            else if (outcome.RefusedHead is { } head && SessionCodec.RequestIdOf(head) is { } id)
                Step(now => _state.Refuse(id, NoMemory(_requests.Refused(_assembler.BytesMax)), now, _effects));
        }
        catch (WireFormatException wrong)
        {
            CutOff(wrong);
        }
    }

    private void Take(SessionProtocol.IMessage message)
    {
        try
        {
            if (!_isAdmitted && message is SessionProtocol.Request)
                throw new WireFormatException("a request came before its relay was a member");
            var now = new SessionNow(_lastHeard);
            _state.Receive(message, now, _effects);
            PerformAll(now);
            if (message is SessionProtocol.CallTraced traced)
                Log(traced);
        }
        catch (WireFormatException wrong)
        {
            CutOff(wrong);
        }
    }

    /// <summary>
    /// Whoever sends a cluster client's session its first message is the client. What comes as a message of its own may come from anywhere. A stranger's word does
    /// not keep a silent client alive, and for a local client only its link speaks.
    /// </summary>
    private bool IsFromClient()
    {
        if (_setup.Link is not null)
            return false;
        if (_link is null && !Sender.IsNobody())
            _link = new RemoteClientLink(Sender, Self, _room.Answers);
        return _link is RemoteClientLink remote && remote.Client.Equals(Sender);
    }

    /// <summary>One a second: where many calls end badly at a time, one trace of them says as much as all.</summary>
    private void Log(SessionProtocol.CallTraced traced)
    {
        var now = _setup.Node.Clock.GetTimestamp();
        if (now < _nextTraced)
            return;
        _nextTraced = now + AisTime.NanosecondsPerSecond;
        _log.Warning("Session {0}: {1} ended in {2} after {3:0.000} s, trace {4}.", _setup.Id, traced.Call, traced.Status, AisTime.ToTimeSpan(traced.Duration).TotalSeconds, traced.Trace);
    }

    private void CutOff(WireFormatException wrong)
    {
        _log.Warning("Session {0}: {1}; the client is cut off.", _setup.Id, wrong.Message);
        _link?.Send(new SessionProtocol.Farewell(AisStatus.InvalidParam, wrong.Message));
        End(wrong.Message);
    }

    /// <summary>Said farewell to it is not: it would stand behind all that the client does not take.</summary>
    private void OnNotMoving(SessionRegistry.NotMoving idle)
    {
        _log.Warning("Session {0}: the client is cut off: {1}.", _setup.Id, idle.Reason);
        _link?.Abort();
        End(idle.Reason);
    }

    private void OnLeftOut(ReplicaAgentProtocol.LeftOut left)
    {
        _link?.Direct?.Close();
        Step(_ => _state.LeftOut(left.Reason, _effects));
    }

    private void OnLeave(SessionRegistry.LeaveNow leave)
    {
        _link?.Direct?.Close();
        Step(now => _state.Leave(_setup.KnowsOtherHosts, leave.IsForGood, now, _effects));
    }

    /// <summary>A remote client that is cut off may continue at another host.</summary>
    private void End(string reason) => End(reason, isClientGone: !_setup.IsRemote);

    private void End(string reason, bool isClientGone)
    {
        _link?.Direct?.Close();
        if (_state.IsEnded)
            return;
        if (isClientGone)
        {
            var handles = _state.HandleCount;
            Step(now => _state.End(now, _effects));
            Disconnect(reason, handles);
        }
        else
            Step(now => _state.Lose(reason, now, _effects));
    }

    private void Disconnect(string reason, int handles)
    {
        _log.Log(_hasStayed ? LogLevel.InfoLevel : LogLevel.DebugLevel, $"Session {_setup.Id} ends: {reason}. It had {handles} handles.");
        _link?.Direct?.Close();
        _link?.Close();
        _room.Close();
    }

    private void OnStays()
    {
        if (_state.IsEnded)
            return;
        _hasStayed = true;
        _log.Info("Session {0} of {1}.", _setup.Id, _setup.Client);
    }

    private void OnTick()
    {
        _isTicking = false;
        var isHeard = _link?.HasBeenHeard() == true;
        if (isHeard && _setup.Relay is null)
            _lastHeard = _setup.Node.Clock.GetTimestamp();
        var silence = _setup.Node.Clock.GetTimestamp() - _lastHeard;
        if (_endsWhenSilent && !_state.IsEnded && silence > AisTime.FromTimeSpan(_setup.Settings.Limits.SilenceMax))
            End($"no message from the client for {AisTime.ToTimeSpan(silence).TotalSeconds:0.0} s");
        Step(now =>
        {
            _state.Watch(isHeard, _setup.Node.Machine?.HasLease != false, _setup.Node.ReattachHold.Until, now, _effects);
            if (_state.IsEnded && _setup.Node.EndedPrograms.Contains(_setup.Id))
                _state.OnProgramEnded(_effects);
            _state.Tick(now, _effects);
        });
        TellView();
    }

    private void TellView()
    {
        if (!IsControl || !_isAdmitted || _setup.Node.Machine?.ServingView is not { } view || ReferenceEquals(view, _viewTold))
            return;
        _viewTold = view;
        _link?.Send(new SessionProtocol.ViewHosts(view.Cluster, [.. view.Hosts.Select(host => host.Address)]));
    }

    private void Keep(IEnumerable<SessionRegistryProtocol.OpenPresent> handles) => _setup.Node.KeptHandles?.Tell(
        new KeptHandles.Keep([.. handles.Select(open => (KeptHandles.KeyOf(_setup.Client, open.Incarnation, open.Opener.Flags), open.Opener.Handle))]), Self);

    private void LeaveFences()
    {
        if (_isFenced)
            return;
        _isFenced = true;
        _setup.Node.Fences?.Tell(new FenceActor.Remove(), Self);
        if (_state.HasMemberRelay)
            _setup.Node.Members.Tell(new MemberDirectory.Leave(), Self);
    }

    private void Step(Action<SessionNow> step)
    {
        var now = new SessionNow(_setup.Node.Clock.GetTimestamp());
        step(now);
        PerformAll(now);
    }

    private void OnReply(ReplicaAgentProtocol.IReply reply)
    {
        var now = new SessionNow(_setup.Node.Clock.GetTimestamp());
        _state.Receive(reply, now, _effects);
        PerformAll(now);
    }

    private void PerformAll(SessionNow now)
    {
        for (var i = 0; i < _effects.Count; i++)
            Perform(_effects[i], now);
        _effects.Clear();
        if (_state.IsFenced)
            LeaveFences();
        Rearm();

        // Reads stop at half of it; who asks on without taking the answers is no client to keep.
        if (!_state.IsEnded && _link?.QueuedBytes > 2 * _setup.Settings.Limits.InFlightBytesMax)
            End($"the client does not take its answers: {_link.QueuedBytes} bytes wait");
    }

    private Handled Perform(SessionEffect effect, SessionNow now) => effect switch
    {
        SessionEffect.ToClient send => DoToClient(now, send),
        SessionEffect.ToAgent ask => DoToAgent(ask),
        SessionEffect.Redeliver unfinished => DoRedeliver(unfinished),
        SessionEffect.ToEntity ask => DoToEntity(ask),
        SessionEffect.Present present => DoPresent(present),
        SessionEffect.Absent absent => DoAbsent(absent),
        SessionEffect.Owns owns => DoOwns(owns),
        SessionEffect.Administer { Command: SessionProtocol.CompareReplicas compare } order => DoCompare(compare, order),
        SessionEffect.Administer { Command: SessionProtocol.GetMembers members } order => AskForMembers(members, order),
        SessionEffect.Administer { Command: SessionProtocol.ReadSnapshot read } order => ReadSnapshot(read, order),
        SessionEffect.Administer { Command: SessionProtocol.ReadStale read } order => ReadStale(read, order),
        SessionEffect.Administer order => DoAdminister(order),
        SessionEffect.Disconnect lost => DoDisconnect(lost),
        SessionEffect.Reattached again => DoReattached(again),
        SessionEffect.Finished finished => DoFinished(finished),
    };

    private Handled DoToClient(SessionNow now, SessionEffect.ToClient send)
    {
        if (send.Message is SessionProtocol.Answer answer)
            Answered(answer, send.Call, now);
        _link?.Send(send.Message);
        return Handled.Yes;
    }

    private Handled DoToAgent(SessionEffect.ToAgent ask)
    {
        _setup.Node.Agent.Tell(ask.Command, Self);
        return Handled.Yes;
    }

    private Handled DoRedeliver(SessionEffect.Redeliver unfinished)
    {
        Self.Tell(unfinished.Reply);
        return Handled.Yes;
    }

    private Handled DoToEntity(SessionEffect.ToEntity ask)
    {
        _setup.Node.Checkpoints.Tell(ask.Command with { Asker = _setup.Id }, Self);
        return Handled.Yes;
    }

    private Handled DoPresent(SessionEffect.Present present)
    {
        _setup.Openers.Set(present.Name, present.Open);
        if (present.Open is { Incarnation: var incarnation, Opener: var opener } && incarnation != default)
            _link?.Direct?.Add(opener.Handle, incarnation, opener.Flags);
        return Handled.Yes;
    }

    private Handled DoAbsent(SessionEffect.Absent absent)
    {
        _setup.Openers.Remove(absent.Name, absent.Opener);
        _link?.Direct?.Remove(absent.Opener.Handle);
        return Handled.Yes;
    }

    private Handled DoOwns(SessionEffect.Owns owns)
    {
        _setup.Openers.Own(_setup.Id, owns.Incarnation);
        return Handled.Yes;
    }

    private Handled DoCompare(SessionProtocol.CompareReplicas compare, SessionEffect.Administer order)
    {
        Compare(compare, order, Self);
        return Handled.Yes;
    }

    private Handled AskForMembers(SessionProtocol.GetMembers members, SessionEffect.Administer order)
    {
        _setup.Node.Members.Tell(new MemberDirectory.Question(Self, order.Number, members.After));
        return Handled.Yes;
    }

    private Handled ReadSnapshot(SessionProtocol.ReadSnapshot read, SessionEffect.Administer order)
    {
        _snapshots ??= Context.ActorOf(SnapshotReader.Props(_setup.Node));
        _snapshots.Tell(new SnapshotReader.Order(order.Number, read, order.Deadline));
        return Handled.Yes;
    }

    private Handled ReadStale(SessionProtocol.ReadStale read, SessionEffect.Administer order)
    {
        _staleReads ??= Context.ActorOf(Stale.StaleReader.Props(_setup.Node, _room.Answers));
        _staleReads.Tell(new Stale.StaleReader.Order(order.Number, read, order.Deadline));
        return Handled.Yes;
    }

    private Handled DoAdminister(SessionEffect.Administer order)
    {
        Context.ActorOf(Administration.Props(_setup, order, Self));
        return Handled.Yes;
    }

    private Handled DoDisconnect(SessionEffect.Disconnect lost)
    {
        if (_setup.Relay is not null && lost.Handles.Count > 0)
            Keep(lost.Handles);
        Disconnect(lost.Reason, lost.Handles.Count);
        return Handled.Yes;
    }

    private Handled DoReattached(SessionEffect.Reattached again)
    {
        _setup.Node.KeptHandles?.Tell(new KeptHandles.Reattached(KeptHandles.KeyOf(_setup.Client, again.Incarnation, again.Flags)));
        return Handled.Yes;
    }

    private Handled DoFinished(SessionEffect.Finished finished)
    {
        _setup.Openers.TakeOwned(_setup.Id);
        if (finished.KeepsOpens)
            _setup.Registry.Tell(new SessionRegistry.KeepsOpens(), Self);
        Context.Stop(Self);
        return Handled.Yes;
    }

    private void Compare(SessionProtocol.CompareReplicas compare, SessionEffect.Administer order, IActorRef self) =>
        Context.ActorOf(Comparison.ReplicaComparison.Props(
            _setup.Node, compare.Incarnation, order.Deadline, (status, reason, body) => self.Tell(new Administration.Done(order.Number, status, reason, body))));

    private void Answered(SessionProtocol.Answer answer, CallOrigin call, SessionNow now)
    {
        _setup.Node.Counters.Calls.Record(call.Kind, answer.Status, now.Monotonic - call.BeganAt);
        if (answer.Status == AisStatus.Ok)
            _setup.Node.Machine?.Takeovers.Answered(call.Kind, now.Monotonic);
        if (_setup.Link is null)
            _requests.Answered(answer.Id);
    }

    private void Rearm()
    {
        if (_isTicking)
            return;
        if (_state.NeedsTicks)
            Arm(TickInterval);
        else if (_setup.Relay is not null)
            Arm(AisTime.ToTimeSpan(_setup.Settings.Times.RelayHeartbeat));
        else if (_endsWhenSilent || _state.IsEnded)
            Arm(_setup.Settings.Limits.HeartbeatInterval);
    }

    private void Arm(TimeSpan after)
    {
        _isTicking = true;
        _timer.Change(after, Timeout.InfiniteTimeSpan);
    }

    private sealed record Stays : INoSerializationVerificationNeeded
    {
        public static readonly Stays Instance = new();
    }

    private sealed record Tick : INoSerializationVerificationNeeded
    {
        public static readonly Tick Instance = new();
    }
}
