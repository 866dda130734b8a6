using System.Text;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Simulation;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>Which sections a host shows, and until when; that what it shows is right at every moment is the simulation's to judge.</summary>
public sealed class ShownSectionsTests
{
    private readonly SimShown[] _shown = [new(64), new(64)];
    private readonly MachinePump _pump;

    public ShownSectionsTests() => _pump = new MachinePump(2, shown: [.. _shown.Select(shown => shown.Sections)]);

    [Fact(DisplayName = "What an iteration comes by is shown where the host answers by itself: on every host of a synchronous checkpoint, on the active one of an asynchronous")]
    public void Iteration()
    {
        var synchronous = Create(CreationFlags.WriteAllReplicas, "s1", "s2");
        var asynchronous = Create(CreationFlags.WriteActiveReplica, "s1", "s2");

        Describe(0, synchronous, "s1");
        Assert.Null(Look(0, synchronous, "s1")); // Nobody walks over one section.
        foreach (var host in (int[])[0, 1])
        {
            Describe(host, synchronous, "s1", "s2", "absent");
            Describe(host, asynchronous, "s1", "s2");
        }

        Assert.Equal(("s1", "s2", null), (Look(0, synchronous, "s1"), Look(1, synchronous, "s2"), Look(0, synchronous, "absent")));
        Assert.Equal(("s1", null), (Look(0, asynchronous, "s1"), Look(1, asynchronous, "s1")));
    }

    [Theory(DisplayName = "A read of one section fills the cache also when the agent answers it, as it does on a busy host")]
    [InlineData(CreationFlags.WriteAllReplicas)]
    [InlineData(CreationFlags.WriteActiveReplica)]
    public void Read_by_the_agent(CreationFlags flags)
    {
        var checkpoint = Create(flags, "s1", "s2", "s3");
        ReadElement Whole(string id) => new(new SectionId(id), 0, ReadElement.Whole);

        Assert.Equal(AisStatus.Ok, _pump.Read(0, checkpoint, Whole("s1")).Status);
        Assert.Equal(AisStatus.Ok, _pump.Read(0, checkpoint, Whole("s2"), Whole("s3")).Status);

        Assert.Equal("s1", Look(0, checkpoint, "s1"));
        Assert.Null(Look(0, checkpoint, "s2")); // Clients never read a vector from the cache.
    }

    [Fact(DisplayName = "A change hides its sections on every host before it is acknowledged, and no others; without a lease nothing is shown")]
    public void Changes()
    {
        var checkpoint = Create(CreationFlags.WriteAllReplicas, "s1", "s2");
        Describe(0, checkpoint, "s1", "s2");
        Describe(1, checkpoint, "s1", "s2");

        Assert.Equal(AisStatus.Ok, _pump.Change(0, checkpoint, new ContentOp.SetExpiration(new SectionId("s1"), AisTime.End - 1)).Status);

        foreach (var host in (int[])[0, 1])
            Assert.Equal((null, "s2"), (Look(host, checkpoint, "s1"), Look(host, checkpoint, "s2")));
        Assert.Null(_shown[0].TryRead(checkpoint, new SectionId("s2"), _pump.Now + MachinePump.Options.Lease));
    }

    [Fact(DisplayName = "An active replica that gives its place up shows nothing of the checkpoint from then on, and goes on with others")]
    public void Hand_over()
    {
        var (moved, kept) = (Create(CreationFlags.WriteActiveReplica, "s1", "s2"), Create(CreationFlags.WriteActiveReplicaWeak, "s1", "s2"));
        foreach (var checkpoint in new[] { moved, kept })
            Describe(0, checkpoint, "s1", "s2");

        Assert.Equal(AisStatus.Ok, _pump.Ask<ReplicaAgentProtocol.Done>(0, (number, deadline) => new ReplicaAgentProtocol.Control(
            number, moved, new ControlBody.SetActive(_pump.Hosts[1]), deadline)).Status);

        Assert.Equal((null, "s1"), (Look(0, moved, "s1"), Look(0, kept, "s1")));
    }

    [Theory(DisplayName = "A vector hides all that it writes, however long it is")]
    [InlineData(2)]
    [InlineData(ShownLayout.Stamps + 1)]
    public void Vector(int elements)
    {
        var checkpoint = Create(CreationFlags.WriteAllReplicas, "s1", "s2", "s3");
        Describe(1, checkpoint, "s1", "s2", "s3");
        Describe(1, checkpoint, "s1", "s2", "s3"); // In the places that they have.
        var vector = Enumerable.Range(0, elements).Select(index => new WriteElement(new SectionId(index % 2 == 0 ? "s1" : "s2"), 0, new byte[] { 65 })).ToArray();

        Assert.Equal(AisStatus.Ok, _pump.Change(0, checkpoint, new ContentOp.Write(vector)).Status);

        Assert.Equal((null, null), (Look(1, checkpoint, "s1"), Look(1, checkpoint, "s2")));
        Describe(1, checkpoint, "s1", "s2");
        Assert.Equal("A1", Look(1, checkpoint, "s1"));
    }

    [Fact(DisplayName = "A range that a profile may refuse is the host's to answer")]
    public void Ranges()
    {
        var checkpoint = Create(CreationFlags.WriteAllReplicas, "s1", "0123456789");
        Describe(0, checkpoint, "s1", "0123456789");

        Assert.Equal("345", Look(0, checkpoint, "0123456789", 3, 3));
        Assert.Equal("89", Look(0, checkpoint, "0123456789", 8, 8));
        Assert.Equal("", Look(0, checkpoint, "0123456789", 10));
        Assert.Null(Look(0, checkpoint, "0123456789", 11));
        Assert.Null(Look(0, checkpoint, "0123456789", 0, 0));
        Assert.Null(Look(0, checkpoint, "0123456789", 8, 9)); // Beyond max-section-size.
        Assert.Null(Look(0, checkpoint, "0123456789", long.MaxValue, long.MaxValue));
    }

    /// <summary>With sections whose content is their id.</summary>
    private IncarnationId Create(CreationFlags flags, params string[] sections)
    {
        var checkpoint = _pump.Create(0, new CreationAttributes(flags, 1024, 0, 8, 16, 16), $"safCkpt={flags}");
        foreach (var section in sections)
            Assert.Equal(AisStatus.Ok, _pump.Change(0, checkpoint, new ContentOp.CreateSection(new SectionId(section), AisTime.End, Encoding.ASCII.GetBytes(section))).Status);
        return checkpoint;
    }

    private void Describe(int host, IncarnationId checkpoint, params string[] sections) => Assert.Equal(
        AisStatus.Ok, _pump.Query(host, checkpoint, new QueryBody.DescribeSections([.. sections.Select(section => new SectionId(section))])).Status);

    private string? Look(int host, IncarnationId checkpoint, string section, long offset = 0, long size = ReadElement.Whole) =>
        _shown[host].TryRead(checkpoint, new SectionId(section), _pump.Now, offset, size) is { } data ? Encoding.ASCII.GetString(data) : null;
}
