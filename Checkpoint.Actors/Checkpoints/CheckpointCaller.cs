using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>
/// One a host, between all that ask entities (sessions, administration, the waker, a starting host) and the names' homes: the thin half of
/// <see cref="EntityQuestions{TAsker}"/>. A command goes to the admission of the host where this host's view has its entity; what was on its way to a host
/// that died is lost without a word, and comes again with the next view. Between hosts commands and replies are letters on the agents' links, from caller to
/// caller. It runs where sessions do, on the thread that wakes it.
/// </summary>
internal sealed class CheckpointCaller : ReceiveActor
{
    /// <summary>Copies sent in one round; the next round comes after <see cref="RoundInterval"/>, so that ten thousand callers drown nobody.</summary>
    private const int CopiesPerRound = 256;

    private static readonly TimeSpan RoundInterval = TimeSpan.FromMilliseconds(20);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly TimeProvider _clock;
    private readonly NodeServices _node;
    private readonly IActorRef _admission;
    private readonly ITimer _timer;
    private readonly EntityQuestions<IActorRef> _questions = new(new SessionId(Guid.NewGuid()));
    private ReplicaAgentProtocol.ViewServing _view = new(0, []);
    private bool _isLeaving;
    private long _armedFor = long.MaxValue;

    /// <param name="admission">This host's.</param>
    public CheckpointCaller(NodeServices node, IActorRef admission)
    {
        (_node, _clock, _admission) = (node, node.Clock, admission);
        var self = Self;
        _timer = _clock.CreateTimer(_ => self.Tell(Round.Instance), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Receive<CheckpointCommand>(OnCommand);
        Receive<CheckpointReply>(reply => OnReply(reply, _node.Self));
        Receive<ReplicaAgent.Delivered>(OnLetter);
        Receive<ReplicaAgentProtocol.ViewServing>(OnView);
        Receive<ReplicaAgentProtocol.AgentStatus>(status => OnView(
            new ReplicaAgentProtocol.ViewServing(status.ViewNumber, status.ViewHosts) { Refusal = status.Alarms.FirstOrDefault(alarm => alarm.Kind == Alarm.StoreMissing)?.What }));
        Receive<EntityAdmission.LeaveNow>(leave =>
        {
            _isLeaving = true;
            OnView(_view);
            _admission.Forward(leave);
        });
        Receive<Round>(_ => OnRound());
        Receive<Terminated>(_ => Context.Stop(Self)); // Without the admission the host cannot serve: its guardian watches.
    }

    private long Monotonic => _clock.GetTimestamp();

    public static Props Props(NodeServices node, IActorRef admission) =>
        Akka.Actor.Props.Create(() => new CheckpointCaller(node, admission)).WithDispatcher(Sessions.Session.Dispatcher);

    protected override void PreStart()
    {
        Context.Watch(_admission);
        Context.System.EventStream.Subscribe(Self, typeof(ReplicaAgentProtocol.ViewServing));
        _node.Agent.Tell(ReplicaAgent.TakeLetters.Instance, Self);
        _node.Agent.Tell(new ReplicaAgentProtocol.GetAgentStatus(0, ListsAll: false), Self); // A view may have begun before this actor listened.
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _timer.Dispose();
    }

    /// <summary>A host that leaves is still in the view, and no entity's home any more. The admission hears the view before commands that follow from it.</summary>
    private void OnView(ReplicaAgentProtocol.ViewServing view)
    {
        _view = _isLeaving ? view with { Hosts = [.. view.Hosts.Where(host => host != _node.Self)] } : view;
        _admission.Tell(_view);
        _questions.AskAllAgain(Monotonic);
        OnRound();
    }

    /// <summary>Where no view serves yet, this host's admission says so.</summary>
    private void Send(CheckpointCommand command)
    {
        var home = CheckpointHome.Of(command.Name, _view.Hosts) ?? _node.Self;
        _questions.SentTo(command, home);
        if (home != _node.Self)
            RemoteCaller.Post(_node, home, command);
        else
            Admit(command, Self);
    }

    private void Admit(CheckpointCommand command, IActorRef asker)
    {
        if (command is CheckpointProtocol.Open { Reattach: not null })
            _node.ReattachHold.OnReattach(Monotonic);
        _admission.Tell(command, asker);
    }

    private void OnLetter(ReplicaAgent.Delivered letter)
    {
        try
        {
            var message = CheckpointMessageCodec.Decode(letter.Manifest, letter.Body, Monotonic);
            if (message is CheckpointReply reply)
                OnReply(reply, letter.From);
            else if (message is CheckpointCommand command)
                Admit(command, new RemoteCaller(letter.From, _node, (IInternalActorRef)Self));
            else
                throw new WireFormatException($"a {message.GetType().Name} is no letter");
        }
        catch (WireFormatException e)
        {
            _log.Warning("Dropped a message from {0}: {1}", letter.From, e.Message);
        }
    }

    private void OnCommand(CheckpointCommand command)
    {
        InputThread.ExpectPause();
        if (_questions.Ask(command, Sender, Monotonic) is { } question)
            Send(question);
        else
            Sender.Tell(new CheckpointProtocol.Refused(
                command.Number,
                AisStatus.TryAgain,
                $"{_questions.Count} questions of this host wait for checkpoints; the limit is {EntityQuestions<IActorRef>.OutstandingMax}"));
        Arm();
    }

    private void OnReply(CheckpointReply reply, HostId from)
    {
        if (_questions.Accept(reply, from, _view.Hosts) && _questions.Answered(reply, Monotonic) is { } answer)
            answer.Asker.Tell(answer.Reply, Self);
        Arm();
    }

    private void OnRound()
    {
        _armedFor = long.MaxValue;
        for (var left = CopiesPerRound; left > 0 && _questions.Take(Monotonic, (asker, reply) => asker.Tell(reply, Self)) is { } copy; left--)
            Send(copy);
        Arm();
    }

    private void Arm()
    {
        if (_questions.NextDue is not { } due || due >= _armedFor)
            return;
        _armedFor = due;
        var wait = AisTime.ToTimeSpan(Math.Max(0, due - Monotonic));
        _timer.Change(wait < RoundInterval ? RoundInterval : wait, Timeout.InfiniteTimeSpan);
    }

    private sealed record Round : INoSerializationVerificationNeeded
    {
        public static readonly Round Instance = new();
    }
}
