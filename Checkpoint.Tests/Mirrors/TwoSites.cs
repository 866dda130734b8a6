using System.Diagnostics;
using System.Text.Json.Nodes;
using Checkpoint.Cli;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Hosts;
using Checkpoint.Cli.Mirrors;
using Checkpoint.Client;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Redis;
using Checkpoint.Trials;

namespace Checkpoint.Tests.Mirrors;

/// <summary>Two clusters of one host with a store, and a mirror of the first.</summary>
internal sealed class TwoSites : IAsyncDisposable
{
    public const string Store = "checkpoint.store.level=background";

    public RedisCluster First { get; } = new(1);

    public RedisCluster Second { get; } = new(1);

    public HostUnderTest FirstHost { get; private set; } = null!;

    public HostUnderTest SecondHost { get; private set; } = null!;

    public HostUnderTest Mirror { get; private set; } = null!;

    public static string[] Promotion(RedisCluster from, RedisCluster to) =>
        ["mirror", "promote", "--data", from.Hosts.MirrorSocket, "--socket", to.Hosts.SocketPath(0), "--timeout", "60s"];

    public static Task<CliRun> PromoteAsync(RedisCluster from, RedisCluster to, params string[] options) =>
        CliRun.OfAsync([.. Promotion(from, to), "--backup", Path.Combine(to.Hosts.Directory, $"{Guid.NewGuid():N}.export"), .. options]);

    public static Task<CliRun> AtMirrorAsync(RedisCluster of, params string[] arguments) =>
        CliRun.OfAsync([.. arguments, "--socket", of.Hosts.MirrorSocket, "--timeout", "60s"]);

    public static async Task<CheckpointClient> ConnectAsync(string socket) =>
        await CheckpointClient.ConnectAsync(new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = socket });

    public static Task<HostLink> LinkAsync(string socket)
    {
        var budget = new TimeBudget(MirrorPromotion.CallLimit, TimeProvider.System);
        var start = new HostStart(_ => null);
        return HostLink.ConnectAsync([new SocketCandidate(socket, "--socket")], start, budget, TimeProvider.System, default);
    }

    public static Task UntilAsync(string what, Func<Task<bool>> isSo) => Wait.ForAsync(what, isSo, HostUnderTest.Patience, default);

    /// <summary>Ends when the mirror has all that was written before.</summary>
    public static Task CaughtUpAsync(RedisCluster of)
    {
        var since = Stopwatch.StartNew();
        return UntilAsync("a new round", async () =>
        {
            var waited = since.Elapsed.TotalSeconds;
            var answer = (await AtMirrorAsync(of, "status", "--json")).Out;
            var status = JsonNode.Parse(answer.Length > 0 ? answer : "{}")!;
            return (string?)status["state"] == "following" && (double)status["lagSeconds"]! < waited;
        });
    }

    public async Task StartAsync()
    {
        var hosts = await Task.WhenAll(First.StartAsync(0, Store), Second.StartAsync(0, Store));
        (FirstHost, SecondHost) = (hosts[0], hosts[1]);
        Mirror = First.Hosts.StartMirror();
        await CaughtUpAsync(First);
    }

    public async Task LoseFirstSiteAsync()
    {
        await CaughtUpAsync(First);
        FirstHost.Kill();
        var promotion = await PromoteAsync(First, Second, "--force", "--yes");
        Assert.True(promotion.ExitCode == 0, promotion.Error);
    }

    public async ValueTask DisposeAsync()
    {
        await First.DisposeAsync();
        await Second.DisposeAsync();
    }
}
