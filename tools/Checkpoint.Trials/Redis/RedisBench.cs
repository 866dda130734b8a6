using Checkpoint.Trials.Peers;

namespace Checkpoint.Trials.Redis;

/// <summary>
/// The same hiredis clients against our Redis endpoint and against Redis, by turns; then pipelines, idle connections and a large SCAN.
/// </summary>
public sealed class RedisBench(TrialOptions options) : RedisTrial(options)
{
    private const int WarmRounds = 3;
    private const int Connections = 50;
    private const int IdleConnections = 2000;
    private const int Keys = 1_000_000;
    private const int PipelineDepth = 16;
    private const int PipelinedRequests = 200_000;

    protected override async Task RunScenarioAsync()
    {
        await StartHostsAsync();
        await ScopeAsync(IdleAsync);
        await using (var redis = await RedisServers.StartAsync(
            Options.Program("redis-server"), Path.Combine(Site.Directory, "redis"), Cancel))
        {
            var rounds = Math.Max(1, Options.Number("rounds"));
            await CompareAsync(rounds, $"{Ports[0]}:{Password}", $"{redis.Port}");
            await ComparePipelinesAsync(rounds, ["-p", $"{Ports[0]}", "-a", Password], ["-p", $"{redis.Port}"]);
        }

        await ScanAsync();
    }

    /// <summary>A pipeline cannot wait for replicas after each command, so Redis answers here before they have the write.</summary>
    private async Task ComparePipelinesAsync(int rounds, string[] ours, string[] theirs)
    {
        // SET comes first, so that GET finds its keys.
        foreach (var command in (string[])["SET", "GET", "INCR"])
        {
            List<double> own = [];
            List<double> other = [];
            for (var round = 1 - WarmRounds; round <= rounds; round++)
            {
                own.Add(await PipelinedRateAsync(ours, command));
                other.Add(await PipelinedRateAsync(theirs, command));
                Console.Error.WriteLine($"round {round}/{rounds}  {command} in pipelines  {own[^1]:0}/s  {other[^1]:0}/s");
            }

            var rate = own.Skip(WarmRounds).Median();
            var otherRate = other.Skip(WarmRounds).Median();
            Report.Say($"| {command}, {PipelineDepth} in a pipeline | {rate:0} | Redis without WAIT | {otherRate:0} | {rate / otherRate:0.00} |");
        }
    }

    private async Task<double> PipelinedRateAsync(string[] server, string command)
    {
        string[] load = ["-c", $"{Connections}", "-P", $"{PipelineDepth}", "-n", $"{PipelinedRequests}", "-r", "100000", "-d", "64"];
        var table = await ProgramRun.TextOfAsync("", ["redis-benchmark", .. server, .. load, "--csv", "-t", command], Cancel);
        var row = table.Split('\n').Last(line => line.StartsWith($"\"{command}\"", StringComparison.Ordinal));
        return double.Parse(row.Split(',')[1].Trim('"'), CultureInfo.InvariantCulture);
    }

    private async Task CompareAsync(int rounds, string ours, string theirs)
    {
        (string Address, string Operation)[] loads =
            [(ours, "read"), (theirs, "read"), (ours, "sync-write"), (theirs, "sync-write"), (ours, "count")];
        var rates = Array.ConvertAll(loads, _ => new List<double>());
        for (var round = 1 - WarmRounds; round <= rounds; round++)
        {
            foreach (var ((address, operation), all) in loads.Zip(rates))
            {
                string[] command = [Options.Program("measure"), "redis", address, $"key{round}", operation, "64", $"{Connections}", "2000"];
                all.Add(PeerSample.Parse(await ProgramRun.TextOfAsync("", command, Cancel)).OperationsPerSecond);
            }

            Console.Error.WriteLine($"round {round}/{rounds}  {string.Join("  ", rates.Select(all => $"{all[^1]:0}/s"))}");
        }

        var medians = Array.ConvertAll(rates, all => all.Skip(WarmRounds).Median());
        Report.Say($"| {Connections} connections, 64 bytes | per second | compared with | per second | ratio |");
        Report.Say("|---|--:|---|--:|--:|");
        var rows = new[] { ("GET", 0, "Redis", 1), ("SET", 2, "Redis with WAIT 2", 3), ("INCR of one key", 4, "our SET", 2) };
        foreach (var (name, own, otherName, other) in rows)
            Report.Say($"| {name} | {medians[own]:0} | {otherName} | {medians[other]:0} | {medians[own] / medians[other]:0.00} |");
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
