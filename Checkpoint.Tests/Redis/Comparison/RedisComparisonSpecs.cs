using System.Diagnostics;
using Checkpoint.Tests.Cluster;
using Checkpoint.Trials.Peers;
using Checkpoint.Trials.Redis;
using Xunit.Abstractions;

namespace Checkpoint.Tests.Redis;

/// <summary>
/// Sends the same commands to three hosts and to a real Redis, and compares the replies and the content. The oracle is Redis 7.2, whose
/// program CHECKPOINT_REDIS_SERVER names; without that variable it is Debian's 7.0. With CHECKPOINT_REDIS_MINUTES the test goes on with
/// further seeds for that long, and CHECKPOINT_REDIS_FIRST_SEED sets the first one.
/// </summary>
[Trait("Category", "Long")]
public sealed class RedisComparisonSpecs(ITestOutputHelper output) : IAsyncLifetime
{
    private const int Hosts = 3;

    /// <summary>One for each style of <see cref="RandomData"/>.</summary>
    private const int SeedsMin = 7;

    private const int PipelinesPerSeed = 300;
    private const int WatchesPerSeed = 600;
    private const int DifferencesMax = 40;

    private readonly RedisCluster _cluster = new(Hosts);
    private RedisServers? _redis;
    private ReplyRules _rules = null!;
    private long _commands;

    public async Task InitializeAsync()
    {
        // A script may read a large value hundreds of times, and Redis does not limit its memory.
        for (var host = 0; host < Hosts; host++)
            await _cluster.StartAsync(host, "checkpoint.redis.script-memory-max=256MiB");
    }

