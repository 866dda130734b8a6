using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>A host at rest ticks for heartbeats only, and misses nothing by it. The simulation rests, too.</summary>
public sealed class RestTests
{
    private static readonly CreationAttributes Synchronous = new(CreationFlags.WriteAllReplicas, 1 << 20, 0, 64, 1 << 20, 64);
    private static readonly SectionId Section = new("s");

    [Fact(DisplayName = "Without calls a host ticks once a heartbeat; a call ends the rest at once")]
    public void Ticks()
    {
        var (pump, checkpoint) = Start();
        var ticks = new int[3];
        pump.Stepping = (host, input) => ticks[host] += input is MachineInput.Tick ? 1 : 0;

        pump.Pass(75 * TimeSpan.FromMilliseconds(10));

        Assert.All(ticks, count => Assert.InRange(count, 9, 11));
        Assert.Equal(AisStatus.Ok, pump.Change(1, checkpoint, new ContentOp.Overwrite(Section, new byte[] { 2 })).Status);
        Assert.Equal(long.MinValue, pump.Machines[0].NextTickAt);
    }

    [Fact(DisplayName = "A section expires at the first look after its time")]
    public void Expiry()
    {
        var (pump, checkpoint) = Start();
        pump.Change(1, checkpoint, new ContentOp.SetExpiration(Section, pump.WallNow + AisTime.NanosecondsPerSecond));
        pump.Pass(TimeSpan.FromMilliseconds(980));
        Assert.Equal(1, pump.Status(0, checkpoint).Sections);

        pump.Pass(TimeSpan.FromMilliseconds(75));

        Assert.Equal(0, pump.Status(0, checkpoint).Sections);
    }

    [Fact(DisplayName = "A host that falls silent is left out as soon as its silence counts")]
    public void Silence()
    {
        var (pump, _) = Start();
        pump.CutOff.Add(2);
        var cutAt = pump.Now;
        while (pump.Newest!.Hosts.Length == 3)
            pump.Pass(TimeSpan.FromMilliseconds(5));

        Assert.InRange(pump.Now - cutAt, MachinePump.Options.Detection - MachinePump.Options.Heartbeat, MachinePump.Options.Detection + (2 * MachinePump.Options.TickInterval));
    }

    private static (MachinePump Pump, IncarnationId Checkpoint) Start()
    {
        var pump = new MachinePump(3);
        var checkpoint = pump.Create(0, Synchronous);
        pump.Change(0, checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[] { 1 }));
        pump.Pass(TimeSpan.FromSeconds(1));
        return (pump, checkpoint);
    }
}
