using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Journal;

[Trait("Category", "Long")]
public sealed class EtcdLearnerSpecs : IAsyncLifetime
{
    // etcd would otherwise take no new member during its first 5 s.
    private readonly TestEtcd _etcd = new() { Options = ["--strict-reconfig-check=false"] };

    public Task InitializeAsync() => _etcd.InitializeAsync();

    public Task DisposeAsync() => _etcd.DisposeAsync();

    [Fact(DisplayName = "A member of etcd that an interrupted install has left as a learner counts as missing")]
    public async Task Learner()
    {
        var (members, endpoint) = await _etcd.StartLearnerAsync();
        using var learner = members;
        await using var cluster = HostCluster.Of(1);
        cluster.Settings.AddRange(_etcd.Settings.Select(setting => setting.Replace("]", $",\"https://{endpoint.Authority}\"]")));

        await cluster.StartAllAsync();

        await cluster.ShowsAsync(0, $"{endpoint.Authority} (it is a learner");
    }
}
