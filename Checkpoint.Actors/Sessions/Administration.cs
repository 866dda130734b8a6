using System.Runtime;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Probes;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>
/// One administration command: asks the agent, the registry and, where openers matter, the entity, and tells the Session one
/// <see cref="Done"/>. It ends with that, or at the command's deadline.
/// </summary>
public sealed class Administration : ReceiveActor
{
    private readonly SessionSetup _setup;
    private readonly SessionEffect.Administer _order;
    private readonly IActorRef _session;
    private readonly ITimer _deadline;
    private ReplicaAgentProtocol.AgentStatus? _status;
    private SessionRegistry.Nodes? _nodes;
    private HostId? _draining;

    public Administration(SessionSetup setup, SessionEffect.Administer order, IActorRef session)
    {
        (_setup, _order, _session) = (setup, order, session);
        var self = Self;
        _deadline = setup.Node.Clock.CreateTimer(_ => self.Tell(TooLate.Instance), null, Patience(), Timeout.InfiniteTimeSpan);

        Receive<ReplicaAgentProtocol.AgentStatus>(status => Have(() => _status = status));
        Receive<SessionRegistry.Nodes>(nodes => Have(() => _nodes = nodes));
        Receive<ReplicaAgentProtocol.IReply>(reply => Finish(reply.Status, reply.Reason));
        Receive<CheckpointProtocol.IReply>(OnEntity);
        Receive<NodeProtocol.Draining>(OnDraining);
        Receive<Probed>(OnProbed);
        Receive<Done>(done => Finish(done.Status, done.Reason, done.Body));
        Receive<PeerMessage.DrainRefused>(refused => Finish(AisStatus.BadOperation, refused.Reason));
        Receive<ClusterEvent.MemberRemoved>(
            gone => MemberHost.Of(gone.Member.UniqueAddress) == _draining, _ => Finish(AisStatus.Ok));
        Receive<TooLate>(_ => Finish(AisStatus.Timeout, "no answer within the deadline"));
        Receive<ClusterEvent.MemberRemoved>(_ => { }); // Other members that go.
    }

    public static Props Props(SessionSetup setup, SessionEffect.Administer order, IActorRef session) =>
        Akka.Actor.Props.Create<Administration>(setup, order, session);

    protected override void PreStart()
    {
        var listsAll = _order.Command is SessionProtocol.GetActivity or SessionProtocol.ListCheckpoints or SessionProtocol.Drain or SessionProtocol.InjectFault
            or MirrorProtocol.GetMirrors or MirrorProtocol.PreparePromotion;
        var name = (_order.Command as SessionProtocol.ShowCheckpoint)?.Name ?? (_order.Command as SessionProtocol.GetNodeStore)?.Name
            ?? (_order.Command as MirrorProtocol.GetWrites)?.Name;
        _setup.Node.Agent.Tell(new ReplicaAgentProtocol.GetAgentStatus(0, listsAll, name), Self);
        _setup.Registry.Tell(new SessionRegistry.GetNodes(), Self);
    }

    protected override void PostStop()
    {
        _deadline.Dispose();
        if (_draining is not null)
            Cluster.Get(Context.System).Unsubscribe(Self);
    }

    private TimeSpan Patience()
    {
        var left = (_order.Deadline - _setup.Node.Clock.GetTimestamp()) / 100;
        return TimeSpan.FromTicks(Math.Clamp(left, 0, TimeSpan.FromHours(1).Ticks));
    }

    private void Have(Action keep)
    {
        keep();
        if (_status is { } status && _nodes is { } nodes)
            Begin(new NodeReport(_setup, status, nodes));
    }

