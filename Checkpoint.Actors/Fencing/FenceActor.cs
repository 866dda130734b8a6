using System.Globalization;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Fencing;

/// <summary>Runs one host's <see cref="SessionFences{TSession}"/>. The sender of each local message is a session.</summary>
internal sealed class FenceActor : UntypedActor, IWithTimers
{
    public const string Name = "fences";

    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(20);

    private readonly HostId _self;
    private readonly MachineGate _machine;
    private readonly SessionFences<IActorRef> _fences;
    private bool _isPassQueued;

    public FenceActor(HostId self, MachineGate machine)
    {
        (_self, _machine) = (self, machine);
        _fences = new(self)
        {
            End = session => session.Tell(new Abandoned()),
            Ask = (host, key) => Send(host, key, isAnswer: false),
            Confirm = (host, key) => Send(host, key, isAnswer: true),
            Done = (session, key) => session.Tell(new Done(key)),
        };
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(HostId self, MachineGate machine) => Akka.Actor.Props.Create(() => new FenceActor(self, machine));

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
                _fences.Begin(Sender, begin.Key);
                break;
            case HostHello { Limits: [var fence] } hello when ulong.TryParse(fence.Value, CultureInfo.InvariantCulture, out var key):
                if (hello.IsAnswer)
                    _fences.OnConfirmed(hello.Sender, key);
                else
                    _fences.OnAsked(hello.Sender, key);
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

    private void Send(HostId host, ulong key, bool isAnswer) =>
        Context.ActorSelection(new RootActorPath(HostIds.AddressOf(host, Cluster.Get(Context.System).SelfAddress)) / Self.Path.Elements)
            .Tell(new HostHello(isAnswer, _self, "", Guid.Empty, [new("fence", key.ToString(CultureInfo.InvariantCulture))]));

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
