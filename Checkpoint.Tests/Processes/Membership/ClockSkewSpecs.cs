using System.Text.Json;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using static Checkpoint.Tests.Cluster.Samples;

namespace Checkpoint.Tests.Processes;

/// <summary>Three real hosts, whose clocks are right, 30 s ahead and 30 s behind. Whatever is no absolute time works as ever.</summary>
[Trait("Category", "Long")]
public sealed class ClockSkewSpecs(SkewedHosts skewed) : IClassFixture<SkewedHosts>
{
    private const int Right = SkewedHosts.Right, Ahead = SkewedHosts.Ahead, Behind = SkewedHosts.Behind;

    /// <summary>So many that some have their entity on each host.</summary>
    private const int NamesAtEach = 8;

    private static readonly TimeSpan Skew = SkewedHosts.Skew;

    /// <summary>A call that needs more than this has met a deadline of another clock.</summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan FailoverMax = TimeSpan.FromSeconds(15);

    /// <summary>By how much a heartbeat's way may mislead one host about the clock of another.</summary>
    private static readonly TimeSpan EarlyMax = TimeSpan.FromSeconds(0.5);

    /// <summary>Where this is skipped, the other specs of the class run with skewed wall clocks only.</summary>
    [TimeNamespaceFact(DisplayName = "The monotonic clocks of the hosts differ too")]
    public void Monotonic_clocks() =>
        Assert.Equal(3, skewed.Hosts.Select(host => File.ReadAllText($"/proc/{host.Pid}/timens_offsets")).Distinct().Count());

    [Fact(DisplayName = "Clocks 30 s apart: open, write, read, synchronize, unlink and close work from each host, with names whose entities live on each")]
    public async Task Calls()
    {
        var (cluster, hosts) = (skewed.Cluster, skewed.Hosts);
        var applications = await Task.WhenAll(hosts.Select(host => Application.AtAsync(host, CallTimeout)));
        foreach (var application in applications)
        {
            var other = applications[(Array.IndexOf(applications, application) + 1) % 3];
            for (var index = 0; index < NamesAtEach; index++)
            {
                var name = Name("skewed");
                var isAsynchronous = index % 2 == 1;
                await using var written = await application.Client.OpenOrCreateAsync(
                    name, CheckpointAttributes.Of(Attributes(isAsynchronous ? CreationFlags.WriteActiveReplica : CreationFlags.WriteAllReplicas)));
                await written.CreateSectionAsync(Section(1), Bytes("here"));
                await using var read = await other.Client.OpenAsync(name);
                Assert.Equal("here", Text(await read.ReadAsync(Section(1))));
                if (isAsynchronous)
                    await read.SynchronizeAsync();
                await read.SetRetentionAsync(TimeSpan.FromMinutes(5));
                await other.Client.UnlinkAsync(name);
                Assert.Equal(AisStatus.NotExist, await Application.StatusOfAsync(async () => await application.Client.OpenAsync(name)));
            }
        }

        foreach (var application in applications)
            await application.DisposeAsync();
        HostLogs.AssertGood(cluster);
    }

    [Fact(DisplayName = "Clocks 30 s apart: after SIGKILL of a host calls go on, and a retention ends after its duration, whoever counted it first")]
    [Trait("Category", "Release")]
    public async Task Kill()
    {
        var retention = TimeSpan.FromSeconds(25);
        await using var cluster = HostCluster.Of(3);
        var hosts = await SkewedHosts.StartAsync(cluster);
        await using var application = await Application.AtAsync(hosts[Right], CallTimeout);
        await using var kept = await application.Client.OpenOrCreateAsync(Name("kept"), CheckpointAttributes.Of(Attributes()));
        Dictionary<string, (long NotBefore, long NotAfter)> closed = [];
        for (var index = 0; index < 2 * NamesAtEach; index++)
        {
            var name = Name("retained");
            var opened = await application.Client.OpenOrCreateAsync(name, CheckpointAttributes.Of(Attributes(retention: retention)));
            var before = TimeProvider.System.GetTimestamp();
            await opened.DisposeAsync();
            closed.Add(name.ToString(), (before, TimeProvider.System.GetTimestamp()));
        }

        hosts[Behind].Kill();
        Assert.Equal(137, await hosts[Behind].ExitCodeAsync());
        await Application.PatientlyAsync(() => new ValueTask(kept.CreateSectionAsync(Section(1), Bytes("on")).AsTask()));

        var administrator = new Administrator(cluster.SocketPath(Right));
        while (closed.Count > 0)
        {
            var asked = TimeProvider.System.GetTimestamp();
            var there = (await administrator.NamesAsync()).ToHashSet();
            var answered = TimeProvider.System.GetTimestamp();
            foreach (var (name, (notBefore, notAfter)) in closed.ToList())
            {
                // Those of the dead host are ended when they have a new home.
                var late = TimeProvider.System.GetElapsedTime(notAfter, asked) - retention;
                var early = retention - TimeProvider.System.GetElapsedTime(notBefore, answered);
                Assert.True(there.Contains(name) ? late < FailoverMax : early < EarlyMax, $"{name} is {(there.Contains(name) ? "there" : "gone")}, {late} after its end");
                if (!there.Contains(name))
                    closed.Remove(name);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(300), TimeProvider.System);
        }
    }