    private Handled Begin(NodeReport report) => _order.Command switch
    {
        SessionProtocol.GetNodeStatus => Finish(AisStatus.Ok, body: report.NodeStatus(Cluster.Get(Context.System).State)),
        SessionProtocol.GetNodeLimits => Finish(AisStatus.Ok, body: new SessionProtocol.NodeLimits(_setup.Settings.NodeLimits)),
        SessionProtocol.GetNodeClocks => Finish(AisStatus.Ok, body: new SessionProtocol.NodeClocks(_status!.Clocks)),
        SessionProtocol.GetNodeLinks => Finish(AisStatus.Ok, body: new SessionProtocol.NodeLinks(_status!.Links)),
        SessionProtocol.GetNodeDelays => Finish(AisStatus.Ok, body: new SessionProtocol.NodeDelays(_status!.Delays)),
        SessionProtocol.GetNodeMissing => Finish(AisStatus.Ok, body: new SessionProtocol.NodeMissing(_nodes!.Missing)),
        SessionProtocol.GetNodeAlarms =>
            Finish(AisStatus.Ok, body: new SessionProtocol.NodeAlarms([.. _status!.Alarms, .. _setup.Node.Redis.Alarms()])),
        SessionProtocol.GetNodeHosts => Finish(AisStatus.Ok, body: _status!.Hosts),
        SessionProtocol.GetNodeRelays =>
            Finish(AisStatus.Ok, body: new SessionProtocol.NodeRelays(_setup.Relay?.Name, _setup.Node.Counters.Relays)),
        SessionProtocol.GetNodeRedis => Finish(AisStatus.Ok, body: _setup.Node.Redis.Report()),
        SessionProtocol.GetRedisRefusals => Finish(AisStatus.Ok, body: _setup.Node.Redis.Refusals()),
        SessionProtocol.CloseUnused close => CloseUnused(close.Name),
        SessionProtocol.Upgrade upgrade => DoUpgrade(upgrade),
        SessionProtocol.GetNodeLoss => Finish(AisStatus.Ok, body: new SessionProtocol.NodeLoss(_setup.Node.Counters.LastLoss)),
        SessionProtocol.GetNodeStore store => DoGetNodeStore(report, store),
        MirrorProtocol.MirrorCommand command => DoMirrorCommand(command),
        SessionProtocol.GetTakeovers =>
            Finish(AisStatus.Ok, body: new SessionProtocol.Takeovers(_setup.Node.Machine?.Takeovers.Read() ?? [])),
        SessionProtocol.GetActivity => Finish(AisStatus.Ok, body: report.Activity()),
        SessionProtocol.ListCheckpoints => Finish(AisStatus.Ok, body: report.Checkpoints.List()),
        SessionProtocol.ListVersion3Checkpoints => Finish(AisStatus.Ok, body: new SessionProtocol.CheckpointList([])),
        SessionProtocol.ShowCheckpoint show => DoShowCheckpoint(show),
        SessionProtocol.Drain drain => DoDrain(drain),
        SessionProtocol.DeclareDead dead => DoDeclareDead(dead),
        SessionProtocol.InjectFault fault => DoInjectFault(report, fault),
        SessionProtocol.CompareReplicas or SessionProtocol.GetMembers or SessionProtocol.ReadSnapshot or SessionProtocol.ReadStale =>
            throw new InvalidOperationException($"The session gives {_order.Command.GetType().Name} to another actor."),
    };

    private Handled DoUpgrade(SessionProtocol.Upgrade upgrade)
    {
        Upgrade(upgrade.IsForced);
        return Handled.Yes;
    }

    private Handled DoGetNodeStore(NodeReport report, SessionProtocol.GetNodeStore store)
    {
        var level = store.Name is { } name ? report.Find(name)?.Level : null;
        var body = new SessionProtocol.NodeStore(_setup.Settings.StoreDirectory, _status!.Store, level ?? SaveLevel.Memory);
        return Finish(AisStatus.Ok, body: body);
    }

    private Handled DoMirrorCommand(MirrorProtocol.MirrorCommand command)
    {
        new MirrorCommands(_setup, _status!, _order.Deadline, UnusedCloser()).RunAsync(command).PipeTo(
            Self,
            success: body => new Done(_order.Number, AisStatus.Ok, null, body),
            failure: cause => cause.GetBaseException() is CheckpointException refused
                ? new Done(_order.Number, refused.Status, refused.Reason, null)
                : new Done(_order.Number, AisStatus.Timeout, cause.Message, null));
        return Handled.Yes;
    }

    private Handled DoShowCheckpoint(SessionProtocol.ShowCheckpoint show)
    {
        var describe = new CheckpointProtocol.Describe(show.Name, _order.Number, _order.Deadline) { Asker = _setup.Id };
        _setup.Node.Checkpoints.Tell(describe, Self);
        return Handled.Yes;
    }

    private Handled DoDrain(SessionProtocol.Drain drain)
    {
        Drain(drain.NodeName, drain.IsForced);
        return Handled.Yes;
    }

