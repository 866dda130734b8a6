using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>What holds for every request on its way through a host, whatever it asks for.</summary>
public sealed class RequestsTests
{
    private const long Millisecond = AisTime.NanosecondsPerMillisecond;
    private static readonly HostId Other = new("other:1", 2);
    private static readonly MachineOptions Options = MachinePump.Options with { ParkedMax = 100 * Millisecond, ParkedCountMax = 2, Resend = 40 * Millisecond };

    private readonly MachineContext _context = new(new HostId("self:1", 1), Options, seed: 1);
    private readonly List<MachineOutput> _outputs = [];
    private readonly Requests _requests;
    private long _now = Millisecond;

    public RequestsTests()
    {
        _requests = new Requests(_context);
        _context.Begin(_now, 0, _outputs);
    }

    [Fact(DisplayName = "After its deadline nobody begins with it: TRY_AGAIN")]
    public void Late()
    {
        var request = Submit(request => request.Answer(ContentResult.Ok), deadline: _now);

        Assert.Equal([(request.Number, AisStatus.TryAgain)], Replies());
        Assert.True(_requests.IsEmpty);
    }

    [Fact(DisplayName = "It is held and tried again with each tick, and goes when it may")]
    public void Held()
    {
        var tries = 0;
        var request = Submit(request =>
        {
            if (++tries < 3)
                _requests.Hold(request);
            else
                request.Answer(ContentResult.Ok);
        });
        Tick();
        Assert.Empty(Replies());
        Tick();

        Assert.Equal([(request.Number, AisStatus.Ok)], Replies());
        Assert.True(_requests.IsEmpty);
    }

    [Fact(DisplayName = "What is held is refused with TRY_AGAIN after a while, though its deadline is later")]
    public void Held_for_long()
    {
        var request = Submit(request => _requests.Hold(request));
        Pass(95);
        Assert.Empty(Replies());
        Pass(30);

        Assert.Equal([(request.Number, AisStatus.TryAgain)], Replies());
    }

    [Fact(DisplayName = "One more than may be held is refused with TRY_AGAIN and the limit; what is sent or worked on does not count")]
    public void Too_many()
    {
        Submit(request => _requests.Send(request, Other, AisTime.End));
        Submit(request => _requests.Put(request, RequestStage.Taken));
        Submit(request => _requests.Hold(request));
        Submit(request => _requests.Hold(request));
        Assert.Empty(Replies());

        Submit(request => request.Answer(ContentResult.Ok));

        Assert.Contains("2", Assert.Single(_outputs.OfType<MachineOutput.Reply>()).Message.Reason);
        Assert.Equal(AisStatus.TryAgain, Replies().Single().Status);
    }

    [Fact(DisplayName = "Without an answer it is sent again under the same id, each time after twice the time")]
    public void Sent_again()
    {
        Submit(request => _requests.Send(request, Other, 40 * Millisecond));
        List<long> sentAt = [];
        for (var start = _now; _now < start + (400 * Millisecond);)
        {
            Tick();
            sentAt.AddRange(Sent().Skip(sentAt.Count + 1).Select(_ => (_now - start) / Millisecond));
        }

        Assert.Equal([40L, 120, 280], sentAt.Select(at => at / 20 * 20));
        Assert.Single(Sent().Distinct());
    }

    [Fact(DisplayName = "Sent elsewhere after the other host has refused it, it has a new id, and answers to the old one find nobody")]
    public void Moved()
    {
        var request = Submit(request => _requests.Send(request, Other, AisTime.End));
        var id = request.Id;
        _requests.Hold(request);
        Assert.Null(_requests.Sent(id));
        Tick();

        Assert.Equal(2, Sent().Distinct().Count());
        Assert.Same(request, _requests.Sent(request.Id));
    }

    [Theory(DisplayName = "At its deadline TIMEOUT says that it may take effect, TRY_AGAIN that it does not")]
    [InlineData(true, AisStatus.Timeout)]
    [InlineData(false, AisStatus.TryAgain)]
    public void Deadline(bool mayTakeEffect, AisStatus expected)
    {
        Submit(request => _requests.Put(request, RequestStage.Taken), _now + (200 * Millisecond), mayTakeEffect);
        Pass(195);
        Assert.Empty(Replies());
        Pass(30);

        Assert.Equal(expected, Replies().Single().Status);
    }

