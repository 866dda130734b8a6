using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>
/// <c>/user/checkpoint/sessions</c>: starts one <see cref="Session"/> a client, answers roll calls from what they have open, and tells the
/// registries of other hosts this node's name. A session that fails is not started again (its client gets another one); what it had
/// open is closed.
/// </summary>
public sealed class SessionRegistry : ReceiveActor
{
    public const string Name = "sessions";

    /// <summary>A peer that takes longer to say that it stays does not count for a drain.</summary>
    private static readonly TimeSpan DrainCheckPatience = TimeSpan.FromSeconds(3);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly NodeServices _node;
    private readonly SessionSettings _settings;
    private readonly OpenerDirectory _openers = new();
    private readonly Dictionary<IActorRef, SessionProtocol.SessionRow> _sessions = [];
    private readonly HashSet<IActorRef> _keepingOpens = [];
    private readonly RollCallTerms _terms;
    private readonly ClientPlaces _places;
    private readonly Dictionary<HostId, string> _nodeNames;
    private readonly MissingHosts _missing = new();
    private readonly HashSet<IActorRef> _redisSessions = [];
    private readonly RelayTable _relays = new();

    /// <summary>Members that were there before this host: they know who is missing.</summary>
    private readonly HashSet<HostId> _older = [];
    private readonly HashSet<UniqueAddress> _leaving = []; // Such a member may be downed before it is removed.

    private string? _closedBecause;
    private bool _leavesForGood;
    private int _drainChecks;
    private IActorRef? _leaver;
    private long _viewNumber;

    public SessionRegistry(NodeServices node, SessionSettings settings)
    {
        (_node, _settings) = (node with { Sessions = Self }, settings);
        _terms = new RollCallTerms(node.Clock);
        _places = new("checkpoint.sessions.sessions-max", settings.Limits.SessionsMax);
        node.Counters.SessionsAlarm = () => _places.Alarm;
        _nodeNames = new Dictionary<HostId, string> { [node.Self] = node.NodeName };

        Receive<StartLocal>(OnStartLocal);
        Receive<StartRemote>(OnStartRemote);
        Receive<SessionRegistryProtocol.RollCall>(OnRollCall);
        Receive<Terminated>(OnStopped);
        Receive<KeepsOpens>(_ => _keepingOpens.Add(Sender));
        Receive<ReplicaAgentProtocol.ViewServing>(OnView);
        Receive<ReplicaAgentProtocol.HostStopped>(stopped => _node.StoppedHosts.OnStopped(stopped.Host, Now));
        Receive<ReplicaAgentProtocol.AgentStatus>(status => _viewNumber = status.Serving ? Math.Max(_viewNumber, status.ViewNumber) : _viewNumber);
        Receive<ReplicaAgentProtocol.LeftOut>(left => (_closedBecause, _leavesForGood) = (left.Reason, true));
        Receive<ReplicaAgentProtocol.FoundSlow>(_ => _leavesForGood = true); // It may be away for minutes, so standbys take over.
        Receive<ClusterEvent.MemberUp>(up => Introduce(up.Member));
        Receive<ClusterEvent.MemberLeft>(leaves => _leaving.Add(leaves.Member.UniqueAddress));
        Receive<ClusterEvent.ReachableMember>(back => Find(back.Member));
        Receive<ClusterEvent.UnreachableMember>(silent => Lose(silent.Member, silent.Member.Status));
        Receive<ClusterEvent.MemberRemoved>(OnRemoved);
        Receive<NodeProtocol.Introduction>(OnIntroduction);
        Receive<NodeProtocol.RelayStopped>(stopped => _node.StoppedRelays.OnStopped(stopped.Relay, Now - stopped.Ago));
        Receive<PeerMessage.DrainIfSafe>(_ => CheckDrain());
        Receive<PeerMessage.Query>(_ => Sender.Tell(Report(_missing.Rows, [.. _missing.Forgotten]) with { IsLeaving = IsLeaving }));
        Receive<PeerMessage.MissingReport>(OnMissingNews);
        Receive<PeerMessage.ForRedis>(message => _node.Redis.Receive(message));
        Receive<DrainChecked>(OnDrainChecked);
        Receive<Forget>(forget => ForgetEverywhere(forget.Host));
        Receive<NodeProtocol.DrainNode>(OnDrain);
        Receive<GetNodes>(_ => Sender.Tell(new Nodes(new Dictionary<HostId, string>(_nodeNames), Rows()) { Missing = _missing.Rows }));
        Receive<LeaveNow>(OnLeave);
    }