    private Handled DoDeclareDead(SessionProtocol.DeclareDead dead)
    {
        LivingHosts.FindAsync(Context.System, _setup.Node.Self, _status!, dead.Hosts).PipeTo(
            Self,
            success: living => new Probed(dead, living is null ? null : $"a host at {living.Address} answers a handshake: stop it first"),
            failure: cause => new Probed(dead, $"the hosts could not be probed: {cause.Message}"));
        return Handled.Yes;
    }

    private Handled DoInjectFault(NodeReport report, SessionProtocol.InjectFault fault)
    {
        Inject(fault, report);
        return Handled.Yes;
    }

    private void OnEntity(CheckpointProtocol.IReply reply)
    {
        var name = ((SessionProtocol.ShowCheckpoint)_order.Command).Name;
        var report = new NodeReport(_setup, _status!, _nodes!);
        if (reply is CheckpointProtocol.Described described)
            Finish(AisStatus.Ok, body: report.Checkpoints.Detail(name, described));
        else
            Finish(reply.Status, (reply as CheckpointProtocol.Refused)?.Reason ?? $"checkpoint {name} is not there");
    }

    /// <summary>No planned step may start then: it would stop all writes, or never end.</summary>
    private string? WhyNoView() => _status!.Alarms.FirstOrDefault(alarm => alarm.BlocksViews) is var why && (why is not null || _status.JournalAway)
        ? $"{Alarm.NoViewText}: {why?.What ?? "it is unavailable"}"
        : null;

    private void OnProbed(Probed probed)
    {
        if (probed.Refusal is null)
            _setup.Node.Agent.Tell(new ReplicaAgentProtocol.DeclareDead(_order.Number, probed.Command.Hosts), Self);
        else
            Finish(AisStatus.BadOperation, probed.Refusal);
    }

    private void Upgrade(bool isForced)
    {
        if (!isForced && _nodes!.Missing.Count > 0 && _status!.Hosts.Protocol < HostProtocol.Version)
        {
            var names = string.Join(", ", _nodes.Missing.Select(row => row.NodeName));
            Finish(AisStatus.BadOperation, $"a missing host could not return with an older release: {names}");
            return;
        }

        if (_status!.Hosts.Protocol < HostProtocol.Version && WhyNoView() is { } why)
        {
            Finish(AisStatus.TryAgain, why);
            return;
        }

        // The agent gives up first, since only it can say whether anything was done.
        var deadline = _setup.Node.Clock.GetTimestamp() + AisTime.FromTimeSpan(Patience() / 2);
        _setup.Node.Agent.Tell(new ReplicaAgentProtocol.RaiseProtocol(_order.Number, deadline), Self);
    }

    private Handled CloseUnused(CheckpointName name)
    {
        UnusedCloser()(name);
        Finish(AisStatus.Ok);
        return Handled.Yes;
    }

    /// <summary>Any thread may call the result.</summary>
    private Action<CheckpointName> UnusedCloser()
    {
        var hosts = Cluster.Get(Context.System).State.Members.Where(member => member.HasRole(MemberHost.Role));
        var registries = hosts.Select(member => Context.ActorSelection(MemberHost.RegistryPath(member.Address))).ToList();
        return name => registries.ForEach(registry => registry.Tell(new PeerMessage.CloseUnused(_setup.Node.Self, name)));
    }

