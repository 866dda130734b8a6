using Checkpoint.Actors.Content;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Actors.Replication;

public sealed class TrackingTests
{
    private const int Sections = 3_000;

    private static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 1 << 20, 0, 100_000, 64, 16);

    [Theory(DisplayName = "What was missed in a large checkpoint is looked up in slices, while others write: what is told then and what follows leave nothing out and nothing twice")]
    [InlineData(0)]
    [InlineData(1)]
    public void Slices(int host)
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Attributes);
        for (var section = 0; section < Sections; section++)
            Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.CreateSection(Id(section), AisTime.End, new byte[1])).Status);
        var before = pump.Status(0, checkpoint).Position;
        var slices = 0;
        var written = 0;
        pump.Stepping = (at, input) =>
        {
            if (at != host || input is not MachineInput.Continue || written >= 10)
                return;
            slices++;
            pump.Give(1 - host, new Change(
                pump.NextNumber(), checkpoint, new SessionId(Guid.Empty), 7, new ContentOp.Overwrite(Id(written++), new byte[2]), pump.Now + AisTime.NanosecondsPerSecond));
        };

        var tracked = pump.Ask<Tracked>(host, (number, _) => new TrackFrom(number, checkpoint, before - 5));
        pump.Pass(TimeSpan.FromSeconds(1));

        Assert.InRange(slices, 2, Sections);
        var told = tracked.Missed!.Select(one => one.Position).Order().Concat(pump.Pushed.Cast<Update>().Select(update => update.Position)).ToList();
        Assert.Equal(Enumerable.Range((int)before - 4, 5 + written).Select(position => (long)position), told);
    }

    [Fact(DisplayName = "Who has missed more than can be told in one answer is told so")]
    public void Too_much()
    {
        var pump = new MachinePump(1);
        var checkpoint = pump.Create(0, Attributes);
        for (var section = 0; section <= MissedChanges.CountMax; section++)
            Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.CreateSection(Id(section), AisTime.End, default)).Status);

        Assert.Null(pump.Ask<Tracked>(0, (number, _) => new TrackFrom(number, checkpoint, 1)).Missed);
        Assert.Equal(MissedChanges.CountMax, pump.Ask<Tracked>(0, (number, _) => new TrackFrom(number, checkpoint, 2)).Missed!.Count);
    }

    private static SectionId Id(int section) => new($"s{section}");
}
