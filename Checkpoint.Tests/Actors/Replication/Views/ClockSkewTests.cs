using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Checkpoint.Tests.Actors.Replication;

namespace Checkpoint.Tests.Actors.Views;

public sealed class ClockSkewTests
{
    private const long Millisecond = AisTime.NanosecondsPerMillisecond;
    private const long Second = AisTime.NanosecondsPerSecond;

    private static readonly HostId Other = new("other:1", 7);

    [Fact(DisplayName = "The fastest of the last answers counts, wherever on its way the time went; a clock that was set is known after eight answers")]
    public void Estimate()
    {
        var skew = new ClockSkew();
        Assert.Null(skew.Best);

        // The other clock shows 30 s more. An answer of 100 ms whose way back took all of it is 50 ms wrong, and may be so wrong.
        skew.Add(sentAt: 0, theirWall: 1_030 * Second, now: 100 * Millisecond, ourWall: (1_000 * Second) + (100 * Millisecond));
        Assert.Equal(new ClockSkew.Sample((30 * Second) - (50 * Millisecond), 50 * Millisecond), skew.Best);

        skew.Add(sentAt: 0, theirWall: (1_031 * Second) + (1 * Millisecond), now: 2 * Millisecond, ourWall: (1_001 * Second) + (2 * Millisecond));
        Assert.Equal(new ClockSkew.Sample(30 * Second, 1 * Millisecond), skew.Best);

        for (var answers = 1; answers < ClockSkew.SamplesMax; answers++)
        {
            Assert.Equal(30 * Second, skew.Best!.Offset);
            skew.Add(0, 1_000 * Second, 4 * Millisecond, (1_000 * Second) + (2 * Millisecond));
        }

        skew.Add(0, 1_000 * Second, 4 * Millisecond, (1_000 * Second) + (2 * Millisecond));
        Assert.Equal(new ClockSkew.Sample(0, 2 * Millisecond), skew.Best);
    }

    [Fact(DisplayName = "A clock more than a second off is warned of once, and told of once when it is right; within ten minutes not again")]
    public void Lines()
    {
        var (context, skew, lines) = (new MachineContext(new HostId("own:1", 1), MachinePump.Options, 1), new ClockSkew(), new List<string>());
        var watch = new SkewWatch(context);

        Assert.Empty(LinesOf(0, 900 * Millisecond, answers: 20));
        Assert.Equal(
            ["Warning: the clock of other:1#7 is 1.500 s behind this host's: sections expire by the primary's clock; nothing else is affected"],
            LinesOf(1 * Second, -1_500 * Millisecond, answers: 20));
        Assert.Empty(LinesOf(2 * Second, -950 * Millisecond, answers: 20));
        Assert.Equal(["Info: the clock of other:1#7 is right again: 0.100 s ahead of this host's"], LinesOf(3 * Second, 100 * Millisecond, answers: 20));
        Assert.Empty(LinesOf(4 * Second, 5 * Second, answers: 20));
        Assert.Single(LinesOf(SkewWatch.QuietFor + (2 * Second), 5 * Second, answers: 20));

        List<string> LinesOf(long now, long offset, int answers)
        {
            List<MachineOutput> outputs = [];
            context.Begin(now, 0, outputs);
            for (var answer = 0; answer < answers; answer++)
            {
                skew.Add(now, offset, now, 0);
                watch.Look(Other, skew);
            }

            return [.. outputs.OfType<MachineOutput.Log>().Select(log => $"{log.Level}: {log.Text}")];
        }
    }

    [Fact(DisplayName = "A machine knows the wall clocks of the others, and takes them for no reason to do anything else")]
    public void In_the_status()
    {
        var pump = new MachinePump(3);
        var checkpoint = pump.Create(0, new CreationAttributes(CreationFlags.WriteAllReplicas, 1 << 20, 0, 64, 1 << 20, 64));
        var view = pump.Newest!.Number;
        pump.WallAhead = host => host * 30 * Second;
        pump.Pass(TimeSpan.FromSeconds(2));

        Assert.Equal(
            [(pump.Hosts[0], -30 * Second), (pump.Hosts[2], 30 * Second)],
            pump.Machines[1].Status().Clocks.Select(clock => (clock.Host, clock.Offset)));
        Assert.Equal(AisStatus.Ok, pump.Change(2, checkpoint, new ContentOp.CreateSection(new SectionId("s"), AisTime.End, default)).Status);
        Assert.Equal(view, pump.Newest!.Number);
    }
}
