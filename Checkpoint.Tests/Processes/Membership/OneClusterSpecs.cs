using System.Net;
using System.Net.Sockets;
using Checkpoint.Host.Lifecycle;
using CliExit = Checkpoint.Cli.ExitCode;

namespace Checkpoint.Tests.Processes;

/// <summary>Hosts that name each other as seeds never serve as two clusters, whatever is wrong with their configurations.</summary>
[Trait("Category", "Long")]
public sealed class OneClusterSpecs
{
    [Fact(DisplayName = "A host that a seed refuses does not found a cluster, even when the seed answers late")]
    public async Task Refused_by_a_seed()
    {
        await using var cluster = HostCluster.Of(2);
        var a = cluster.Start(0);
        await a.ReadyAsync();
        await cluster.SaveAsync(0, "kept");

        await AssertRefusedAsync(cluster.Start(1, OwnJournal(cluster), OwnSecret(cluster)), "the same checkpoint.secret-file");

        a.Pause();
        var late = cluster.Start(1, OwnJournal(cluster), OwnSecret(cluster));
        await late.LineAsync("decision", line => IsReady(line) || line.Contains("waiting for the seed", StringComparison.Ordinal));
        a.Resume();
        await AssertRefusedAsync(late, "the same checkpoint.secret-file");
        await cluster.AssertSavedAsync(0, "kept");
    }