    [Theory(DisplayName = "A host that ends says UNAVAILABLE of what takes no effect, and TIMEOUT of the rest")]
    [InlineData(true, AisStatus.Timeout)]
    [InlineData(false, AisStatus.Unavailable)]
    public void End(bool mayTakeEffect, AisStatus expected)
    {
        Submit(request => _requests.Put(request, RequestStage.Taken), mayTakeEffect: mayTakeEffect);

        _requests.EndAll("the host leaves");

        Assert.Equal(expected, Replies().Single().Status);
        Assert.True(_requests.IsEmpty);
    }

    [Fact(DisplayName = "It is answered once, whoever else has something to say")]
    public void Once()
    {
        var request = Submit(request => _requests.Put(request, RequestStage.Taken));

        request.Answer(ContentResult.Ok);
        request.Answer(new ContentResult(AisStatus.Timeout));
        request.Moved();
        _requests.Hold(request);
        Pass(200);

        Assert.Equal([(request.Number, AisStatus.Ok)], Replies());
    }

    [Fact(DisplayName = "A copy of what another host asked for is ignored while it is under way, and done again after its answer, which may be lost")]
    public void Copies()
    {
        var begun = 0;
        Errand FromOther() => Submit(request =>
        {
            begun++;
            _requests.Put(request, RequestStage.Taken);
        }, from: (Other, 7));
        var first = FromOther();
        FromOther();
        Assert.Equal(1, begun);

        first.Answer(ContentResult.Ok);
        FromOther();

        Assert.Equal(2, begun);
    }

    [Fact(DisplayName = "In a new view this host begins again with its own requests, and forgets those of others: they ask anew")]
    public void New_view()
    {
        var begun = 0;
        Submit(request =>
        {
            begun++;
            _requests.Send(request, Other, AisTime.End);
        });
        Submit(request => _requests.Put(request, RequestStage.Taken), from: (Other, 7));

        _requests.OnAdopted(new View(2, [_context.Self], [1], [], [], _context.Self));
        Tick();

        Assert.Equal(2, begun);
        Assert.Single(_requests.Open);
        Assert.Empty(Replies());
    }

    private Errand Submit(Action<Errand> go, long deadline = AisTime.End, bool mayTakeEffect = false, (HostId Host, ulong Id)? from = null)
    {
        var request = new Errand(_context, deadline, from is null ? this : null, go, mayTakeEffect) { Peer = from?.Host, Id = from?.Id ?? 0 };
        _requests.Submit(request);
        return request;
    }

    private void Pass(int milliseconds)
    {
        for (var end = _now + (milliseconds * Millisecond); _now < end;)
            Tick();
    }

    private void Tick()
    {
        _context.Begin(_now += Options.TickInterval, 0, _outputs);
        _requests.Retry();
        _requests.Sweep();
    }

    private IEnumerable<(ulong Number, AisStatus Status)> Replies() =>
        _outputs.OfType<MachineOutput.Reply>().Select(reply => (reply.Message.Number, reply.Message.Status));

    private IEnumerable<ulong> Sent() =>
        _outputs.OfType<MachineOutput.Send>().Select(send => send.Message).OfType<HostMessage.Query>().Select(query => query.Id);

    private sealed class Errand(MachineContext context, long deadline, object? caller, Action<Errand> go, bool mayTakeEffect)
        : HostRequest(context, deadline, caller)
    {
        public ulong Number { get; } = context.NextId();

        public override IncarnationId Incarnation => default;

        public override bool MayTakeEffect => mayTakeEffect;

        public override void Go() => go(this);

        public override HostMessage Message() => new HostMessage.Query(1, Incarnation, Id, 0, new QueryBody.Describe());

        protected override void Tell(ContentResult result, bool wasMoved)
        {
            if (Caller is { } caller)
                Context.Reply(caller, new ReplicaAgentProtocol.Done(Number, result.Status, result.Reason));
        }
    }
}
