using Checkpoint.Trials.Peers;

namespace Checkpoint.Trials.Redis;

/// <summary>
/// The same clients against our Redis endpoint and against Redis, by turns: the latencies of one, and the rates of many. That is done
/// without and with stores, and followed by idle connections and a large SCAN.
/// </summary>
public sealed class RedisBench(TrialOptions options) : RedisTrial(options)
{
    private const int WarmRounds = 3;
    private const int Connections = 50;
    private const int IdleConnections = 2000;
    private const int Keys = 1_000_000;
    private const int PipelineDepth = 16;
    private const int PipelinedRequests = 200_000;

    /// <summary>The view's first host, which becomes the primary when it writes.</summary>
    private const int Primary = 0;

    private int Rounds => Math.Max(1, Options.Number("rounds"));

    protected override async Task RunScenarioAsync()
    {
        await ScopeAsync(async () =>
        {
            await StartHostsInTurnAsync(Site.In("memory"));
            await ScopeAsync(IdleAsync);
            await CompareAsync("Without stores, and Redis without a disk", syncs: null);
            await ScanAsync();
        });
        await StartHostsInTurnAsync(Site.In("stores").With("checkpoint.store.background=[\"*\"]"));
        await CompareAsync("With stores, and Redis with appendonly yes", syncs: "everysec");
    }

    private Task StartHostsInTurnAsync(TrialSite site) => StartInTurnAsync(CreateRedisHosts(site));

    private async Task CompareAsync(string title, string? syncs)
    {
        await using var redis = await RedisServers.StartAsync(Options.Program("redis-server"), Path.Combine(Site.Directory, "redis"), Cancel, syncs);
        Report.Say($"{title}. Values have 64 bytes. Redis waits for its replicas (WAIT 2) after a SET, except in pipelines.");
        await CompareLatenciesAsync($"{redis.Port}");
        Report.Say($"| {Connections} connections at the primary | per second | Redis | ratio |");
        Report.Say("|---|--:|--:|--:|");
        foreach (var (name, operation) in new[] { ("GET", "read"), ("SET", "sync-write"), ("INCR of one key", "count") })
        {
            var medians = await ByTurnsAsync(name, [AddressOf(Primary), $"{redis.Port}"], address => MeasureAsync(address, operation, Connections));
            SayRates(name, medians);
        }

        // SET comes first, so that GET finds its keys.
        foreach (var command in (string[])["SET", "GET", "INCR"])
        {
            var name = $"{command}, {PipelineDepth} in a pipeline";
            var medians = await ByTurnsAsync(name, [AddressOf(Primary), $"{redis.Port}"], address => MeasurePipelinesAsync(address, command));
            SayRates(name, medians);
        }

        Report.Say("");
    }

    private async Task CompareLatenciesAsync(string redis)
    {
        Report.Say("| one connection, p50 / p99 in µs | at the primary | at another host | Redis |");
        Report.Say("|---|--:|--:|--:|");
        foreach (var (name, operation) in new[] { ("GET", "read"), ("SET", "sync-write"), ("INCR", "count"), ("SET, then GET", "write-read") })
        {
            var medians = await ByTurnsAsync(name, [AddressOf(Primary), AddressOf(Primary + 1), redis], address => MeasureAsync(address, operation, 1));
            Report.Say($"| {name} | {string.Join(" | ", medians.Select(one => $"{one.P50Microseconds:0} / {one.P99Microseconds:0}"))} |");
        }
    }

    private void SayRates(string name, PeerSample[] medians)
    {
        var ours = medians[0].OperationsPerSecond;
        var theirs = medians[1].OperationsPerSecond;
        Report.Say($"| {name} | {ours:0} | {theirs:0} | {ours / theirs:0.00} |");
    }

    /// <summary>As <c>measure.c</c> takes it.</summary>
    private string AddressOf(int host) => $"{Ports[host]}:{Password}";

    /// <returns>The medians for each address.</returns>
    private async Task<PeerSample[]> ByTurnsAsync(string name, string[] addresses, Func<string, Task<PeerSample>> measure)
    {
        var samples = Array.ConvertAll(addresses, _ => new List<PeerSample>());
        for (var round = 1 - WarmRounds; round <= Rounds; round++)
        {
            foreach (var (address, all) in addresses.Zip(samples))
                all.Add(await measure(address));
            Console.Error.WriteLine($"round {round}/{Rounds}  {name}  {string.Join("  ", samples.Select(all => $"{all[^1].OperationsPerSecond:0}/s"))}");
        }

        return Array.ConvertAll(samples, all => PeerSample.MedianOf(all[WarmRounds..]));
    }

    private async Task<PeerSample> MeasureAsync(string address, string operation, int connections)
    {
        string[] load = [operation, "64", $"{connections}", $"{PeerOptions.Duration.TotalMilliseconds:0}"];
        return PeerSample.Parse(await ProgramRun.TextOfAsync("", [Options.Program("measure"), "redis", address, "key", .. load], Cancel));
    }

    private async Task<PeerSample> MeasurePipelinesAsync(string address, string command)
    {
        string[] server = address.Split(':') is [var port, var password] ? ["-p", port, "-a", password] : ["-p", address];
        return new(P50Microseconds: 0, P99Microseconds: 0, await BenchmarkAsync(server, command, Connections, PipelineDepth, PipelinedRequests));
    }

    private async Task IdleAsync()
    {
        var before = Hosts[0].Usage.ResidentBytes;
        for (var count = 0; count < IdleConnections; count++)
            await Own(await ConnectAsync(0)).CallAsync("GET", "idle");
        Report.Say($"{IdleConnections} idle connections cost {(Hosts[0].Usage.ResidentBytes - before) >> 20} MiB");
    }

    private async Task ScanAsync()
    {
        using RespClient scanner = await ConnectAsync(0), writer = await ConnectAsync(0);
        foreach (var numbers in Enumerable.Range(0, Keys).Chunk(1000))
            await scanner.CallAsync(["MSET", .. numbers.SelectMany(number => (string[])[$"n{number}", "value"])]).WaitAsync(Cancel);
        var (seen, watch, slowest, writes) = (new int[Keys], Stopwatch.StartNew(), TimeSpan.Zero, 0);
        var scan = Task.Run(ListAsync, Cancel);
        for (; !scan.IsCompleted; writes++)
        {
            var began = watch.Elapsed;
            if (await writer.CallAsync("SET", $"new{writes}", "value") is { Kind: '-' } refusal)
                throw new TrialException($"{refusal}");
            slowest = TimeSpan.FromTicks(Math.Max(slowest.Ticks, (watch.Elapsed - began).Ticks));
        }

        await scan;
        if (seen.Count(times => times != 1) is > 0 and var wrong)
            throw new TrialException($"SCAN has not returned {wrong} keys exactly once");
        Report.Say($"SCAN returned each of {Keys} keys once in {watch.Elapsed.TotalSeconds:0.0} s; "
            + $"the slowest of {writes} writes beside it took {slowest.TotalMilliseconds:0} ms");

        async Task ListAsync()
        {
            var cursor = "0";
            do
            {
                var page = (await scanner.CallAsync("SCAN", cursor, "MATCH", "n[0-9]*")).Items!;
                foreach (var key in page[1].Items!)
                    seen[int.Parse(key.Text.AsSpan(1), CultureInfo.InvariantCulture)]++;
                cursor = page[0].Text;
            }
            while (cursor != "0");
        }
    }
}
