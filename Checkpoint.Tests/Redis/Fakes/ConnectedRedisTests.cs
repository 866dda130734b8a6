using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>The base of tests that begin with a fake cluster and a client of its first host.</summary>
public abstract class ConnectedRedisTests(int size = 1, params string[] settings) : IAsyncLifetime
{
    private protected FakeRedisCluster Cluster { get; } = new(size, settings);

    private protected RespClient Client { get; private set; } = null!;

    private protected FakeRedisHost Host => Cluster.Hosts[0];

    public async Task InitializeAsync() => Client = await Cluster.ConnectAsync();

    public Task DisposeAsync()
    {
        Client.Dispose();
        Cluster.Dispose();
        return Task.CompletedTask;
    }
}
