using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>How long a host may be silent that has just come in: its own start takes its processor.</summary>
public sealed class ArrivalTests
{
    private static readonly MachineOptions Options = MachinePump.Options with { ArrivalPatience = 10 * AisTime.NanosecondsPerSecond };

    private readonly MachinePump _pump = new(3, Options, members: 2);

    public ArrivalTests()
    {
        _pump.Step(0, MachineInput.Arrived.Instance);
        _pump.Step(1, MachineInput.Arrived.Instance);
        _pump.Join(_pump.Hosts);
        Assert.Equal(3, _pump.Newest!.Hosts.Length);
    }

    [Fact(DisplayName = "A host that came in and falls silent before its start is over stays in the view, as long as its patience")]
    public void Starved()
    {
        _pump.CutOff.Add(2);
        _pump.Pass(TimeSpan.FromSeconds(6));
        Assert.Equal(3, _pump.Newest!.Hosts.Length);
        _pump.CutOff.Clear();
        _pump.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(3, _pump.Newest!.Hosts.Length);

        _pump.CutOff.Add(2);
        _pump.Pass(TimeSpan.FromSeconds(4));
        Assert.Equal([_pump.Hosts[0], _pump.Hosts[1]], _pump.Newest!.Hosts.AsEnumerable());
    }

    [Fact(DisplayName = "When its start is over a host is missed as soon as any other")]
    public void Arrived()
    {
        _pump.Step(2, MachineInput.Arrived.Instance);
        _pump.Pass(TimeSpan.FromSeconds(0.2));

        _pump.CutOff.Add(2);
        _pump.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(2, _pump.Newest!.Hosts.Length);
    }

    [Theory(DisplayName = "A host that is known dead, or has left, goes at once, however new it is")]
    [InlineData(false)]
    [InlineData(true)]
    public void Dead(bool hasLeft)
    {
        _pump.Step(0, hasLeft ? new MachineInput.Left(_pump.Hosts[2]) : new MachineInput.KnownDead(_pump.Hosts[2], "its port refuses connections"));
        _pump.Pass(TimeSpan.FromSeconds(0.5));

        Assert.Equal(2, _pump.Newest!.Hosts.Length);
    }
}
