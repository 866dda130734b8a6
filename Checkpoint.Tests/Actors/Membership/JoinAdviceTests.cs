using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Checkpoint.Tests.Actors.Replication;

namespace Checkpoint.Tests.Actors.Views;

/// <summary>Who forms a cluster, by the journal of views: one machine, whose journal and neighbours are these tests.</summary>
public sealed class JoinAdviceTests
{
    private static readonly HostId Self = new("self:1", 10);
    private static readonly HostId SelfBefore = new("self:1", 9);
    private static readonly HostId B = new("b:1", 20);
    private static readonly HostId C = new("c:1", 30);

    private readonly HostMachine _machine = new(Self, MachinePump.Options, 1);
    private readonly List<MachineOutput> _outputs = [];
    private MachineInput? _look;
    private long _now = AisTime.NanosecondsPerSecond;

    [Fact(DisplayName = "While the journal cannot be read a host neither forms nor joins anything")]
    public void Journal_away()
    {
        Tick();
        Step(MachineInput.JournalAway.Instance);
        Pass(5);

        Assert.Empty(Advice());
        Assert.Empty(Rows());
    }

    [Fact(DisplayName = "Without any row a host that is no member proposes itself, and forms the cluster only once that row is the journal's")]
    public void No_row()
    {
        Tick();
        Step(new MachineInput.ViewRow(null));
        Pass(0.2);
        Assert.Empty(Rows());
        Pass(0.2);
        var row = Assert.Single(Rows());
        Assert.Equal(Self, Assert.Single(row.Hosts));
        Pass(0.5);
        Assert.Empty(Advice());

        Step(new MachineInput.ViewAppended(row.Number, Won: true, row));
        Tick();

        Assert.True(Assert.Single(Advice()).Founds);
    }

    [Fact(DisplayName = "Of two that start at once the one whose row came second joins the winner, and forms nothing")]
    public void Lost_race()
    {
        Tick();
        Step(new MachineInput.ViewRow(null));
        Pass(0.4);
        var row = Assert.Single(Rows());

        Step(new MachineInput.ViewAppended(row.Number, Won: false, RowOf(row.Number, B)));
        Pass(3);

        Assert.All(Advice(), advice => Assert.Equal([B], advice.Hosts));
        Assert.NotEmpty(Advice());
        Assert.Single(Rows());
    }

    [Fact(DisplayName = "A restarted host whose view has hosts that may live joins them, whoever was the first seed")]
    public void Restarted()
    {
        Tick();
        Step(new MachineInput.ViewRow(RowOf(4, SelfBefore, B, C)));
        Pass(60);

        Assert.All(Advice(), advice => Assert.Equal((4L, "b:1 c:1", false), (advice.ViewNumber, string.Join(' ', advice.Hosts.Select(host => host.Address)), advice.Heard.Count > 0)));
        Assert.NotEmpty(Advice());
        Assert.Empty(Rows());
    }

    [Fact(DisplayName = "When the last host of the view is known dead as well the host that started proposes the view after it")]
    public void All_dead()
    {
        Tick();
        Step(new MachineInput.ViewRow(RowOf(4, SelfBefore, B, C)));
        Step(new MachineInput.KnownDead(B, "its port refuses connections"));
        Pass(1);
        Assert.Empty(Rows());

        Step(new MachineInput.KnownDead(C, "another run has its address"));
        Pass(0.5);

        var row = Assert.Single(Rows());
        Assert.Equal((5L, Self), (row.Number, Assert.Single(row.Hosts)));
        Assert.Equal([SelfBefore, B, C], row.Dead.AsEnumerable());
    }

    [Fact(DisplayName = "A host of the view that says anything is heard, even if it only tells of its view")]
    public void Heard()
    {
        Tick();
        var row = RowOf(4, B, C);
        Step(new MachineInput.ViewRow(row));
        Step(new MachineInput.FromHost(B, new HostMessage.Row(4, row)));
        Pass(1);
        Assert.Equal([B], Advice()[^1].Heard);

        Pass(4);
        Assert.Empty(Advice()[^1].Heard);
    }

    [Fact(DisplayName = "A member in its view is advised no more")]
    public void In_the_view()
    {
        Tick();
        Step(new MachineInput.ViewRow(null));
        Pass(0.4);
        Step(new MachineInput.ViewAppended(1, Won: true, Rows()[0]));
        Step(new MachineInput.Membership([Self], []));
        _outputs.Clear();
        Pass(3);

        Assert.Empty(Advice());
    }

    private static View RowOf(long number, params HostId[] hosts) => new(number, [.. hosts], [.. hosts.Select(_ => number)], [], [], hosts[0]);

    private List<JoinAdvice> Advice() => [.. _outputs.OfType<MachineOutput.Publish>().Select(publish => publish.Event).OfType<JoinAdvice>()];

    private List<View> Rows() => [.. _outputs.OfType<MachineOutput.AppendView>().Select(append => append.Row)];

    private void Tick() => Step(MachineInput.Tick.Instance);

    private void Pass(double seconds)
    {
        for (var end = _now + (long)(seconds * AisTime.NanosecondsPerSecond); _now < end; Tick())
            _now += MachinePump.Options.TickInterval;
    }

    /// <summary>Looks at the journal find what was found before.</summary>
    private void Step(MachineInput input)
    {
        if (input is MachineInput.ViewRow or MachineInput.JournalAway)
            _look = input;
        if (input is MachineInput.ViewAppended appended)
            _look = new MachineInput.ViewRow(appended.Newest);
        var before = _outputs.Count;
        _machine.Step(input, _now, MachinePump.Wall + _now, _outputs);
        if (_look is not null && _outputs.Skip(before).OfType<MachineOutput.ReadViews>().Any())
            Step(_look);
    }
}
