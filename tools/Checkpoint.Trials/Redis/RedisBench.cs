using System.Diagnostics;
using System.Globalization;
using Checkpoint.Trials.Peers;

namespace Checkpoint.Trials.Redis;

/// <summary>
/// The same hiredis clients against our Redis endpoint and against Redis, by turns; then idle connections and a large SCAN.
/// </summary>
public sealed class RedisBench(RedisHosts cluster, string programs, TextWriter output, TextWriter progress)
{
    /// <summary>What <c>--row</c> takes.</summary>
    public const string Row = "resp";

    private const int WarmRounds = 3;
    private const int Connections = 50;
    private const int IdleConnections = 2000;
    private const int Keys = 1_000_000;

    public async Task RunAsync(int rounds, string directory, CancellationToken cancel)
    {
        await RedisHosts.StartAsync(cluster.Hosts, cancel);
        await IdleAsync();
        await using (var redis = await RedisServers.StartAsync(
            Path.Combine(programs, "redis-server"), Path.Combine(directory, "redis"), cancel))
            await CompareAsync(Math.Max(1, rounds), $"{cluster.Ports[0]}:{cluster.Password}", $"{redis.Port}", cancel);
        await ScanAsync(cancel);
    }

    private async Task CompareAsync(int rounds, string ours, string theirs, CancellationToken cancel)
    {
        (string Address, string Operation)[] loads =
            [(ours, "read"), (theirs, "read"), (ours, "sync-write"), (theirs, "sync-write"), (ours, "count")];
        var rates = Array.ConvertAll(loads, _ => new List<double>());
        for (var round = 1 - WarmRounds; round <= rounds; round++)
        {
            foreach (var ((address, operation), all) in loads.Zip(rates))
            {
                var run = await ProgramRun.OfAsync(
                    "", [Path.Combine(programs, "measure"), "redis", address, $"key{round}", operation, "64", $"{Connections}", "2000"],
                    cancel);
                all.Add(run.ExitCode == 0 ? PeerSample.Parse(run.Text.Trim()).OperationsPerSecond : throw new TrialException(run.Text));
            }

            progress.WriteLine($"round {round}/{rounds}  {string.Join("  ", rates.Select(all => $"{all[^1]:0}/s"))}");
        }

        var medians = Array.ConvertAll(rates, all => PeerSample.Median(all.Skip(WarmRounds)));
        output.WriteLine($"| {Connections} connections, 64 bytes | per second | compared with | per second | ratio |");
        output.WriteLine("|---|--:|---|--:|--:|");
        var rows = new[] { ("GET", 0, "Redis", 1), ("SET", 2, "Redis with WAIT 2", 3), ("INCR of one key", 4, "our SET", 2) };
        foreach (var (name, own, otherName, other) in rows)
            output.WriteLine($"| {name} | {medians[own]:0} | {otherName} | {medians[other]:0} | {medians[own] / medians[other]:0.00} |");
    }

    private async Task IdleAsync()
    {
        var before = cluster.Hosts[0].Usage.ResidentBytes;
        List<RespClient> idle = [];
        while (idle.Count < IdleConnections)
        {
            idle.Add(await cluster.ConnectAsync(0));
            await idle[^1].CallAsync("GET", "idle");
        }

        output.WriteLine($"{idle.Count} idle connections cost {(cluster.Hosts[0].Usage.ResidentBytes - before) >> 20} MiB");
        idle.ForEach(client => client.Dispose());
    }

    private async Task ScanAsync(CancellationToken cancel)
    {
        using RespClient scanner = await cluster.ConnectAsync(0), writer = await cluster.ConnectAsync(0);
        foreach (var numbers in Enumerable.Range(0, Keys).Chunk(1000))
            await scanner.CallAsync(["MSET", .. numbers.SelectMany(number => (string[])[$"n{number}", "value"])]).WaitAsync(cancel);
        var (seen, watch, slowest, writes) = (new int[Keys], Stopwatch.StartNew(), TimeSpan.Zero, 0);
        var scan = Task.Run(ListAsync, cancel);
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
        output.WriteLine($"SCAN returned each of {Keys} keys once in {watch.Elapsed.TotalSeconds:0.0} s; "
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
