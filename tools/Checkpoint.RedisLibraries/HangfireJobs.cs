using Hangfire;
using Hangfire.Redis.StackExchange;
using StackExchange.Redis;

namespace Checkpoint.RedisLibraries;

/// <summary>Hangfire's producer and worker, for RedisLibraryQueueSpecs.</summary>
internal static class HangfireJobs
{
    public static async Task RunAsync(bool isWorker)
    {
        var url = new Uri(Environment.GetEnvironmentVariable("REDIS_URL")!);
        var configuration = $"{url.Authority},password={url.UserInfo.Split(':')[1]},connectTimeout=120000,syncTimeout=120000";
        await using var redis = await ConnectionMultiplexer.ConnectAsync(configuration);

        // A worker that misses the message about a new job looks again after this time, which is 3 minutes by default.
        var storage = new RedisStorage(redis, new RedisStorageOptions { FetchTimeout = TimeSpan.FromSeconds(2) });
        if (isWorker)
            await WorkAsync(storage);
        else
            Produce(storage);
    }

    /// <summary>The job. Hangfire calls only public methods.</summary>
    public static void Report(string number) => Console.WriteLine($"done {number}");

    private static async Task WorkAsync(RedisStorage storage)
    {
        using var server = new BackgroundJobServer(new BackgroundJobServerOptions { WorkerCount = 4 }, storage);
        await Console.In.ReadToEndAsync();
    }

    private static void Produce(RedisStorage storage)
    {
        var client = new BackgroundJobClient(storage);
        while (Console.ReadLine() is { } number)
        {
            client.Enqueue(() => Report(number));
            Console.WriteLine($"enqueued {number}");
        }
    }
}