    public async Task DisposeAsync()
    {
        if (_redis is not null)
            await _redis.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [NeedsFact("redis-server", DisplayName = "Random commands, transactions and scripts get Redis's replies and leave its content")]
    public async Task Same_replies()
    {
        var version = await StartRedisAsync();
        var first = NumberOf("CHECKPOINT_REDIS_FIRST_SEED", 0);
        var duration = TimeSpan.FromMinutes(NumberOf("CHECKPOINT_REDIS_MINUTES", 0));
        var clock = Stopwatch.StartNew();
        List<string> differences = [];
        var seed = first;
        for (; (seed < first + SeedsMin || clock.Elapsed < duration) && differences.Count < DifferencesMax; seed++)
            differences.AddRange((await DifferencesAsync(seed)).Select(difference => $"seed {seed}: {difference}"));

        output.WriteLine($"Redis {version}: seeds {first} to {seed - 1}, {_commands} commands in {clock.Elapsed.TotalMinutes:0.0} minutes");
        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    private static int NumberOf(string variable, int usual) => int.Parse(Environment.GetEnvironmentVariable(variable) ?? $"{usual}");

    private static async Task CompareCommandsAsync(RandomCommands random, RedisPair[] pairs, RedisPair subscriber)
    {
        for (var pipeline = 0; pipeline < PipelinesPerSeed; pipeline++)
        {
            var pair = pairs[pipeline % Hosts];
            await pair.CompareAsync([.. Enumerable.Range(0, 1 + (pipeline % 10)).SelectMany(_ => random.Next())]);
            if (pipeline % 10 != 9)
                continue;
            await pair.CompareChoiceAsync(random.Choice());
            await pair.CompareScanAsync(random.Scan());
            await pairs[(pipeline + 1) % Hosts].CompareContentAsync();
        }

        for (var round = 0; round < 10; round++)
        {
            var (wait, writes) = random.Wait();
            var writer = pairs[round % Hosts];
            await writer.CompareAsync(["SELECT", "0"], ["DEL", "w1", "w2"]);
            await subscriber.CompareWaitAsync(wait, pairs[0], writer, writes);
        }

        await pairs[0].CompareContentAsync();
        for (var round = 0; round < 20; round++)
            await subscriber.CompareMessagesAsync(random.Subscription(), pairs[round % Hosts], [random.Publication(), random.Publication()]);
        await subscriber.CompareResetAsync();
    }

    private static async Task CompareEndsOfGroupAsync(RandomCommands random, RedisPair[] pairs, RedisPair worker)
    {
        string[] wait = ["XREADGROUP", "GROUP", "g1", "w1", "BLOCK", "5000", "STREAMS", "w1", ">"];
        foreach (var (round, end) in random.EndsOfGroup().Index())
        {
            var writer = pairs[round % Hosts];
            await writer.CompareAsync(
                ["SELECT", "0"], ["DEL", "w1", "w2"], ["SADD", "w2", "1"], ["XGROUP", "CREATE", "w1", "g1", "0", "MKSTREAM"]);
            await worker.CompareWaitAsync(wait, pairs[0], writer, [end]);
        }
    }

    /// <summary>The watcher is at another host than the writer.</summary>
    private static async Task CompareWatchesAsync(RandomCommands random, RedisPair[] pairs)
    {
        for (var round = 0; round < WatchesPerSeed; round++)
        {
            var (commands, keys) = random.Watched();
            var key = keys.ElementAtOrDefault(round % 4 == 0 ? round / 4 % 4 : 0) ?? "k1";
            if (commands is [["XGROUP" or "XREADGROUP" or "XINFO", ..], ..])
                key = round % 2 == 0 ? "x1" : "x2";
            var writer = pairs[(round + 1) % Hosts];
            var what = string.Join("; ", commands.Select(command => string.Join(' ', command.Take(12))));
            await pairs[round % Hosts].CompareWatchAsync(key, () => writer.CompareAsync([["SELECT", "0"], .. commands]), what);
        }
    }

    private static async Task CompareCompactionAsync(RandomCommands random, RedisPair[] pairs)
    {
        await pairs[0].CompareAsync([["SELECT", "0"], .. random.Shrinking()]);
        await pairs[1].CompareWatchAsync("shrunk", AwaitCompactionAsync, "its compaction");

        Task AwaitCompactionAsync() =>
            Eventually.TrueAsync("the key shrinks", async () => await pairs[1].OurUsageAsync("shrunk") < 1_300_000);
    }

    private async Task<string> StartRedisAsync()
    {
        var program = Environment.GetEnvironmentVariable("CHECKPOINT_REDIS_SERVER") ?? "redis-server";
        _redis = await RedisServers.StartAsync(program, Path.Combine(_cluster.Hosts.Directory, "r"), default);
        using var client = await RespClient.ConnectAsync(_redis.Port);
        await client.SayAsync("CONFIG SET hz 500"); // Otherwise each timeout of a blocking command takes up to 100 ms.
        var version = (await client.CallAsync("INFO", "server")).Text.Split("redis_version:")[1].Split('\r')[0];
        _rules = new(isOld: version.StartsWith("7.0.", StringComparison.Ordinal));
        return version;
    }

    private async Task<List<string>> DifferencesAsync(int seed)
    {
        await Eventually.TrueAsync("the last subscriber has gone", HasNoSubscribersAsync);
        using var subscriber = await ConnectAsync(0, seed);
        var pairs = await Task.WhenAll(Enumerable.Range(0, Hosts).Select(host => ConnectAsync(host, seed + host)));
        await pairs[0].CompareAsync(["FLUSHALL"]);
        var scripts = new RandomScripts(seed);
        var random = new RandomCommands(seed) { Admits = _rules.Admits };
        using var worker = await ConnectAsync(0, seed);
        List<Func<Task>> steps =
        [
            .. scripts.All().Where(_rules.Admits).Select(Func<Task> (script) => () => pairs[seed % Hosts].CompareAsync(script)),
            () => pairs[0].CompareAsync(["FLUSHALL"]),
            () => CompareCommandsAsync(random, pairs, subscriber),
            () => CompareWatchesAsync(random, pairs),
            () => CompareCompactionAsync(random, pairs),
            () => CompareEndsOfGroupAsync(random, pairs, worker),
        ];
        List<string> differences = [];
        foreach (var step in steps)
        {
            try
            {
                await step();
            }
            catch (DifferenceException difference)
            {
                differences.Add(difference.Message);
            }
        }

        _commands += pairs.Sum(pair => pair.Commands);
        Array.ForEach(pairs, pair => pair.Dispose());
        return differences;
    }

    private async Task<bool> HasNoSubscribersAsync()
    {
        var clients = await Task.WhenAll([RespClient.ConnectAsync(_redis!.Port), .. Enumerable.Range(0, Hosts).Select(host => _cluster.ConnectAsync(host))]);
        var replies = await Task.WhenAll(clients.Select(client => client.SayAsync("PUBSUB CHANNELS; PUBSUB NUMPAT")));
        Array.ForEach(clients, client => client.Dispose());
        return replies.All(reply => reply == "*[]; :0");
    }

    /// <param name="number">An even one chooses RESP2, and an odd one RESP3.</param>
    private async Task<RedisPair> ConnectAsync(int host, int number)
    {
        var pair = new RedisPair(await _cluster.ConnectAsync(host), await RespClient.ConnectAsync(_redis!.Port), _rules);
        await pair.CompareAsync(["HELLO", $"{2 + (number % 2)}"]);
        return pair;
    }
}
