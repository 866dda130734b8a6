using Checkpoint.Actors.Content;
using Checkpoint.Protocol;
using Checkpoint.Simulation;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>Programs read what a host shows while it writes there: on real threads, since the simulation's reads are between its steps.</summary>
public sealed class ShownRaceTests
{
    private const int Versions = 30_000;

    private static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 1024, 0, 4, ShownLayout.DataMaxBytes, 16);

    [Fact(DisplayName = "Nobody reads half a section, nor one that was hidden before he began")]
    public async Task Torn_or_stale()
    {
        var shown = new SimShown(slots: 4);
        var (checkpoint, id) = (new IncarnationId(Guid.NewGuid()), new SectionId("s"));
        var acknowledged = 0;
        shown.Sections.ServeUntil(long.MaxValue);

        var readers = Enumerable.Range(0, 2).Select(_ => Task.Factory.StartNew(Read, TaskCreationOptions.LongRunning)).ToArray();
        for (var version = 1; version <= Versions; version++)
        {
            var table = new SectionTable(Attributes, 0);
            table.Apply(new ContentOp.CreateSection(id, AisTime.End, Content(version)), 1, 0);
            shown.Sections.Hide(checkpoint, new ContentOp.DeleteSection(id));
            Volatile.Write(ref acknowledged, version);
            shown.Sections.Show(checkpoint, id.Bytes.Span, table.Find(id.Bytes.Span), Attributes.MaxSectionSize);
        }

        Assert.All(await Task.WhenAll(readers), found => Assert.True(found > 0, "nothing was ever read"));

        int Read()
        {
            var found = 0;
            for (var least = 0; least < Versions || found == 0; least = Volatile.Read(ref acknowledged))
            {
                if (shown.TryRead(checkpoint, id, now: 0) is not { } data)
                    continue;
                var version = BitConverter.ToInt32(data);
                Assert.InRange(version, least, Versions);
                Assert.Equal(Content(version), data);
                found++;
            }

            return found;
        }
    }

    /// <summary>Every four bytes are the version, and so is its length.</summary>
    private static byte[] Content(int version)
    {
        var content = new int[(version % 500) + 1];
        Array.Fill(content, version);
        return System.Runtime.InteropServices.MemoryMarshal.AsBytes<int>(content).ToArray();
    }
}
