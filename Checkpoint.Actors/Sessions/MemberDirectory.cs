using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Checkpoint.Actors.ClusterMembers;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>
/// Runs one host's <see cref="MemberHistory{TSession}"/>, answers <see cref="SessionProtocol.GetMembers"/> from it, and asks the directories
/// of new hosts who they are. The log travels on the replication links, so a fault of the gossip does not hold it up.
/// </summary>
internal sealed class MemberDirectory : UntypedActor, IWithTimers
{
    public const string Name = "members";

    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(200);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly HashSet<Question> _waiting = [];
    private readonly MachineGate _machine;
    private readonly RelaySessions<IActorRef> _relays;
    private readonly MemberHistory<IActorRef> _history;
    private readonly PeerMessage.MemberFacts _own;
    private IActorRef _agent = ActorRefs.Nobody;
    private HashSet<string> _loggedRelays = [];
    private long _announced;

    public MemberDirectory(HostId self, string nodeName, MachineGate machine)
    {
        _machine = machine;
        _own = new(self, IsAnswer: false, nodeName, LocalNode.AddressOf(self), LocalNode.BootTime());
        _relays = new()
        {
            Admit = session => session.Tell(new Admitted()),
            Refuse = (session, reason) => session.Tell(new Refused(reason)),
            End = session => session.Tell(new Departed()),
        };
        _history = new(self, _relays, (host, message) => _agent.Tell(new ReplicaAgent.SendToHost(host, message)));
        Learn(_own);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(HostId self, string nodeName, MachineGate machine) =>
        Akka.Actor.Props.Create(() => new MemberDirectory(self, nodeName, machine));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Question question:
                OnQuestion(question);
                break;
            case WaitOver over:
                Answer(over.Question, _history.Next(0, over.Question.Session));
                break;
            case AskAgain:
                AskUnknownHosts();
                break;
            case PeerMessage.MemberFacts { IsAnswer: false }:
                Sender.Tell(_own with { IsAnswer = true });
                break;
            case Enter { IsControl: false } enter:
                _relays.AddProgram(Sender, enter.Relay.Run);
                break;
            default:
                Take(message);
                Proceed();
                break;
        }
    }

    /// <summary>Takes the messages that may lead to a change.</summary>
    private void Take(object message)
    {
        switch (message)
        {
            case UseAgent use:
                _agent = use.Agent;
                break;
            case ViewAdopted adopted:
                _history.OnAdopted(adopted.View);
                AskUnknownHosts();
                break;
            case ReplicaAgentProtocol.ViewServing serving:
                _history.OnServing(serving.ViewNumber);
                break;
            case PeerMessage.MemberFacts facts:
                Learn(facts);
                break;
            case ReplicaAgent.MemberNews { Message: HostMessage.MemberOffer offer }:
                _history.OnOffer(offer);
                break;
            case ReplicaAgent.MemberNews { Message: HostMessage.MemberReport report } news:
                _history.OnReport(news.From, report);
                break;
            case Enter enter:
                _relays.AddControl(Sender, enter.Relay);
                break;
            case Leave:
                _relays.Remove(Sender);
                break;
        }
    }

    private void Proceed()
    {
        _history.Proceed(_machine.ServingView is not null, _machine.Now);
        if (_history.TickAfter is { } pause)
            Timers.StartSingleTimer(nameof(Tick), new Tick(), AisTime.ToTimeSpan(pause));
        if (_announced == _history.Committed)
            return;
        _announced = _history.Committed;
        LogRelays();
        foreach (var question in _waiting.ToList())
            if (_history.Next(question.After, question.Session) is { } members)
                Answer(question, members);
    }

    private void LogRelays()
    {
        var relays = _history.Log.At(_announced).Where(member => member.Host is null).Select(member => member.Facts.Name).ToHashSet();
        foreach (var name in _loggedRelays.Except(relays))
            _log.Info("The relay {0} is no member any more (change {1}).", name, _announced);
        foreach (var name in relays.Except(_loggedRelays))
            _log.Info("The relay {0} is a member (change {1}).", name, _announced);
        _loggedRelays = relays;
    }

    private void AskUnknownHosts()
    {
        foreach (var host in _history.UnknownHosts)
        {
            Context.ActorSelection(new RootActorPath(HostIds.AddressOf(host, Cluster.Get(Context.System).SelfAddress)) / Self.Path.Elements).Tell(_own);
            Timers.StartSingleTimer(nameof(AskAgain), new AskAgain(), AskInterval);
        }
    }

    private void Learn(PeerMessage.MemberFacts facts) => _history.OnIntroduced(facts.Sender, new(facts.NodeName, facts.Address, facts.BootTime));

    private void OnQuestion(Question question)
    {
        if (_history.Next(question.After, question.Session) is { } members)
            Answer(question, members);
        else if (_waiting.Add(question))
            Timers.StartSingleTimer(question, new WaitOver(question), SessionProtocol.GetMembers.WaitMax);
    }

    private void Answer(Question question, SessionProtocol.Members? members)
    {
        if (_waiting.Remove(question))
            Timers.Cancel(question);
        question.Session.Tell(members is null
            ? new Administration.Done(question.Number, AisStatus.TryAgain, "this host does not know the members of its view yet", null)
            : new Administration.Done(question.Number, AisStatus.Ok, null, members));
    }

    internal abstract record Message : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    /// <summary>The agent starts after this actor, which must miss none of its views.</summary>
    internal sealed record UseAgent(IActorRef Agent) : Message;

    /// <summary>Answered by <see cref="Administration.Done"/>.</summary>
    internal sealed record Question(IActorRef Session, ulong Number, long After) : Message;

    /// <summary>From a new session of a member relay. Answered by <see cref="Admitted"/> or <see cref="Refused"/>.</summary>
    internal sealed record Enter(MemberRelay Relay, bool IsControl) : Message;

    /// <summary>From such a session: it has ended, and its updates are answered.</summary>
    internal sealed record Leave : Message;

    internal sealed record Admitted : Message;

    internal sealed record Refused(string Reason) : Message;

    /// <summary>To an admitted session: its relay is no member any more, so it has to end.</summary>
    internal sealed record Departed : Message;

    private sealed record WaitOver(Question Question) : Message;

    private sealed record AskAgain : Message;

    private sealed record Tick : Message;
}
