using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>
/// One a host. Without its entity a checkpoint's retention does not end and its lost openers are not closed. So the host that orders a checkpoint pings
/// its entity when the replica says that it is needed. It asks its agent after each change of view and in a sweep now and then.
/// Only a few pings are under way at a time, so that no client's command waits behind many.
/// </summary>
internal sealed class CheckpointWaker : ReceiveActor
{
    internal const int UnderWayMax = 4;

    private const int RoundsPerSecond = 10;

    /// <summary>A ping that has not reached its entity by then is as good as lost; the next sweep sends another.</summary>
    private const long PingPatience = 10 * AisTime.NanosecondsPerSecond;

    /// <summary>The calls that have waited for a view go before its sweep.</summary>
    internal static readonly TimeSpan AfterView = TimeSpan.FromMilliseconds(500);

    private readonly NodeServices _node;
    private readonly CheckpointEntityOptions _options;
    private readonly IActorRef _caller;
    private readonly ILoggingAdapter _logger = Context.GetLogger();
    private readonly ClockTimers _timers;
    private readonly WakeQueue _queue;

    /// <summary>The deadlines of the pings that are under way, by their numbers.</summary>
    private readonly Dictionary<ulong, long> _underWay = [];
    private (long Until, int Left) _round = (long.MinValue, 0);
    private long _armedFor = AisTime.End;
    private ulong _number;

    public CheckpointWaker(NodeServices node, CheckpointEntityOptions options, IActorRef caller)
    {
        (_node, _options, _caller) = (node, options, caller);
        _timers = new ClockTimers(node.Clock, Self);
        _queue = new WakeQueue(options, node.ReattachHold) { Stopped = node.StoppedHosts };
        Receive<Wake>(wake => Add([new(wake.Name, Now + (AisTime.NanosecondsPerSecond / RoundsPerSecond))]));
        Receive<ReplicaAgentProtocol.WakeUp>(wakeUp => Add([wakeUp]));
        Receive<ReplicaAgentProtocol.WakeUps>(wakeUps => Add(wakeUps.Due));
        Receive<ReplicaAgentProtocol.ViewServing>(_ => _timers.Set(Sweep.Instance, AfterView));
        Receive<Sweep>(_ => OnSweep());
        Receive<Due>(_ => OnDue());
        Receive<CheckpointProtocol.IReply>(OnReply);
    }

    private long Now => _node.Clock.GetTimestamp();

    public static Props Props(NodeServices node, CheckpointEntityOptions options, IActorRef caller) =>
        Akka.Actor.Props.Create(() => new CheckpointWaker(node, options, caller));

    protected override void PreStart()
    {
        foreach (var type in (Type[])[typeof(ReplicaAgentProtocol.ViewServing), typeof(ReplicaAgentProtocol.WakeUp)])
            Context.System.EventStream.Subscribe(Self, type);
        _timers.Set(Sweep.Instance, _options.SweepInterval);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _timers.Dispose();
    }

    private void Add(IReadOnlyList<ReplicaAgentProtocol.WakeUp> wakeUps)
    {
        var now = Now;
        foreach (var wakeUp in wakeUps)
            _queue.Add(wakeUp, now);
        Ping();
    }

    private void OnReply(CheckpointProtocol.IReply reply)
    {
        if (reply is CheckpointProtocol.Refused refused)
            _logger.Debug("a ping was refused: {0} {1}", refused.Status, refused.Reason);
        _underWay.Remove(reply.Number);
        Ping();
    }

    private void OnDue()
    {
        _armedFor = AisTime.End;
        Ping();
    }

    private void Ping()
    {
        var now = Now;
        foreach (var (number, deadline) in _underWay)
            if (deadline <= now)
                _underWay.Remove(number);
        if (now >= _round.Until)
            _round = (now + (AisTime.NanosecondsPerSecond / RoundsPerSecond), _options.PingsPerSecond / RoundsPerSecond);
        for (; _round.Left > 0 && _underWay.Count < UnderWayMax && _queue.Take(now) is { } name; _round.Left--)
        {
            _underWay.Add(++_number, now + PingPatience);
            _caller.Tell(new CheckpointProtocol.Ping(name, _number, now + PingPatience));
        }

        var due = Math.Max(_queue.NextDue, _underWay.Count >= UnderWayMax ? _underWay.Values.Min() : _round.Left == 0 ? _round.Until : now);
        if (due >= _armedFor)
            return;
        _armedFor = due;
        _timers.Set(Due.Instance, AisTime.ToTimeSpan(due - now) + TimeSpan.FromMilliseconds(1));
    }

    private void OnSweep()
    {
        _node.Agent.Tell(new ReplicaAgentProtocol.GetWakeUps(++_number, _queue.HorizonAt(Now)));
        _timers.Set(Sweep.Instance, _options.SweepInterval);
    }

    /// <summary>An entity with rows in the journal stopped here without being passivated: one is to start wherever the name lives now.</summary>
    internal sealed record Wake(CheckpointName Name);

    private sealed record Due
    {
        public static readonly Due Instance = new();
    }

    private sealed record Sweep
    {
        public static readonly Sweep Instance = new();
    }
}
