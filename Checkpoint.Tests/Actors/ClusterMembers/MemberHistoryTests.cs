using Checkpoint.Actors.ClusterMembers;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.ClusterMembers;

public sealed class MemberHistoryTests
{
    private static readonly HostId A = new("a:1", 1), B = new("b:1", 1), C = new("c:1", 1);
    private static readonly MemberRelay Relay = new(9, new("r", "10.0.0.9", 7));

    private readonly Dictionary<HostId, (MemberHistory<string> History, RelaySessions<string> Relays)> _hosts = [];
    private readonly Queue<(HostId From, HostId To, HostMessage Message)> _network = [];
    private readonly HashSet<HostId> _silent = [];
    private readonly List<string> _told = [];
    private long _now;

    [Fact(DisplayName = "A view with other hosts is one change, and a view with the same hosts is none")]
    public void Hosts_alone()
    {
        Start(1, A, B);
        Start(2, A, B);
        Assert.Null(Next(B, 1_000_000));

        Start(3, B);

        Assert.Equal((3_000_000, "b"), (Next(B, 1_000_000)!.View, NamesAt(B)));
        Assert.Equal(Next(B, 0)!.Self, Assert.Single(Next(B, 0)!.Rows).Id);
        Assert.Null(_hosts[B].History.TickAfter);
    }

    [Fact(DisplayName = "The number rises with each change, also across a restart of all hosts after a relay had joined")]
    public void Rising()
    {
        Start(1, A);
        var first = Next(A, 0)!.View;
        _hosts[A].Relays.AddControl("control", Relay);
        Run();
        var withRelay = Next(A, 0)!.View;

        _hosts.Clear();
        Start(2, B);

        Assert.True(withRelay > first);
        Assert.True(Next(B, 0)!.View > withRelay);
    }

    [Fact(DisplayName = "A view is reported once it serves and all its hosts are known")]
    public void Unknown_hosts()
    {
        Start(1, A);
        var history = _hosts[A].History;
        history.OnAdopted(new(2, [A, B], [1, 2], [], [], A));
        _silent.Add(B);
        history.OnServing(1);
        history.OnServing(2);
        Run();
        Assert.Equal([B], history.UnknownHosts);
        Assert.Equal("a", NamesAt(A));

        _silent.Remove(B);
        Start(2, A, B);

        Assert.Equal("a b", NamesAt(A));
    }

    [Fact(DisplayName = "A tracker gets the last 256 changes one by one")]
    public void Bounded()
    {
        for (var number = 1; number <= 300; number++)
            Start(number, number % 2 == 0 ? [A] : [A, new("b:1", number)]);

        Assert.Equal((45_000_000, 51_000_000, 300_000_000), (Next(A, 1)!.View, Next(A, 50_000_000)!.View, Next(A, 0)!.View));
        Assert.InRange(_hosts[A].History.Log.Members.Count, 1, MemberChanges.ChangesMax);
    }

    [Fact(DisplayName = "R7: a relay's departure is reported only when its sessions are fenced, and it returns with the same id")]
    public void Departure()
    {
        Start(1, A, B);
        _hosts[B].Relays.AddProgram("early", Relay.Run);
        _hosts[B].Relays.AddControl("control", Relay);
        Run();
        _hosts[B].Relays.AddProgram("program", Relay.Run);
        var joined = _hosts[B].History.Next(0, "program")!;
        _hosts[B].Relays.Remove("control");
        Run();
        Assert.Equal(["refuse early", "admit control", "admit program", "end program"], _told);
        Assert.Equal("a b r", NamesAt(A));

        _hosts[B].Relays.Remove("program");
        Run();
        Assert.Equal("a b", NamesAt(A));

        _hosts[A].Relays.AddControl("restarted", Relay with { Run = 10 });
        Run();
        Assert.Equal(new(joined.Self, "r", "10.0.0.9", 7, 1_000_003), Next(B, 0)!.Rows.Single(row => row.NodeName == "r"));
    }

