using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Tests.Actors.Replication;

namespace Checkpoint.Tests.Actors.Views;

public sealed class ClusterIdentityTests
{
    [Fact(DisplayName = "The first view makes the cluster's identity, and every later one keeps it")]
    public void Kept()
    {
        var pump = new MachinePump(2, members: 1);
        var first = pump.Newest!;
        Assert.NotEqual(Guid.Empty, first.Cluster);

        pump.Join(pump.Hosts);

        Assert.True(pump.Newest!.Number > first.Number);
        Assert.Equal(first.Cluster, pump.Newest.Cluster);
    }

    [Fact(DisplayName = "A row of another cluster's journal is passed over, with one line, however high its number")]
    public void Foreign_row()
    {
        var pump = new MachinePump(2);
        var own = pump.Newest!;
        List<MachineOutput> outputs = [];
        var foreign = new View(own.Number + 10, [pump.Hosts[0]], [own.Number + 10], [], [], pump.Hosts[0]) { Cluster = Guid.NewGuid() };

        for (var time = 0; time < 3; time++)
            pump.Machines[1].Step(new MachineInput.FromHost(pump.Hosts[0], new HostMessage.Row(foreign.Number, foreign)), pump.Now, pump.WallNow, outputs);

        Assert.Single(outputs.OfType<MachineOutput.Log>(), log => log.Text.Contains("it is ignored", StringComparison.Ordinal));
        Assert.Equal(own.Number, pump.Machines[1].Status().ViewNumber);
        Assert.DoesNotContain(outputs, output => output is MachineOutput.Publish { Event: ReplicaAgentProtocol.LeftOut });
    }
}
