using Akka.Actor;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>
/// One a host, between all that ask entities (sessions, administration, the waker, a starting host) and the hosts' regions: the thin half of
/// <see cref="EntityQuestions{TAsker}"/>. A command goes to the region of the host where this host's view has its entity; what was on its way to a host
/// that died is lost without a word, and comes again with the next view.
/// </summary>
internal sealed class CheckpointCaller : ReceiveActor
{
    /// <summary>Copies sent in one round; the next round comes after <see cref="RoundInterval"/>, so that ten thousand callers drown nobody.</summary>
    private const int CopiesPerRound = 256;

    private static readonly TimeSpan RoundInterval = TimeSpan.FromMilliseconds(20);

    private readonly TimeProvider _clock;
    private readonly NodeServices _node;
    private readonly IActorRef _region;
    private readonly Func<HostId, ICanTell> _regionOf;
    private readonly ITimer _timer;
    private readonly EntityQuestions<IActorRef> _questions = new(new SessionId(Guid.NewGuid()));
    private ReplicaAgentProtocol.ViewServing _view = new(0, []);
    private bool _isLeaving;
    private long _armedFor = long.MaxValue;

    /// <param name="region">This host's.</param>
    /// <param name="regionOf">Where the region of any host is.</param>
    public CheckpointCaller(NodeServices node, IActorRef region, Func<HostId, ICanTell> regionOf)
    {
        (_node, _clock, _region, _regionOf) = (node, node.Clock, region, regionOf);
        var self = Self;
        _timer = _clock.CreateTimer(_ => self.Tell(Round.Instance), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Receive<CheckpointCommand>(OnCommand);
        Receive<CheckpointReply>(OnReply);
        Receive<ReplicaAgentProtocol.ViewServing>(OnView);
        Receive<ReplicaAgentProtocol.AgentStatus>(status => OnView(new ReplicaAgentProtocol.ViewServing(status.ViewNumber, status.ViewHosts)));
        Receive<CheckpointRegion.LeaveNow>(leave =>
        {
            _isLeaving = true;
            OnView(_view);
            _region.Forward(leave);
        });
        Receive<Round>(_ => OnRound());
        Receive<Terminated>(_ => Context.Stop(Self)); // Without the region the host cannot serve: its guardian watches.
    }

    private long Monotonic => _clock.GetTimestamp();

    public static Props Props(NodeServices node, IActorRef region, Func<HostId, ICanTell> regionOf) =>
        Akka.Actor.Props.Create(() => new CheckpointCaller(node, region, regionOf));

    protected override void PreStart()
    {
        Context.Watch(_region);
        Context.System.EventStream.Subscribe(Self, typeof(ReplicaAgentProtocol.ViewServing));
        _node.Agent.Tell(new ReplicaAgentProtocol.GetAgentStatus(0), Self); // A view may have begun before this actor listened.
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _timer.Dispose();
    }

    /// <summary>A host that leaves is still in the view, and no entity's home any more. The region hears the view before commands that follow from it.</summary>
    private void OnView(ReplicaAgentProtocol.ViewServing view)
    {
        _view = _isLeaving ? view with { Hosts = [.. view.Hosts.Where(host => host != _node.Self)] } : view;
        _region.Tell(_view);
        _questions.AskAllAgain(Monotonic);
        OnRound();
    }

    /// <summary>Where no view serves yet, this host's region says so.</summary>
    private void Send(CheckpointCommand command) =>
        (CheckpointHome.Of(command.Name, _view.Hosts) is { } home ? _regionOf(home) : _region).Tell(command, Self);

    private void OnCommand(CheckpointCommand command)
    {
        if (_questions.Ask(command, Sender, Monotonic) is { } question)
            Send(question);
        else
            Sender.Tell(new CheckpointProtocol.Refused(
                command.Number,
                AisStatus.TryAgain,
                $"{_questions.Count} questions of this host wait for checkpoints; the limit is {EntityQuestions<IActorRef>.OutstandingMax}"));
        Arm();
    }

    private void OnReply(CheckpointReply reply)
    {
        var from = Sender.Path.Address.HasGlobalScope ? HostIds.Of(Sender.Path.Address) : _node.Self.Address;
        if (!_questions.IsStale(reply, from, _view.Hosts) && _questions.Answered(reply, Monotonic) is { } answer)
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