    [Fact(DisplayName = "R8: the next first host commits what its predecessor had offered, before the view without it")]
    public void Failover()
    {
        Start(1, A, B, C);
        _silent.Add(C);
        _hosts[B].Relays.AddControl("control", Relay);
        Run();
        Assert.Equal("a b c", NamesAt(B));

        _silent.Remove(C);
        Start(2, B, C);

        Assert.All([B, C], host => Assert.Equal((1_000_001, 2_000_000), (Next(host, 1_000_000)!.View, Next(host, 1_000_001)!.View)));
        Assert.Equal("b c r", NamesAt(C));
    }

    [Fact(DisplayName = "A relay that only the failed host has heard gets time to connect to another")]
    public void Reconnection()
    {
        Start(1, A, B);
        _hosts[A].Relays.AddControl("control", Relay);
        Run();

        Start(2, B);
        Assert.Equal("b r", NamesAt(B));
        Run();

        Assert.Equal("b", NamesAt(B));
    }

    [Theory(DisplayName = "A relay with the name of another member is refused")]
    [InlineData("r")]
    [InlineData("b")]
    public void Same_name(string name)
    {
        Start(1, A, B);
        _hosts[A].Relays.AddControl("first", Relay);
        _hosts[B].Relays.AddControl("second", new(10, new(name, "", 0)));
        Run();

        Assert.Equal(["refuse second", "admit first"], _told);
        Assert.Equal("a b r", NamesAt(B));
    }

    [Fact(DisplayName = "The number of member relays has a limit")]
    public void Crowd()
    {
        Start(1, A);
        for (var run = 1UL; run <= MemberChanges.RelaysMax + 1; run++)
            _hosts[A].Relays.AddControl("r" + run, new(run, new("r" + run, "", 0)));
        Run();

        Assert.Equal(MemberChanges.RelaysMax + 1, Next(A, 0)!.Rows.DistinctBy(row => row.Id).Count());
        Assert.Single(_told, told => told.StartsWith("refuse", StringComparison.Ordinal));
    }

    private SessionProtocol.Members? Next(HostId host, long after) => _hosts[host].History.Next(after, "local");

    private string NamesAt(HostId host) => string.Join(' ', Next(host, 0)!.Rows.Select(row => row.NodeName).Order());

    private void Start(long number, params HostId[] hosts)
    {
        _silent.UnionWith(_hosts.Keys.Except(hosts));
        foreach (var host in hosts)
        {
            var relays = new RelaySessions<string>
            {
                Admit = session => _told.Add($"admit {session}"),
                Refuse = (session, _) => _told.Add($"refuse {session}"),
                End = session => _told.Add($"end {session}"),
            };
            _hosts.TryAdd(host, (new(host, relays, (to, message) => _network.Enqueue((host, to, message))), relays));
            var history = _hosts[host].History;
            history.OnAdopted(new(number, [.. hosts], [.. hosts.Select(_ => 1L)], [], [], A));
            foreach (var known in hosts)
                history.OnIntroduced(known, new(known.Address[..1], "", 0));
            history.OnServing(number);
        }

        Run(0);
    }

    /// <summary>Lets time pass, and then delivers messages until there are no more.</summary>
    private void Run(long time = MemberSequencer.ReconnectTime)
    {
        _now += time;
        foreach (var host in _hosts.Keys.Except(_silent))
            _hosts[host].History.Proceed(isServing: true, _now);
        while (_network.TryDequeue(out var sent))
        {
            if (_silent.Contains(sent.To))
                continue;
            var history = _hosts[sent.To].History;
            if (sent.Message is HostMessage.MemberOffer offer)
                history.OnOffer(offer);
            else
                history.OnReport(sent.From, (HostMessage.MemberReport)sent.Message);
            history.Proceed(isServing: true, _now);
        }
    }
}
