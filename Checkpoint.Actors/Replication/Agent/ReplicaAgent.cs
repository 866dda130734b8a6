using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Replication.Links;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Checkpoint.Transport.Links;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Drives the pure <see cref="HostMachine"/> of this host: everything that happens becomes an input, and what the machine wants done is
/// done. It decides nothing. Only this actor steps the machine; in between other threads read it, and write what concerns no other host
/// (<see cref="MachineGate"/>).
/// <code>
///   clock, agents of other hosts, actors of this host, cluster gossip, kernel, journal --input--> HostMachine --output--> links, callers,
///                                                                                     journal, map, EventStream
/// </code>
/// An exception of the machine is a broken invariant: the actor stops, and with it the host.
/// </summary>
internal sealed partial class ReplicaAgent : UntypedActor
{
    /// <summary>The agents of all hosts find each other by it.</summary>
    public const string Path = "/user/checkpoint/agent";

    internal const string Mailbox = "akka.actor.mailbox.checkpoint-agent";

    private const string Dispatcher = "checkpoint-agent-dispatcher";

    private static readonly TimeSpan ForgetLinkAfter = TimeSpan.FromSeconds(60);

    /// <summary>Ticks go on for so long when nothing is under way any more. The first call after a rest wakes their thread: one in a row of calls must not.</summary>
    private const long RestAfter = 250 * AisTime.NanosecondsPerMillisecond;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly MachineGate _machine;
    private readonly HostId _self;
    private readonly TimeProvider _clock;
    private readonly AgentOptions _options;
    private readonly AgentNeighbours _neighbours;
    private readonly FaultSwitch _faults;
    private readonly MemoryWatch _memory;
    private readonly HostLinks _links;
    private readonly JobPace _pace;
    private readonly StalledFrames _stalled = new();
    private readonly ClusterWatch _members;
    private readonly List<MachineOutput> _outputs = [];
    private readonly List<object> _toMap = [];
    private long _toldMapAt;
    private readonly HashSet<HostId> _probing = [];
    private readonly HashSet<IActorRef> _trackers = [];
    private IActorRef _addressee = ActorRefs.Nobody;
    private Metronome? _ticks;
    private RedoThread? _redo;
    private readonly IdleMemory? _idleMemory;
    private readonly CollectorPace? _collector;
    private readonly SmallHeapTrimmer? _trimmer;
    private bool _isResting;
    private bool _isStirred;
    private long _stirredAt;
    private long _sampledAt;
    private long _tickDueAt = long.MaxValue;
    private long _served;
    private long _badFrames;
    private (bool IsExhausted, bool IsCritical) _shortage;

    /// <param name="clock">Its timestamps are nanoseconds.</param>
    /// <param name="sockets">Belong to the agent.</param>
    /// <param name="memory">Only the agent tells it of the time.</param>
    public ReplicaAgent(
        MachineGate machine,
        HostId self,
        TimeProvider clock,
        AgentOptions options,
        AgentNeighbours neighbours,
        FaultSwitch faults,
        MemoryWatch memory,
        LinkSockets sockets)
    {
        var agent = Self;
        (_machine, _self, _clock, _options, _neighbours, _faults, _memory) = (machine, self, clock, options, neighbours, faults, memory);
        _idleMemory = options.OwnsProcess ? IdleMemory.OfProcess(memory.ContentBytes, machine.Machine.Lease) : null;
        _collector = options.OwnsProcess ? CollectorPace.OfProcess(machine.Machine.Lease) : null;
        _trimmer = options.OwnsProcess ? SmallHeapTrimmer.OfProcess(memory.ContentBytes) : null;
        machine.Takeovers.Told = line => _log.Info("{0}", line);
        _pace = new JobPace(options.Tick.Ticks * 100);
        _members = new ClusterWatch(Cluster.Get(Context.System));
        _links = new HostLinks(
            self, (ExtendedActorSystem)Context.System, Path, sockets, input => agent.Tell(input, ActorRefs.NoSender),
            options.ParcelTimeout.Ticks * 100, ForgetLinkAfter.Ticks * 100)
        {
            Over = (run, successor) => Step(new MachineInput.KnownDead(run, $"{successor} runs at its address")),
        };
    }

