using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Node;

/// <summary>Tells who asks what this host's journal and configuration are. It refuses nobody: whoever starts refuses itself (<see cref="SeedWatch"/>).</summary>
internal sealed class HelloActor : ReceiveActor
{
    private const int SaidMax = 100;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly HashSet<HostId> _said = [];
    private readonly SeedWatch? _seeds;
    private HostHello _own;

    /// <param name="own">As an answer.</param>
    /// <param name="seeds">Is told the views, and adds to the answers for those who ask a seed.</param>
    public HelloActor(HostHello own, SeedWatch? seeds)
    {
        (_own, _seeds) = (own, seeds);
        Receive<ViewAdopted>(adopted =>
        {
            _own = own with { Cluster = adopted.View.Cluster, IsMember = adopted.View.Contains(own.Sender) };
            seeds?.OnView(adopted.View);
        });
        Receive<Checked>(found => found.Asker.Tell(_own with { Seed = found.Answer }));
        Receive<HostHello>(OnHello, hello => !hello.IsAnswer);
        Receive<PeerMessage.Query>(_ => Sender.Tell(Answer));
        Receive<PeerMessage.Yielding>(yielding => seeds?.OnYielding(yielding));
        ReceiveAny(_ => { }); // The journal is away, so a question stays unanswered: the asker asks again.
    }

    private HostHello Answer => _own with { ContentBytes = _seeds?.ContentBytes() };

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(ViewAdopted));

    private void OnHello(HostHello hello)
    {
        var asker = Sender;
        if (_seeds is not null && hello.AsksSeed)
            _seeds.AnswerToAsync(hello.Sender).PipeTo(Self, success: answer => new Checked(asker, answer));
        else
            asker.Tell(Answer);
        if (_own.Cluster == Guid.Empty || hello.Cluster == Guid.Empty || HelloRules.Refusal(_own, hello) is not { } refusal)
            return; // A journal that knows nothing may be this one, a moment ago.
        if (_said.Count < SaidMax && _said.Add(hello.Sender))
            _log.Warning("a host that starts cannot join: {0}", refusal);
    }

    private sealed record Checked(IActorRef Asker, SeedAnswer Answer);
}
