using Checkpoint.Client;
using Checkpoint.Hosting;
using Checkpoint.Testing;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Api;

/// <summary>What the service tells an application about checkpoints, field by field.</summary>
public sealed class DescriptionTests
{
    [Fact(DisplayName = "The list, the description and the sections of a checkpoint have its values")]
    public async Task List_and_describe()
    {
        var clock = new FakeTimeProvider(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));
        await using var service = new FakeCheckpointService(clock);
        await using var client = await service.ConnectAsync();
        var attributes = new CheckpointAttributes { Flags = CreationFlags.WriteActiveReplica, MaxSections = 4 };
        await using var checkpoint = await client.OpenOrCreateAsync("safCkpt=described", attributes);
        await checkpoint.SetAsync("a", new byte[5]);

        var info = Assert.Single(await client.ListAsync());
        Assert.Equal(
            (checkpoint.Incarnation, attributes.Flags, 1, 5, client.HostName, false),
            (info.Incarnation, info.Flags, info.SectionCount, info.UsedBytes, info.Orderer, info.IsSetAside));
        var details = await client.DescribeAsync(info.Name);
        Assert.Equal((checkpoint.Name, checkpoint.Incarnation, attributes, clock.GetUtcNow()), (details.Name, details.Incarnation, details.Attributes, details.Created));
        Assert.Equal(
            (1, 0, 5, (await checkpoint.ReadSectionAsync("a")).Position.Sequence, client.HostName, false),
            (details.SectionCount, details.CorruptedSections, details.UsedBytes, details.Position, details.Orderer, details.IsSetAside));
        var replica = Assert.Single(details.Replicas);
        Assert.Equal((client.HostName, true, true), (replica.NodeName, replica.IsActive, replica.IsFull));
        Assert.False(Assert.Single(await checkpoint.SectionsAsync().CollectAsync()).IsCorrupted);
    }

    [Fact(DisplayName = "A name equals another of the same bytes, and no other object")]
    public void Names_as_objects()
    {
        object name = new CheckpointName("safCkpt=a");

        Assert.Equal((true, false, false), (name.Equals(new CheckpointName("safCkpt=a"u8)), name.Equals(new CheckpointName("safCkpt=b")), name.Equals("safCkpt=a")));
    }

    [Fact(DisplayName = "The address of an embedded host is a contact point for clients")]
    public async Task Address_of_a_host()
    {
        var directory = Directory.CreateTempSubdirectory("ckpt-address-");
        await using (var host = await CheckpointHost.StartAsync(new() { NodeName = "inside", DataDirectory = directory.FullName }))
        await using (var client = await CheckpointClient.ConnectAsync(new() { ContactPoints = [host.Address], SecretFile = Path.Combine(directory.FullName, "secret") }))
            Assert.Equal("inside", client.HostName);
        directory.Delete(recursive: true);
    }
}
