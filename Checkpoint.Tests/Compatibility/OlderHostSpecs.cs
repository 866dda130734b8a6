using System.Net;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Compatibility;

/// <summary>A starting host ends beside a host of the first release, and beside nothing else.</summary>
[Collection(nameof(DeadHosts))]
[Trait("Category", "Long")]
public sealed class OlderHostSpecs : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;
    private readonly int[] _ports = HostCluster.FreePorts(3);

    private static byte[][] OlderAnswers => [ReplayedHost.Frame("association"), ReplayedHost.Frame("region-found")];

    private IPEndPoint LastSeed => new(IPAddress.Loopback, _ports[2]);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory(DisplayName = "A host whose seed is of the first release says so and exits with 2")]
    [InlineData("secret")]
    [InlineData("tls")]
    [InlineData("insecure")]
    public async Task Older_seed(string protection)
    {
        using var authority = new TestAuthority(_directory, "authority");
        await using var older = new ReplayedHost(LastSeed, protection == "tls" ? authority.Issue("older") : null, OlderAnswers);
        string[] settings = protection switch
        {
            "tls" => ["akka.remote.dot-netty.tcp.enable-ssl=true", $"akka.remote.dot-netty.tcp.ssl.certificate.path={authority.Issue("new")}", $"checkpoint.tls.authority={authority.PemFile}"],
            "insecure" => ["checkpoint.insecure-network=on"],
            _ => [],
        };

        await using var host = new FileHost(Release.First, 1, _directory, _ports, settings);

        await AssertRefusedAsync(host, LastSeed);
    }

    [Fact(DisplayName = "So does a host whose journal names a running host of the first release that is no seed")]
    public async Task Older_host_in_the_view()
    {
        using var journal = await OldJournal.LoadAsync(Release.First, _directory);
        var at = new IPEndPoint(DeadHosts.Address, 4712);
        await using var older = new ReplayedHost(at, null, OlderAnswers);

        await using var host = new FileHost(Release.First, 1, _directory, _ports[..1]);

        await AssertRefusedAsync(host, at);
    }

    [Theory(DisplayName = "A host waits for a seed that is another Akka system or a stranger, and starts when that has gone")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task No_older_host(bool speaksAkka)
    {
        byte[][] answers = speaksAkka ? [ReplayedHost.Frame("association"), ReplayedHost.Frame("actor-not-found")] : ["HTTP/1.1 400 Bad Request\r\n\r\n"u8.ToArray()];
        var stranger = new ReplayedHost(LastSeed, null, answers);
        await using var host = new FileHost(Release.First, 1, _directory, _ports);

        await using (stranger)
            await host.LogsAsync("closes connections without answering");

        await host.ReadyAsync();
    }

    [Fact(DisplayName = "An older host that comes back neither stops a running cluster nor keeps a host from joining it")]
    public async Task Forgotten_host()
    {
        await using var running = new FileHost(Release.First, 1, _directory, _ports);
        await running.ReadyAsync();
        await using var older = new ReplayedHost(LastSeed, null, OlderAnswers);

        await using var joining = new FileHost(Release.First, 2, _directory, _ports);
        await joining.ReadyAsync();

        await running.RunAsync("status", "--expect", "2");
    }

    private static async Task AssertRefusedAsync(FileHost host, IPEndPoint older)
    {
        var end = await host.EndAsync();

        Assert.StartsWith($"the host at {older} is of an older release", end.Why, StringComparison.Ordinal);
        Assert.Equal(ExitCode.BadConfiguration, end.ExitCode);
    }
}
