using Checkpoint.Actors.Content;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Simulation;

namespace Checkpoint.Tests.Protocol;

/// <summary>Hosts and clients of two releases share memory on a machine whose two clocks differ, since it has been suspended.</summary>
public sealed class ShownClockTests
{
    private const long Suspended = 1_000_000;

    private readonly SimShown _shown = new(slots: 4);
    private readonly IncarnationId _checkpoint = new(Guid.NewGuid());

    [Fact(DisplayName = "A host states its lease by both clocks, so a client of an earlier release does not read beyond its end")]
    public void Earlier_client()
    {
        new ShownSections(_shown.Memory, slots: 4, time => time - Suspended).ServeUntil(Suspended + 500);

        Assert.Equal((500, Suspended + 500), (_shown.Memory.Read<long>(ShownLayout.UntilAt), _shown.Memory.Read<long>(ShownLayout.BootUntilAt)));
        Assert.Equal((long.MinValue, long.MaxValue), (BootClock.ToMonotonic(long.MinValue), BootClock.ToMonotonic(long.MaxValue)));
        Assert.InRange(BootClock.ToMonotonic(BootClock.Instance.GetTimestamp()), 1, TimeProvider.System.GetTimestamp());
    }

    [Fact(DisplayName = "A client reads under the lease of a host of an earlier release, which has CLOCK_MONOTONIC only, and counts a later suspend against it")]
    public void Earlier_host()
    {
        var table = new SectionTable(new(CreationFlags.WriteAllReplicas, 1024, 0, 4, 16, 16), 0);
        table.Apply(new ContentOp.CreateSection("id", AisTime.End, new byte[] { 7 }), 1, 5);
        _shown.Sections.Show(_checkpoint, "id"u8, table.Find("id"u8), 16);
        _shown.Memory.Write(ShownLayout.HasBootTimesAt, 0u);
        _shown.Memory.Write(ShownLayout.GivenAt, 90L);
        _shown.Memory.Write(ShownLayout.UntilAt, 500L);

        var reader = ShownReader.TryOpen(_shown.Memory, new At(Suspended + 100), monotonic: new At(100))!;

        Assert.Equal([7], reader.TryRead(_checkpoint, "id"u8, 0, ReadElement.Whole, new At(Suspended + 499))!);
        Assert.Null(reader.TryRead(_checkpoint, "id"u8, 0, ReadElement.Whole, new At(Suspended + 500)));
    }

    [Fact(DisplayName = "A client whose CLOCK_BOOTTIME is behind the host's, in another time namespace, does not use the memory")]
    public void Other_namespace()
    {
        _shown.Memory.Write(ShownLayout.BootGivenAt, 101L);

        Assert.Null(ShownReader.TryOpen(_shown.Memory, new At(100), monotonic: new At(Suspended)));
    }

    private sealed class At(long now) : TimeProvider
    {
        public override long GetTimestamp() => now;
    }
}