    [Fact(DisplayName = "Clocks 30 s apart: sections expire by the clock of the host that orders")]
    public async Task Expirations()
    {
        var (cluster, hosts) = (skewed.Cluster, skewed.Hosts);
        await using var atAhead = await Application.AtAsync(hosts[Ahead], CallTimeout);
        await using var atBehind = await Application.AtAsync(hosts[Behind], CallTimeout);
        await using var byAhead = await atAhead.Client.OpenOrCreateAsync(Name("ahead"), CheckpointAttributes.Of(Attributes()));
        await using var byBehind = await atBehind.Client.OpenOrCreateAsync(Name("behind"), CheckpointAttributes.Of(Attributes()));
        await using var seen = await atBehind.Client.OpenAsync(byAhead.Name);

        await seen.CreateSectionAsync(Section(1), Bytes("soon"), TimeProvider.System.GetUtcNow() + (Skew / 2));
        await byBehind.CreateSectionAsync(Section(1), Bytes("late"), TimeProvider.System.GetUtcNow() - (Skew / 2));

        await Eventually.TrueAsync(
            "it has expired by the orderer's clock",
            async () => await Application.StatusOfAsync(async () => await seen.ReadAsync(Section(1))) == AisStatus.NotExist,
            patience: Skew / 3);
        Assert.Equal("late", Text(await byBehind.ReadAsync(Section(1))));
    }

    [Fact(DisplayName = "Clocks 30 s apart: status says by how much, doctor finds it, and each host's log says it once for each of the others")]
    public async Task Status()
    {
        var (cluster, hosts) = (skewed.Cluster, skewed.Hosts);
        var administrator = new Administrator(cluster.SocketPath(Ahead));

        await Eventually.TrueAsync("both are measured", async () => (await administrator.ClocksAsync()).Values.All(offset => offset is not null));
        var clocks = await administrator.ClocksAsync();

        Assert.InRange(clocks[hosts[Right].Name]!.Value, -Skew - TimeSpan.FromMilliseconds(500), -Skew + TimeSpan.FromMilliseconds(500));
        Assert.InRange(clocks[hosts[Behind].Name]!.Value, (-2 * Skew) - TimeSpan.FromMilliseconds(500), (-2 * Skew) + TimeSpan.FromMilliseconds(500));
        Assert.Equal(TimeSpan.Zero, clocks[hosts[Ahead].Name]);
        Assert.Matches(@"^the clocks of the hosts are (59|60)\.\d s apart: .*\n  next: run chrony", (await CliRun.OfAsync("doctor", "--socket", cluster.SocketPath(Ahead))).Out);
        foreach (var host in hosts)
        {
            await host.LineAsync("warning of a clock", line => line.Contains("clock of"));
            Assert.Equal(2, host.Log.Count(line => line.Contains("clock of")));
        }
    }
}

/// <summary>
/// Three hosts of a cluster, whose wall clocks are right, 30 s ahead and 30 s behind. Their monotonic clocks differ by hours, as those of machines
/// do that were started at different times.
/// </summary>
public sealed class SkewedHosts : IAsyncLifetime
{
    public const int Right = 0, Ahead = 1, Behind = 2;

    public static readonly TimeSpan Skew = TimeSpan.FromSeconds(30);

    public HostCluster Cluster { get; } = HostCluster.Of(3);

    public IReadOnlyList<HostUnderTest> Hosts { get; private set; } = [];

    public async Task InitializeAsync() => Hosts = await StartAsync(Cluster);

    public async Task DisposeAsync() => await Cluster.DisposeAsync();

    public static async Task<IReadOnlyList<HostUnderTest>> StartAsync(HostCluster cluster)
    {
        cluster.Settings.Add("checkpoint.faults.enabled=on");
        HostUnderTest[] hosts = [Start(Right, TimeSpan.Zero, 0), Start(Ahead, Skew, 1_000), Start(Behind, -Skew, 100_000)];
        await Task.WhenAll(hosts.Select(host => host.ReadyAsync()));
        return hosts;

        HostUnderTest Start(int index, TimeSpan wallAhead, int monotonicAheadSeconds)
        {
            cluster.Launcher = TimeNamespace.LauncherOf(monotonicAheadSeconds);
            return cluster.Start(index, $"checkpoint.faults.clock-offset={wallAhead.TotalSeconds}s");
        }
    }
}
