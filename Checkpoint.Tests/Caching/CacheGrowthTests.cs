using Checkpoint.Client;
using Checkpoint.Testing;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Hosting;

namespace Checkpoint.Tests.Caching;

/// <summary>Two versions of an application have different options for one cache.</summary>
public sealed class CacheGrowthTests
{
    [Theory(DisplayName = "A cache whose MaxEntries rose from 100 to 10,000 keeps 300 of 300 entries, also beside an old server")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task More_entries(bool isOldFirst)
    {
        await using var service = new FakeCheckpointService();
        await using var old = new CacheServer(await service.ConnectAsync(), "cache", options => options.MaxEntries = 100);
        await using var next = new CacheServer(await service.ConnectAsync(), "cache", options => options.MaxEntries = 10_000);
        if (isOldFirst)
            Assert.Null(await old.Cache.GetAsync("0"));

        // A server checks the cache's size at its first write.
        for (var number = 0; number < 300; number++)
            await (number < 200 ? next : old).Cache.SetAsync($"{number}", [1]);

        var values = await Task.WhenAll(Enumerable.Range(0, 300).Select(number => next.Cache.GetAsync($"{number}")));
        Assert.Equal(300, values.Count(value => value is [1]));
    }

    [Fact(DisplayName = "A cache raises its retention and its entry size at the application's start, and an old server lowers neither")]
    public async Task Start()
    {
        await using var service = new FakeCheckpointService();
        var client = await service.ConnectAsync();
        await using var first = new CacheServer(
            client, "cache", options => (options.MaxEntrySize, options.Retention) = (1024, TimeSpan.FromHours(1)));
        await first.Cache.SetAsync("small", [1]);
        await using var next = new CacheServer(client, "cache", options => options.Retention = TimeSpan.FromDays(7));
        await using var restarted = new CacheServer(client, "cache", options => options.MaxEntrySize = 1024);

        await StartAsync(next);
        await StartAsync(restarted);

        Assert.Equal(TimeSpan.FromDays(7), (await client.DescribeAsync("cache")).Retention);
        await next.Cache.SetAsync("large", new byte[5000]);
        Assert.Equal(new byte[5000], await first.Cache.GetAsync("large"));
    }

    private static async Task StartAsync(CacheServer server)
    {
        foreach (var start in server.Service<IEnumerable<IHostedService>>().OfType<OwnerStart>())
        {
            await start.StartAsync(CancellationToken.None);
            await start.Completion;
        }
    }
}
