using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Fencing;

/// <summary>Runs one host's <see cref="SessionFences{TSession}"/>. The sender of each local message is a session.</summary>
internal sealed class FenceActor : UntypedActor, IWithTimers
{
    public const string Name = "fences";

    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(20);

    private readonly MachineGate _machine;
    private readonly StoppedHosts _relays;
    private readonly SessionFences<IActorRef> _fences;
    private bool _isPassQueued;

    public FenceActor(HostId self, MachineGate machine, StoppedHosts relays)
    {
        _machine = machine;
        _relays = relays;
        _fences = new(self)
        {
            End = session => session.Tell(new Abandoned()),
            Ask = (host, key) => Send(host, new PeerMessage.Fence(self, key)),
            Confirm = (host, key) => Send(host, new PeerMessage.FenceConfirmed(self, key)),
            Done = (session, key) => session.Tell(new Done(key)),
        };
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(HostId self, MachineGate machine, StoppedHosts relays) =>
        Akka.Actor.Props.Create(() => new FenceActor(self, machine, relays));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Pass:
                Proceed();
                return;
            case Add add:
                _fences.Add(Sender, add.Keys);
                break;
            case Remove:
                _fences.Remove(Sender);
                break;
            case Begin begin:
                _relays.OnFenced(begin.Key, _machine.Now);
                _fences.Begin(Sender, begin.Key);
                break;
            case PeerMessage.Fence fence:
                _relays.OnFenced(fence.Key, _machine.Now);
                _fences.OnAsked(fence.Sender, fence.Key);
                break;
            case PeerMessage.FenceConfirmed confirmed:
                _fences.OnConfirmed(confirmed.Sender, confirmed.Key);
                break;
        }

        if (!_isPassQueued)
            Self.Tell(new Pass());
        _isPassQueued = true;
    }

    private void Proceed()
    {
        _isPassQueued = false;
        _fences.Proceed(_machine.ServingView, _machine.Now);
        if (!_fences.IsIdle)
            Timers.StartSingleTimer(nameof(Tick), new Tick(), TickInterval);
    }

    private void Send(HostId host, PeerMessage message) =>
        Context.ActorSelection(new RootActorPath(HostIds.AddressOf(host, Cluster.Get(Context.System).SelfAddress)) / Self.Path.Elements)
            .Tell(message);

    internal abstract record Message : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    internal sealed record Add(ulong[] Keys) : Message;

    internal sealed record Remove : Message;

    /// <summary>Answered by <see cref="Done"/>.</summary>
    internal sealed record Begin(ulong Key) : Message;

    internal sealed record Done(ulong Key) : Message;

    /// <summary>To a session that has to end.</summary>
    internal sealed record Abandoned : Message;

    private sealed record Tick : Message;

    /// <summary>A pass visits every fence, so all messages in the mailbox share one.</summary>
    private sealed record Pass : Message;
}