    private bool IsLeaving => _drainChecks > 0 || _leavesForGood || _closedBecause is not null || CoordinatedShutdown.Get(Context.System).ShutdownReason is not null;

    private long Now => _node.Clock.GetTimestamp();

    public static Props Props(NodeServices node, SessionSettings settings) => Akka.Actor.Props.Create(() => new SessionRegistry(node, settings));

    public static ActorPath PathAt(Address host) => MemberHost.RegistryPath(host);

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(cause =>
    {
        _log.Error(cause, "A session failed: {0}", cause.Message);
        return Directive.Stop;
    });

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(ReplicaAgentProtocol.ViewServing));
        Context.System.EventStream.Subscribe(Self, typeof(ReplicaAgentProtocol.LeftOut));
        Context.System.EventStream.Subscribe(Self, typeof(ReplicaAgentProtocol.HostStopped));
        Context.System.EventStream.Subscribe(Self, typeof(ReplicaAgentProtocol.FoundSlow));
        if (Context.System.Settings.ProviderClass.Contains("Cluster", StringComparison.Ordinal))
            Cluster.Get(Context.System).Subscribe(
                Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.MemberUp), typeof(ClusterEvent.MemberRemoved),
                typeof(ClusterEvent.MemberLeft), typeof(ClusterEvent.IReachabilityEvent));
        _node.Agent.Tell(new ReplicaAgentProtocol.GetAgentStatus(0, ListsAll: false), Self);
    }

    private void OnView(ReplicaAgentProtocol.ViewServing view)
    {
        _viewNumber = view.ViewNumber;
        _node.StoppedHosts.OnView(view.Hosts, Now);
    }

    private void OnStartLocal(StartLocal start)
    {
        if (Start(start.Hello, start.Link, out _, out _) is not { } refusal)
            return;
        start.Link.Send(refusal);
        start.Link.Close();
    }

    private void OnStartRemote(StartRemote start)
    {
        if (Start(start.Hello, null, out var session, out var welcome) is { } refusal)
        {
            Sender.Tell(refusal);
            return;
        }

        Sender.Tell(new Admitted(Akka.Serialization.Serialization.SerializedActorPath(session!), _settings.SocketPath, _settings.Endpoint, welcome!));
    }

    private SessionProtocol.Farewell? Start(
        SessionProtocol.Hello hello, IClientLink? link, out IActorRef? session, out SessionProtocol.Welcome? welcome)
    {
        (session, welcome) = (null, null);
        if (_closedBecause is not null)
            return Closed(hello, link);
        if (_node.Machine is { IsOnProbation: true })
            return new(AisStatus.TryAgain, "this host is on probation");
        if (hello.ProtocolVersion != SessionProtocol.Version)
            return new(AisStatus.Version, $"protocol version {hello.ProtocolVersion}, this host speaks {SessionProtocol.Version}");
        if (ProfileRules.For(hello.Profile, hello.RequestedVersion) is not { } rules)
            return new(AisStatus.Version, $"AIS version {hello.RequestedVersion} is not supported in profile {hello.Profile}");

        if (hello.Relay is not null && RefuseRelay(link) is { } refusal)
            return refusal;
        var id = SessionId.New(isRelayed: hello.Relay is not null);
        if (TakePlace(id, hello, link) is { } full)
            return new(AisStatus.NoResources, full);
        welcome = _settings.Limits.Welcome(id, _node.NodeName, _node.Self, hello.Profile, isLocal: link is { IsRemote: false });
        if (hello.Relay is { } relay)
        {
            welcome = welcome with { HeartbeatInterval = _settings.Times.RelayHeartbeat, SilenceMax = _settings.Times.Detection };
            hello = hello with { ClientName = relay.IsControl ? $"relay {relay.Name}" : $"{hello.ClientName} at {relay.Name}" };
            _relays.Add(id, relay, link!.Address);
        }

        var setup = new SessionSetup(_node, _settings, _openers, id, rules, link, link is null ? null : welcome, Self)
        {
            Client = $"{hello.ClientName} {(link is null ? "over the network" : link.IsRemote ? "over TCP" : "on the local socket")}",
            KnowsOtherHosts = link is null || hello.KnowsOtherHosts,
            Relay = hello.Relay,
        };
        session = Context.Watch(Context.ActorOf(Session.Props(setup), id.ToString()));
        _sessions.Add(session, new SessionProtocol.SessionRow(id, hello.ClientName, 0));
        if (link is { IsRedisServer: true })
            _redisSessions.Add(session);
        Count();
        return null;
    }

    /// <summary>The host's Redis server works for many programs, so each of its sessions counts as a process.</summary>
    private string? TakePlace(SessionId id, SessionProtocol.Hello hello, IClientLink? link)
    {
        var origin = link is null ? "over the network" : link.IsRemote ? $"{link.Address} over TCP" : "on this machine";
        return _places.Take(id, hello, origin, process: link is { IsRedisServer: true } ? id : null);
    }

    private SessionProtocol.Farewell? RefuseRelay(IClientLink? link)
    {
        if (link is not { IsRemote: true })
            return new(AisStatus.InvalidParam, "a relay must connect over TCP");
        return _node.Machine is { HasLease: true } ? null : new(AisStatus.TryAgain, "it does not serve");
    }

    private void Count()
    {
        _node.Counters.Clients = _sessions.Count - _relays.ControlCount;
        _node.Counters.Programs = _node.Counters.Clients - _redisSessions.Count;
        _node.Counters.Relays = _relays.Rows;
    }

    /// <summary>A program of this node has no other host: when its node is no member any more it is told so (ais-ckpt 2.11). Others go elsewhere.</summary>
    private SessionProtocol.Farewell Closed(SessionProtocol.Hello hello, IClientLink? link)
    {
        var isForGood = _leavesForGood && link is not null && hello is { KnowsOtherHosts: false, Relay: null };
        var status = isForGood ? ProfileRules.For(hello.Profile, hello.RequestedVersion)?.Unavailable : null;
        return new(status ?? AisStatus.TryAgain, _closedBecause!);
    }

    private void OnStopped(Terminated stopped)
    {
        _redisSessions.Remove(stopped.ActorRef);
        if (_sessions.Remove(stopped.ActorRef, out var row) && !_keepingOpens.Remove(stopped.ActorRef))
        {
            var (left, owned) = (_openers.Take(row.Session), _openers.TakeOwned(row.Session));
            if (left.Count > 0 || owned.Count > 0)
                CloseFor(row, new CloseThese(left, owned));
        }

        if (row is not null)
        {
            _relays.Remove(row.Session);
            _places.Release(row.Session);
        }

        Count();
        if (_sessions.Count == 0)
            _leaver?.Tell(new Left());
    }

    /// <summary>Only a session that failed leaves something behind.</summary>
    private void CloseFor(SessionProtocol.SessionRow row, CloseThese left)
    {
        _log.Warning("Session {0} of {1} left {2} opens behind; they are closed.", row.Session, row.ClientName, left.Opens.Count);
        var setup = new SessionSetup(
            _node, _settings, _openers, row.Session, ProfileRules.For(Profile.Strict, AisVersion.B22)!, new NoClient(), null, Self);
        Context.ActorOf(Session.Props(setup)).Tell(left);
    }

    private void OnRollCall(SessionRegistryProtocol.RollCall call)
    {
        if (_viewNumber > 0)
            Sender.Tell(_terms.Answer(call, _node.Self, _viewNumber, () => _openers.Of(call.Name)));
    }

    /// <summary>
    /// Members without the role are no hosts: nothing there could read it. Asked after the introduction, an older one does not call the host missing whose place
    /// this one takes.
    /// </summary>
    private void Introduce(Member member)
    {
        Find(member);
        if (!IsOther(member))
            return;
        var registry = Context.ActorSelection(MemberHost.RegistryPath(member.Address));
        registry.Tell(new NodeProtocol.Introduction(_node.Self, _node.NodeName, false));
        if (!member.IsOlderThan(Cluster.Get(Context.System).SelfMember))
            return;
        _older.Add(MemberHost.Of(member.UniqueAddress));
        registry.Tell(new PeerMessage.Query(_node.Self, _node.NodeName));
    }

    private bool IsOther(Member member) => member.HasRole(MemberHost.Role) && MemberHost.Of(member.UniqueAddress) != _node.Self;

    private void OnRemoved(ClusterEvent.MemberRemoved gone)
    {
        Lose(gone.Member, gone.PreviousStatus);
        _leaving.Remove(gone.Member.UniqueAddress);
        _nodeNames.Remove(MemberHost.Of(gone.Member.UniqueAddress));
        _older.Remove(MemberHost.Of(gone.Member.UniqueAddress));
    }

    /// <summary>To a host that leaves, all others are removed at its end.</summary>
    private void Lose(Member member, MemberStatus last)
    {
        var host = MemberHost.Of(member.UniqueAddress);
        if (_closedBecause is not null || !IsOther(member))
            return;
        var hasLeft = last == MemberStatus.Exiting || _leaving.Contains(member.UniqueAddress);
        Lose(new SessionProtocol.MissingRow(_nodeNames.GetValueOrDefault(host, host.Address), host, AisTime.Now(_node.Clock), hasLeft));
        _node.Counters.Missing = _missing.Rows;
    }

    private void Lose(SessionProtocol.MissingRow row)
    {
        if (row.HasLeft) // A host that has joined since the stop learns of it only here.
            _node.StoppedHosts.OnStopped(row.Host, Now - Math.Max(0, AisTime.Now(_node.Clock) - row.Since));
        if (!_missing.Lose(row))
            return;
        if (row.HasLeft)
            _log.Info("{0} at {1} has left.", row.NodeName, row.Host.Address);
        else
            _log.Warning("{0} at {1} is missing: it does not answer.", row.NodeName, row.Host.Address);
    }

    private void Find(Member member)
    {
        if (member.Status == MemberStatus.Up) // One that goes is called reachable again when nobody watches it any more.
            _missing.Find(MemberHost.Of(member.UniqueAddress));
        _node.Counters.Missing = _missing.Rows;
    }

    private void OnIntroduction(NodeProtocol.Introduction introduction)
    {
        var moved = _missing.Rows.Where(row => row.NodeName == introduction.NodeName && row.Host.Address != introduction.Host.Address);
        foreach (var row in moved)
            _node.StoppedHosts.OnGone(row.Host, Now); // It has returned at another address.
        if (_nodeNames.TryAdd(introduction.Host, introduction.NodeName))
            _missing.Meet(introduction.Host, introduction.NodeName, wasHere: _older.Contains(introduction.Host));
        _node.Counters.Missing = _missing.Rows;
        if (introduction.IsAnswer)
            return;
        Sender.Tell(new NodeProtocol.Introduction(_node.Self, _node.NodeName, true));
        _node.StoppedRelays.Awaited(Now).ForEach(relay => Sender.Tell(new NodeProtocol.RelayStopped(relay.Stopped, Now - relay.Since)));
    }

    /// <summary>A host that has introduced itself since the other one spoke is there.</summary>
    private void OnMissingNews(PeerMessage.MissingReport news)
    {
        foreach (var row in news.Missing.Where(row => !_nodeNames.Any(there => there.Key.Address == row.Host.Address || there.Value == row.NodeName)))
            Lose(row);
        foreach (var host in news.Forgotten)
        {
            _node.Agent.Tell(new MachineInput.Drained(host));
            _node.StoppedHosts.OnGone(host, Now);
            if (host == news.Sender)
                _missing.Drain(host);
            else
                _missing.Forget(host);
        }

        _node.Counters.Missing = _missing.Rows;
    }

    private void ForgetEverywhere(HostId host)
    {
        var news = Report([], [host]);
        foreach (var member in Cluster.Get(Context.System).State.Members.Where(IsOther))
            Context.ActorSelection(MemberHost.RegistryPath(member.Address)).Tell(news);
        OnMissingNews(news);
    }

    private PeerMessage.MissingReport Report(IReadOnlyList<SessionProtocol.MissingRow> missing, IReadOnlyList<HostId> forgotten) =>
        new(_node.Self, _node.NodeName, missing, forgotten);

    private void CheckDrain()
    {
        _drainChecks++;
        _ = LeaveCheck.RunAsync(Context.System, _node, DrainCheckPatience).PipeTo(
            Self, Sender, refusal => new DrainChecked(refusal), e => new DrainChecked($"{_node.NodeName} cannot tell whether it has a last replica: {e.Message}"));
    }

    private void OnDrainChecked(DrainChecked check)
    {
        _drainChecks--;
        if (check.Refusal is { } refusal)
            Sender.Tell(new PeerMessage.DrainRefused(_node.Self, _node.NodeName, refusal));
        else
            OnDrain(new NodeProtocol.DrainNode(0));
    }

    /// <summary>The shutdown comes first: actors that stop because the host has left the cluster would otherwise count as failed.</summary>
    private void OnDrain(NodeProtocol.DrainNode drain)
    {
        _log.Info("This host leaves: asked to drain.");
        _leavesForGood = true;
        Sender.Tell(new NodeProtocol.Draining(drain.Number));
        ForgetEverywhere(_node.Self);
        _ = CoordinatedShutdown.Get(Context.System).Run(CoordinatedShutdown.ClusterLeavingReason.Instance);
    }

    private void OnLeave(LeaveNow leave)
    {
        _closedBecause ??= "the host leaves";
        _leaver = Sender;
        foreach (var session in _sessions.Keys)
            session.Tell(leave with { IsForGood = _leavesForGood });
        if (_sessions.Count == 0)
            Sender.Tell(new Left());
    }

    private List<SessionProtocol.SessionRow> Rows() =>
        _sessions.Values.Where(row => !_relays.IsControl(row.Session)).Select(row => row with { Handles = _openers.CountOf(row.Session) }).ToList();

    /// <summary>A client of the gateway has said hello. The answer goes to its link: Welcome, or Farewell and the end.</summary>
    public sealed record StartLocal(SessionProtocol.Hello Hello, IClientLink Link) : INoSerializationVerificationNeeded;

    /// <summary>To a local client's session, from its link: this has no bytes, so nobody else can say it.</summary>
    public sealed record Said(SessionProtocol.IMessage Message) : INoSerializationVerificationNeeded;

    /// <summary>A cluster client has said hello. Answered by <see cref="Admitted"/> or <see cref="SessionProtocol.Farewell"/>.</summary>
    public sealed record StartRemote(SessionProtocol.Hello Hello) : INoSerializationVerificationNeeded;

    /// <summary>From a link: the client is gone. A session that has said farewell may have ended before.</summary>
    public sealed record ClientLost(string Reason) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    /// <summary>From a link: a request was not taken in, for want of memory.</summary>
    public sealed record RequestRefused(ulong RequestId, string Reason) : INoSerializationVerificationNeeded;

    /// <summary>The client keeps bytes that others need, and does not move.</summary>
    internal sealed record NotMoving(string Reason) : INoSerializationVerificationNeeded;

    /// <summary>
    /// The host leaves gracefully, its orderers are handed over: every session answers what it has and says farewell. Answered by
    /// <see cref="Left"/> when none is left.
    /// </summary>
    public sealed record LeaveNow : INoSerializationVerificationNeeded
    {
        public static readonly LeaveNow Instance = new();

        /// <summary>An operator drained the node or it was found slow, so it is no member any more (ais-ckpt 2.11); a host that only restarts comes back.</summary>
        public bool IsForGood { get; init; }
    }

    public sealed record Left : INoSerializationVerificationNeeded;

    /// <summary>From a session that ends with its host: its client takes its opens elsewhere.</summary>
    internal sealed record KeepsOpens : INoSerializationVerificationNeeded;

    /// <summary>From administration: the host is gone for good, and no host is to miss it.</summary>
    internal sealed record Forget(HostId Host) : INoSerializationVerificationNeeded;

    /// <summary>For administration. Answered by <see cref="Nodes"/>.</summary>
    internal sealed record GetNodes : INoSerializationVerificationNeeded;

    internal sealed record Nodes(IReadOnlyDictionary<HostId, string> Names, IReadOnlyList<SessionProtocol.SessionRow> Sessions)
        : INoSerializationVerificationNeeded
    {
        public IReadOnlyList<SessionProtocol.MissingRow> Missing { get; init; } = [];
    }

    /// <param name="Owned">Checkpoints in which the session may have ephemeral sections.</param>
    internal sealed record CloseThese(
        IReadOnlyList<(CheckpointName Name, SessionRegistryProtocol.OpenPresent Open)> Opens, IReadOnlyCollection<IncarnationId> Owned)
        : INoSerializationVerificationNeeded;

    private sealed record DrainChecked(string? Refusal) : INoSerializationVerificationNeeded;

    /// <summary>The client of a session that only closes.</summary>
    private sealed class NoClient : IClientLink
    {
        public long QueuedBytes => 0;

        public void Opened(IActorRef session, SessionRoom room)
        {
        }

        public void Abort()
        {
        }

        public void Send(SessionProtocol.IMessage message)
        {
        }

        public void Close()
        {
        }
    }
}
