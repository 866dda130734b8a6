using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Cluster;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>
/// Answers <see cref="SessionProtocol.GetMembers"/> from a <see cref="MemberHistory"/>, and asks the directories of new hosts who they are.
/// </summary>
internal sealed class MemberDirectory : ReceiveActor, IWithTimers
{
    public const string Name = "members";

    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(200);

    private readonly HashSet<Question> _waiting = [];
    private readonly MemberHistory _history;
    private readonly PeerMessage.MemberFacts _own;

    public MemberDirectory(HostId self, string nodeName)
    {
        var bootTime = AisTime.Now(TimeProvider.System) - AisTime.FromTimeSpan(BootClock.Instance.GetElapsedTime(0));
        _own = new(self, IsAnswer: false, nodeName, AddressOf(self), bootTime - (bootTime % AisTime.NanosecondsPerSecond));
        _history = new(self);
        Learn(_own);

        Receive<ViewAdopted>(adopted =>
        {
            _history.OnAdopted(adopted.View);
            AskUnknownHosts();
        });
        Receive<ReplicaAgentProtocol.ViewServing>(serving =>
        {
            _history.OnServing(serving.ViewNumber);
            AnswerWaiting();
        });
        Receive<AskAgain>(_ => AskUnknownHosts());
        Receive<PeerMessage.MemberFacts>(facts => facts.IsAnswer, Learn);
        Receive<PeerMessage.MemberFacts>(_ => Sender.Tell(_own with { IsAnswer = true }));
        Receive<Question>(OnQuestion);
        Receive<WaitOver>(over => Answer(over.Question, _history.Next(0)));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(HostId self, string nodeName) => Akka.Actor.Props.Create(() => new MemberDirectory(self, nodeName));

    private static string AddressOf(HostId host) => HostNames.AddressesOf(host.Address[..host.Address.LastIndexOf(':')]).OrderBy(IPAddress.IsLoopback).FirstOrDefault() switch
    {
        null => "",
        { AddressFamily: AddressFamily.InterNetworkV6 } six => string.Join(':', six.GetAddressBytes().Chunk(2).Select(Convert.ToHexStringLower)),
        var four => four.ToString(),
    };

    private void AskUnknownHosts()
    {
        foreach (var host in _history.UnknownHosts)
        {
            Context.ActorSelection(new RootActorPath(HostIds.AddressOf(host, Cluster.Get(Context.System).SelfAddress)) / Self.Path.Elements).Tell(_own);
            Timers.StartSingleTimer(nameof(AskAgain), new AskAgain(), AskInterval);
        }
    }

    private void Learn(PeerMessage.MemberFacts facts)
    {
        _history.OnIntroduced(facts.Sender, facts.NodeName, facts.Address, facts.BootTime);
        AnswerWaiting();
    }

    private void OnQuestion(Question question)
    {
        if (_history.Next(question.After) is { } members)
            Answer(question, members);
        else if (_waiting.Add(question))
            Timers.StartSingleTimer(question, new WaitOver(question), SessionProtocol.GetMembers.WaitMax);
    }

    private void AnswerWaiting()
    {
        foreach (var question in _waiting.ToList())
            if (_history.Next(question.After) is { } members)
                Answer(question, members);
    }

    private void Answer(Question question, SessionProtocol.Members? members)
    {
        if (_waiting.Remove(question))
            Timers.Cancel(question);
        question.Session.Tell(members is null
            ? new Administration.Done(question.Number, AisStatus.TryAgain, "this host does not know the members of its view yet", null)
            : new Administration.Done(question.Number, AisStatus.Ok, null, members));
    }

    /// <summary>Answered by <see cref="Administration.Done"/>.</summary>
    internal sealed record Question(IActorRef Session, ulong Number, long After) : INoSerializationVerificationNeeded;

    private sealed record WaitOver(Question Question) : INoSerializationVerificationNeeded;

    private sealed record AskAgain : INoSerializationVerificationNeeded;
}