    public static Props Props(
        MachineGate machine,
        HostId self,
        TimeProvider clock,
        AgentOptions options,
        AgentNeighbours neighbours,
        FaultSwitch faults,
        MemoryWatch memory,
        LinkSockets sockets) =>
        Akka.Actor.Props.Create(() => new ReplicaAgent(machine, self, clock, options, neighbours, faults, memory, sockets))
            .WithDispatcher(Dispatcher).WithMailbox(Mailbox);

    protected override void PreStart()
    {
        _members.Subscribe(Self);
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AssociationErrorEvent));
        Context.System.EventStream.Subscribe(Self, typeof(QuarantinedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(Map.SectionMapProtocol.StoreChanged));
        _links.Begin();
        var self = Self;

        _ticks = new Metronome(() => self.Tell(TimePassed.Instance));
        _ticks.BeatIn(_options.Tick);
    }

    protected override void PostStop()
    {
        _machine.Close();
        _ticks?.Dispose();
        _redo?.Dispose();
        _members.Unsubscribe(Self);
        _links.Close();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case LinkArrival frame:
                OnFrame(frame);
                break;
            case LinkEncoded:
                _links.SendLate(_clock.GetTimestamp());
                TellUnencoded("message");
                break;
            case LinkPort port:
                _links.OnPort(port, _clock.GetTimestamp());
                break;
            case LinkBroken broken:
                OnClosed(broken.From.Address, broken.From);
                break;
            case ReplicaAgentProtocol.AgentCommand command:
                OnCommand(command);
                break;
            case Post post:
                OnPost(post);
                break;
            case SendToHost send:
                Send(send.To, send.Message);
                break;
            case TakeLetters:
                _addressee = Sender;
                break;
            case TimePassed:
                OnTick();
                break;
            case GoOn next:
                OnGoOn(next);
                break;
            case ViewJournalProtocol.Rows rows:
                Step(new MachineInput.ViewRow(Newest(rows.Kept)) { Kept = Views(rows.Kept) });
                break;
            case ViewJournalProtocol.Appended appended:
                Step(new MachineInput.ViewAppended(appended.Number, appended.Won, Newest(appended.Kept)) { Kept = Views(appended.Kept) });
                break;
            case MachineInput.Yield or MachineInput.ShardStarted or MachineInput.JournalHealth or MachineInput.Drained or MachineInput.Credentials:
            case MachineInput.LocalAlarms:
                Step((MachineInput)message);
                break;
            case ViewJournalProtocol.Away away:
                _log.Warning("The journal of views is unavailable: {0}", away.Reason);
                Step(MachineInput.JournalAway.Instance);
                break;
            case Map.SectionMapProtocol.SaveResult ended:
                Step(new MachineInput.Stored(ended));
                break;
            case MachineInput.RedoAppended appended:
                Step(appended);
                break;
            case Map.SectionMapProtocol.StoreChanged:
                Step(new MachineInput.StoreChanged());
                break;
            case Probed probed:
                OnProbed(probed);
                break;
            case Terminated stopped:
                _trackers.Remove(stopped.ActorRef);
                Step(new MachineInput.Forget(stopped.ActorRef));
                break;
            case HasArrived:
                Step(MachineInput.Arrived.Instance);
                break;
            case RetireNow:
                Step(MachineInput.Retire.Instance);
                Sender.Tell(RetireNow.Instance);
                break;
            default:
                OnClusterOrRemoting(message);
                break;
        }
    }

    private void OnClusterOrRemoting(object message)
    {
        switch (message)
        {
            case ClusterEvent.IClusterDomainEvent change:
                foreach (var input in _members.Inputs(change))
                    Step(input);
                break;
            case DisassociatedEvent closed:
                OnUnreached(HostIds.Of(closed.RemoteAddress));
                break;
            case QuarantinedEvent removed:
                _links.Quarantine(new HostId(HostIds.Of(removed.Address), removed.Uid));
                break;
            case AssociationErrorEvent failed:
                OnUnreached(HostIds.Of(failed.RemoteAddress));
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void OnTick()
    {
        var now = _clock.GetTimestamp();
        _memory.Tick(now);
        _collector?.Tick(now);
        _trimmer?.Tick(now);
        _idleMemory?.Tick(now, wasAtRest: _isResting && _served == _machine.Served);
        _served = _machine.Served;
        while (_stalled.TryTake(now, out var frame))
            Handle(frame);
        if (now - _tickDueAt > LinkBacklogs.Interval)
            _links.OnStoodStill(now - _tickDueAt, now);
        SampleBacklogs(now);
        Step(MachineInput.Tick.Instance);
        _links.Tick(now);
        if (_pace.Tick())
            Self.Tell(new GoOn(GivesWay: true));
        if (now - _toldMapAt >= MapInterval)
            TellMap(now);
        AskForTick(now);
    }

    private void SampleBacklogs(long now)
    {
        if (now - _sampledAt < LinkBacklogs.Interval)
            return;
        _sampledAt = now;
        var backlogs = _links.Backlogs(now);
        if (backlogs.Count > 0 || _machine.Machine.HasBacklogs)
            Step(new MachineInput.Backlogs(backlogs));
    }

    private void OnPost(Post post)
    {
        Send(post.To, new HostMessage.Letter(0, post.Manifest, post.Body));
        if (_machine.Machine.IsStarting(post.To))
            Step(new MachineInput.Awaits(post.To));
    }

    /// <summary>The next tick is asked for when one is done: an agent that is behind is not buried in them.</summary>
    private void AskForTick(long now)
    {
        var next = _machine.NextTickAt;
        if (_isStirred)
            _stirredAt = now;
        _isStirred = false;
        _isResting = next > now + (_options.Tick.Ticks * 100) && now - _stirredAt >= RestAfter && _stalled.IsEmpty;
        _tickDueAt = _isResting ? next : now + (_options.Tick.Ticks * 100);
        _ticks!.BeatIn(_isResting ? TimeSpan.FromTicks((next - now) / 100) : _options.Tick);
    }

    private void OnFrame(LinkArrival frame)
    {
        if (_faults.LosesThisOne(frame.From.Address))
            return;
        var stall = _faults.Settings.Stall;
        if (stall > TimeSpan.Zero || !_stalled.IsEmpty)
        {
            _stalled.Add(frame, _clock.GetTimestamp() + (stall.Ticks * 100));
            AskForTick(_clock.GetTimestamp());
        }
        else
            Handle(frame);
    }

    private void Handle(LinkArrival frame)
    {
        var message = Receive(frame);
        if (message is HostMessage.Letter or HostMessage.Drop)
            InputThread.ExpectPause();
        if (message is HostMessage.Letter letter)
            _addressee.Tell(new Delivered(frame.From, letter.Manifest, letter.Body), Self);
        else if (message is HostMessage.MemberOffer or HostMessage.MemberReport)
            Context.System.EventStream.Publish(new MemberNews(frame.From, message));
        else if (message is not null)
            Step(new MachineInput.FromHost(frame.From, message));
    }

    private HostMessage? Receive(LinkArrival frame)
    {
        // Lost, like any frame. The machine does not learn of it; whoever sent it is told nothing.
        if (frame.Failure is { } e && ++_badFrames is 1 or 100 or 10_000)
            _log.Warning("Dropped a message from {0}: {1} ({2} so far)", frame.From, SetAsideText.Of(e), _badFrames);
        return _links.Receive(frame, _clock.GetTimestamp());
    }

    private void OnCommand(ReplicaAgentProtocol.AgentCommand command)
    {
        if (command is ReplicaAgentProtocol.Track && _trackers.Add(Sender))
            Context.Watch(Sender);
        Step(new MachineInput.Local(command, Sender));
    }

    private void OnUnreached(string address)
    {
        _links.EndSilence(address);
        OnClosed(address);
    }

    /// <param name="run">Whose connection it was, where that is known.</param>
    private void OnClosed(string address, HostId? run = null)
    {
        if (_members.At(address) is { } host && (run is null || run == host))
            Step(new MachineInput.Suspect(host));
    }

    private void OnProbed(Probed probed)
    {
        _probing.Remove(probed.Host);
        if (probed.Outcome == KernelProbe.Outcome.KnownDead)
            Step(new MachineInput.KnownDead(probed.Host, "its port refuses connections: this machine's kernel has no such process"));
        else if (probed.Outcome == KernelProbe.Outcome.Listens)
            Step(new MachineInput.Listens(probed.Host));
        else if (probed.Outcome == KernelProbe.Outcome.Refuses && !_links.IsHeardFrom(probed.Host))
            Step(new MachineInput.Refuses(probed.Host));
    }

    private void Step(MachineInput input)
    {
        if ((_faults.Settings.NoMemory || _memory.IsExhausted) is var isExhausted && (isExhausted, _memory.IsCritical) != _shortage)
        {
            if (isExhausted != _shortage.IsExhausted && (_memory.IsExhausted || !_faults.Settings.NoMemory))
                _log.Warning(isExhausted
                    ? "This host has nearly all the memory that it may have: creates and growing writes get NO_MEMORY."
                    : "This host has memory for sections that grow again.");
            _shortage = (isExhausted, _memory.IsCritical); // Before the input: who was told that the fault is on, or off, finds it so.
            Step(new MachineInput.Memory(isExhausted, _shortage.IsCritical));
        }

        _machine.Step(input, _outputs);
        foreach (var output in _outputs)
            CarryOut(output);
        _outputs.Clear();
        if (_machine.NextTickAt != long.MinValue)
            return;
        _isStirred = true;
        if (_isResting)
            AskForTick(_clock.GetTimestamp());
    }

    private static View? Newest(IReadOnlyList<ViewRow> rows) => rows.Count == 0 ? null : ViewCodec.Decode(rows[^1].Encoded);

    private static View[] Views(IReadOnlyList<ViewRow> rows) => [.. rows.Select(row => ViewCodec.Decode(row.Encoded))];

    /// <summary>To be sent to another host as a <see cref="HostMessage.Letter"/>. It may be lost; not answered.</summary>
    public sealed record Post(HostId To, string Manifest, ReadOnlyMemory<byte> Body);

    /// <summary>A message of the membership log for another host. It may be lost; not answered.</summary>
    public sealed record SendToHost(HostId To, HostMessage Message);

    /// <summary>On the EventStream: another host's <see cref="SendToHost"/> has arrived.</summary>
    public sealed record MemberNews(HostId From, HostMessage Message);

    /// <summary>Its sender is told each letter that comes from now on, as <see cref="Delivered"/>.</summary>
    public sealed record TakeLetters
    {
        public static readonly TakeLetters Instance = new();
    }

    /// <param name="From">Who proved to send on the link.</param>
    public sealed record Delivered(HostId From, string Manifest, ReadOnlyMemory<byte> Body);

    /// <summary>The host's start is over; not answered.</summary>
    public sealed record HasArrived
    {
        public static readonly HasArrived Instance = new();
    }

    /// <summary>The last step of a graceful leave; answered by itself.</summary>
    public sealed record RetireNow
    {
        public static readonly RetireNow Instance = new();
    }

    /// <summary>Heartbeats are sent with it.</summary>
    private sealed record TimePassed : IMaybeUrgent
    {
        public static readonly TimePassed Instance = new();

        public bool IsUrgent => true;
    }

    private sealed record GoOn(bool GivesWay);

    private sealed record Probed(HostId Host, KernelProbe.Outcome Outcome);
}
