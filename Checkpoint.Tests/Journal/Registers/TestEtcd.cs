using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Journal;

/// <summary>Three members of a real etcd on loopback, with the certificates of <c>checkpoint certs init</c>. test.sh installs it.</summary>
public sealed class TestEtcd : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("cket-").FullName;

    public EtcdMembers Members { get; private set; } = null!;

    /// <summary>More options of each member.</summary>
    public IReadOnlyList<string> Options { get; init; } = [];

    public IReadOnlyList<string> Settings =>
    [
        .. Members.Settings, $"checkpoint.journal.etcd.certificate={FileOf("127.0.0.1.pem")}", $"checkpoint.journal.etcd.key={FileOf("127.0.0.1.key")}",
        $"checkpoint.journal.etcd.authority={FileOf("authority.pem")}",
    ];

    public async Task InitializeAsync()
    {
        Assert.Equal(0, (await CliRun.OfAsync("certs", "init", FileOf(""), "--host", "127.0.0.1")).ExitCode);
        EtcdMembers.Place[] places = [.. HostCluster.FreePorts(9).Chunk(3).Select(ports => new EtcdMembers.Place("127.0.0.1", ports, FileOf("127.0.0.1.pem"), FileOf("127.0.0.1.key")))];
        Members = new(_directory, places, FileOf("authority.pem"))
        {
            Options = ["--heartbeat-interval=100", "--election-timeout=1000", .. Options],
        };
        await Members.StartAsync(default);
    }

    /// <summary>A member that has started as an empty cluster of its own. The caller disposes of it.</summary>
    public async Task<(EtcdMembers Members, Uri Endpoint)> StartStrayAsync()
    {
        var place = new EtcdMembers.Place("127.0.0.1", HostCluster.FreePorts(3), FileOf("127.0.0.1.pem"), FileOf("127.0.0.1.key"));
        var stray = new EtcdMembers(Path.Combine(_directory, "stray"), [place], FileOf("authority.pem"));
        await stray.StartAsync(default);
        return (stray, new(place.ClientUrl));
    }

    /// <summary>A fourth member, which has joined as a learner. The caller disposes of it.</summary>
    public async Task<(EtcdMembers Members, Uri Endpoint)> StartLearnerAsync()
    {
        var place = new EtcdMembers.Place("127.0.0.1", HostCluster.FreePorts(3), FileOf("127.0.0.1.pem"), FileOf("127.0.0.1.key"));
        await Members.ControlAsync(["member", "add", "learner", "--learner", $"--peer-urls={place.PeerUrl}"], default);
        var learner = new EtcdMembers(Path.Combine(_directory, "learner"), [place], FileOf("authority.pem"))
        {
            Options = ["--name=learner", $"--initial-cluster={Members.Cluster},learner={place.PeerUrl}", "--initial-cluster-state=existing"],
        };
        await learner.StartAsync(default);
        return (learner, new(place.ClientUrl));
    }

    public Task DisposeAsync()
    {
        Members?.Dispose();
        Directory.Delete(_directory, recursive: true);
        return Task.CompletedTask;
    }

    private string FileOf(string name) => Path.Combine(_directory, "tls", name);
}
