using Checkpoint.Protocol;

namespace Checkpoint.Tests.Cluster;

[Collection(SharedClusterCollection.Name)]
public sealed class ComparisonSpec(SharedCluster cluster)
{
    [Fact(DisplayName = "Replicas have one digest while writes go on; a flipped bit on one host is found and counted")]
    public async Task Flipped_bit()
    {
        await using var checkpoint = await cluster.A.OpenAsync("safCkpt=compared", new CreationAttributes(CreationFlags.WriteAllReplicas, 0, 0, 4, 1024, 16));
        await checkpoint.SetAsync("still", new byte[100]);
        var writing = Task.Run(async () =>
        {
            for (var number = 0; number < 200; number++)
                await checkpoint.SetAsync("busy", BitConverter.GetBytes(number));
        });
        do
        {
            var same = await CompareAsync(checkpoint);
            Assert.Equal(["A", "B", "C"], same.Replicas.Select(replica => replica.NodeName));
            Assert.False(same.Differ);
        }
        while (!writing.IsCompleted);
        await writing;
        Assert.Equal(0, cluster.Hosts[1].Node.Services.Counters.ReplicaDifferences());

        cluster.Hosts[2].Node.Services.Machine!.Machine.Replicas.Peek(checkpoint.Incarnation)!.Table!.Records.Find(new("still"u8)).Value[^1] ^= 1;
        var different = await CompareAsync(checkpoint);

        Assert.True(different.Differ);
        Assert.Equal(different.Replicas[0].Digest, different.Replicas[1].Digest);
        Assert.NotEqual(0, cluster.Hosts[1].Node.Services.Counters.ReplicaDifferences());
    }

    private async Task<SessionProtocol.ReplicasCompared> CompareAsync(ICheckpoint checkpoint) =>
        await cluster.B.Client.Calls.CallAsync<SessionProtocol.ReplicasCompared>(new SessionProtocol.CompareReplicas(checkpoint.Incarnation), default);
}