    private void Drain(string nodeName, bool isForced)
    {
        var host = _nodes!.Names.FirstOrDefault(entry => entry.Value == nodeName).Key;
        var cluster = Cluster.Get(Context.System);
        var member = host is null ? null : cluster.State.Members.FirstOrDefault(known => MemberHost.Of(known.UniqueAddress) == host);
        if (member is null)
        {
            Forget(nodeName);
            return;
        }

        if (!isForced && _status!.ViewHosts.Count > 1 && WhyNoView() is { } why)
        {
            Finish(AisStatus.BadOperation, why, cause: RefusalCause.NoView);
            return;
        }

        _draining = host;
        cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.MemberRemoved));
        Context.ActorSelection(MemberHost.RegistryPath(member.Address))
            .Tell(isForced ? new NodeProtocol.DrainNode(_order.Number) : new PeerMessage.DrainIfSafe(_setup.Node.Self, _setup.Node.NodeName));
    }

    /// <summary>One that is missing already has left: nobody is to miss it any more.</summary>
    private void Forget(string nodeName)
    {
        if (_nodes!.Missing.FirstOrDefault(row => row.NodeName == nodeName) is not { } missing)
        {
            ForgetMirror(nodeName);
            return;
        }

        _setup.Registry.Tell(new SessionRegistry.Forget(missing.Host));
        Finish(AisStatus.Ok);
    }

    private void ForgetMirror(string name)
    {
        if (_status!.Mirrors.FirstOrDefault(report => report.Name == name) is not { } mirror)
        {
            Finish(AisStatus.NotExist, $"no node is called {name}");
            return;
        }

        if (!mirror.IsOverdue)
        {
            Finish(AisStatus.TryAgain, $"the mirror {name} still reports, so it would be listed again: stop it first");
            return;
        }

        var reports = _status.Incarnations.Last(held => !held.Unlinked && held.Name.Equals(MirrorReport.Checkpoint));
        var delete = new ContentOp.DeleteSection(new SectionId(name));
        _setup.Node.Agent.Tell(new ReplicaAgentProtocol.Change(_order.Number, reports.Incarnation, new(Guid.NewGuid()), 0, delete, _order.Deadline), Self);
    }

    /// <summary>Of this host itself the client can hear no more than that: the leave ends its session.</summary>
    private void OnDraining(NodeProtocol.Draining draining)
    {
        if (_draining == _setup.Node.Self)
            Finish(AisStatus.Ok);
    }

    private void Inject(SessionProtocol.InjectFault fault, NodeReport report)
    {
        if (!_setup.Settings.Faults.IsEnabled)
        {
            Finish(AisStatus.BadOperation, "checkpoint.faults.enabled is off on this host");
            return;
        }

        if (fault.Fault == "corrupt")
        {
            Corrupt(fault.Argument, report);
            return;
        }

        if (fault.Fault == "collect")
        {
            Collect();
            Finish(AisStatus.Ok);
            return;
        }

        if (FaultCommands.Read(fault, _setup.Settings.Faults.Settings) is { } settings)
        {
            _setup.Settings.Faults.Set(settings);
            Finish(AisStatus.Ok);
        }
        else
            Finish(AisStatus.InvalidParam, $"fault {fault.Fault} with {fault.Argument}: known are {FaultCommands.Known}");
    }

    /// <summary>
    /// No fault, but as unwelcome in service: everything stands still, so that a test can tell what the host holds from what it has not yet
    /// given back.
    /// </summary>
    private static void Collect()
    {
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        GC.WaitForPendingFinalizers();
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        NativeHeap.GiveBack();
        var heap = GC.GetGCMemoryInfo();
        Context.GetLogger().Info("Collected: {0} bytes of objects, {1} committed, {2} pinned.", heap.HeapSizeBytes, heap.TotalCommittedBytes, heap.PinnedObjectsCount);
        var settings = GC.GetConfigurationVariables().Select(setting => $"{setting.Key}={setting.Value}");
        Context.GetLogger().Info("Collector: {0} {1}", GCSettings.LatencyMode, string.Join(' ', settings));
    }

    /// <summary>The argument is "NAME SECTION"; names may hold blanks, these sections not.</summary>
    private void Corrupt(string argument, NodeReport report)
    {
        var blank = argument.LastIndexOf(' ');
        var name = blank > 0 ? argument[..blank] : argument;
        if (blank < 0 || name.Length == 0 || report.Find(new CheckpointName(name)) is not { } found)
        {
            Finish(AisStatus.NotExist, $"no checkpoint is called {name}");
            return;
        }

        var op = new ContentOp.Corrupt(new SectionId(argument[(blank + 1)..]));
        _setup.Node.Agent.Tell(new ReplicaAgentProtocol.Change(_order.Number, found.Incarnation, new SessionId(Guid.NewGuid()), 0, op, _order.Deadline), Self);
    }

    private Handled Finish(
        AisStatus status, string? reason = null, SessionProtocol.Result? body = null, RefusalCause cause = RefusalCause.None)
    {
        _session.Tell(new Done(_order.Number, status, reason, body) { Cause = cause });
        Context.Stop(Self);
        return Handled.Yes;
    }

    internal sealed record Done(ulong Number, AisStatus Status, string? Reason, SessionProtocol.Result? Body)
        : INoSerializationVerificationNeeded
    {
        public RefusalCause Cause { get; init; }
    }

    private sealed record Probed(SessionProtocol.DeclareDead Command, string? Refusal) : INoSerializationVerificationNeeded;

    private sealed record TooLate : INoSerializationVerificationNeeded
    {
        public static readonly TooLate Instance = new();
    }
}
