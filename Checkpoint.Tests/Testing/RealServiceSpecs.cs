using Checkpoint.Client;
using Checkpoint.Tests.Cluster;

namespace Checkpoint.Tests.Testing;

/// <summary>Three hosts keep the same contract.</summary>
[Collection(SharedClusterCollection.Name)]
[Trait("Category", "Long")]
public sealed class RealServiceSpecs(SharedCluster cluster) : ServiceContract
{
    protected override Task<(ICheckpointClient A, ICheckpointClient B)> ConnectAsync() =>
        Task.FromResult<(ICheckpointClient, ICheckpointClient)>((cluster.A.Client, cluster.B.Client));

    protected override void Pass(TimeSpan time)
    {
    }

    protected override DateTimeOffset NowOf() => TimeProvider.System.GetUtcNow();
}