    [Theory(DisplayName = "Of two hosts that start at once and cannot form one cluster, at least one is refused")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task At_once(bool hasOwnSecret)
    {
        await using var cluster = HostCluster.Of(2);
        HostUnderTest[] hosts = [cluster.Start(0), cluster.Start(1, hasOwnSecret ? [OwnJournal(cluster), OwnSecret(cluster)] : [OwnJournal(cluster)])];

        var lines = await Task.WhenAll(hosts.Select(DecisionAsync));

        Assert.InRange(lines.Count(IsReady), 0, 1);
        foreach (var host in hosts.Where((_, index) => !IsReady(lines[index])))
            Assert.Equal(ExitCode.BadConfiguration, await host.ExitCodeAsync());
    }

    [Fact(DisplayName = "A copy of the journal's file is another journal, and a seed is recognized under another of its names")]
    [Trait("Category", "Release")]
    public async Task Copy_and_alias()
    {
        await using var cluster = HostCluster.Of(2);
        var seeds = Seeds(cluster, 0, 1).Replace("127.0.0.1", "localhost", StringComparison.Ordinal);
        await cluster.Start(0, seeds).ReadyAsync();
        await using (var journal = new Microsoft.Data.Sqlite.SqliteConnection($"Data Source={cluster.Directory}/journal.db;Pooling=false"))
        {
            await journal.OpenAsync();
            await using var copy = new Microsoft.Data.Sqlite.SqliteCommand($"VACUUM INTO '{cluster.Directory}/own.db'", journal);
            await copy.ExecuteNonQueryAsync();
        }

        await AssertRefusedAsync(cluster.Start(1, seeds, OwnJournal(cluster)), "all hosts of a cluster share one journal");

        await cluster.Start(1, seeds).ReadyAsync();
        Assert.Equal(2, await new Administrator(cluster.SocketPath(1)).HostsInViewAsync());
    }

    [Theory(DisplayName = "A cluster stops serving while its seed serves another one, says why, and resumes with its content")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Seed_comes_later(bool hasOwnSecret)
    {
        await using var cluster = HostCluster.Of(3);
        string[] own = hasOwnSecret ? [OwnJournal(cluster), OwnSecret(cluster)] : [OwnJournal(cluster)];
        // Only the first of this pair has the other cluster as a seed.
        HostUnderTest[] pair = [cluster.Start(1, [.. own, Seeds(cluster, 0, 1)]), cluster.Start(2, [.. own, Seeds(cluster, 1, 2)])];
        await Task.WhenAll(pair.Select(host => host.ReadyAsync()));
        await cluster.SaveAsync(1, "kept");
        var before = await cluster.FencingAsync(1);

        var a = cluster.Start(0, Seeds(cluster, 0)); // It does not know of the others.
        await a.ReadyAsync();

        await cluster.StatusAsync(1, CliExit.NotServing);
        Assert.Contains($"alarm this host does not serve, because the seed {cluster.AddressOf(0)}", await cluster.StatusAsync(2, CliExit.NotServing), StringComparison.Ordinal);
        var other = await cluster.FencingAsync(0);
        a.Kill();
        await cluster.StatusAsync(1, CliExit.Ok);
        await cluster.StatusAsync(2, CliExit.Ok);
        await cluster.AssertSavedAsync(1, "kept");
        Assert.True(await cluster.FencingAsync(1) > Math.Max(before, other));
    }

    [Fact(DisplayName = "A proxy with nothing behind it at a known seed's address does not keep a host from starting")]
    [Trait("Category", "Release")]
    public async Task Proxy_without_a_host()
    {
        await using var cluster = HostCluster.Of(2);
        var b = cluster.Start(1);
        await b.ReadyAsync();
        b.Term();
        await b.ExitCodeAsync();
        var a = cluster.Start(0);
        await a.ReadyAsync();
        a.Kill();
        await a.ExitCodeAsync();
        using var proxy = new TcpListener(IPEndPoint.Parse(cluster.AddressOf(1)));
        proxy.Start();

        var ready = cluster.Start(0).ReadyAsync();
        for (var accepted = proxy.AcceptSocketAsync(); await Task.WhenAny(ready, accepted) == accepted; accepted = proxy.AcceptSocketAsync())
            (await accepted).Dispose();

        Assert.Equal("node1", (await ready)["node"]);
    }

    [Fact(DisplayName = "A host waits for a seed that closes connections and has never used its journal, and starts when that has gone")]
    public async Task Stranger_at_a_seed()
    {
        await using var cluster = HostCluster.Of(2);
        using var stranger = new TcpListener(IPEndPoint.Parse(cluster.AddressOf(1)));
        stranger.Start();
        var host = cluster.Start(0);

        var waits = host.LineAsync("why it waits", line => line.Contains("closes connections without answering", StringComparison.Ordinal));
        for (var next = stranger.AcceptSocketAsync(); await Task.WhenAny(waits, next) == next; next = stranger.AcceptSocketAsync())
            (await next).Dispose();
        stranger.Stop();

        Assert.Contains("waiting for the seed", await waits, StringComparison.Ordinal);
        Assert.Equal("node1", (await host.ReadyAsync())["node"]);
    }

    [Fact(DisplayName = "Fencing numbers rise across a restart of all hosts, and across the loss of the journal")]
    public async Task Fencing_numbers_rise()
    {
        await using var cluster = HostCluster.Of(1);
        List<long> numbers = [];
        foreach (var journal in (string[])["journal", "journal", "own"])
        {
            var host = cluster.Start(0, $"checkpoint.journal.file={cluster.Directory}/{journal}.db");
            await host.ReadyAsync();
            numbers.AddRange([await cluster.FencingAsync(0), await cluster.FencingAsync(0)]);
            host.Kill();
            await host.ExitCodeAsync();
        }

        Assert.Equal(numbers.Distinct().Order(), numbers);
        Assert.InRange(numbers[^1], 1, 1L << 53); // Exact in a double, as JSON and Lua keep it.
    }

    private static async Task AssertRefusedAsync(HostUnderTest host, string cure)
    {
        Assert.Contains(cure, await DecisionAsync(host), StringComparison.Ordinal);
        Assert.Equal(ExitCode.BadConfiguration, await host.ExitCodeAsync());
    }

    private static Task<string> DecisionAsync(HostUnderTest host) =>
        host.LineAsync("decision", line => IsReady(line) || line.Contains("not ready: ", StringComparison.Ordinal));

    private static bool IsReady(string line) => line.StartsWith("ready ", StringComparison.Ordinal);

    private static string OwnJournal(HostCluster cluster) => $"checkpoint.journal.file={cluster.Directory}/own.db";

    private static string OwnSecret(HostCluster cluster) => $"checkpoint.secret-file={cluster.Directory}/own-secret";

    private static string Seeds(HostCluster cluster, params int[] hosts) =>
        $"akka.cluster.seed-nodes=[{string.Join(',', hosts.Select(host => $"\"akka.tcp://checkpoint@{cluster.AddressOf(host)}\""))}]";
}
