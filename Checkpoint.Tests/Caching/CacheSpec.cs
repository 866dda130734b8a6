using System.Buffers;
using Checkpoint.Client;
using Checkpoint.Tests.Cluster;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using static Checkpoint.Tests.Cluster.Samples;

namespace Checkpoint.Tests.Caching;

/// <summary>Two web servers at different hosts with one cache.</summary>
[Collection(SharedClusterCollection.Name)]
[Trait("Category", "Long")]
public sealed class CacheSpec(SharedCluster cluster)
{
    private static readonly DistributedCacheEntryOptions ForEver = new();

    [Fact(DisplayName = "What one server sets, overwrites and removes another reads: empty and large values, under keys of any length")]
    public async Task Values()
    {
        var name = Name("cache");
        await using var one = new CacheServer(cluster.A.Client, name);
        await using var two = new CacheServer(cluster.B.Client, name);
        var large = new byte[3_000_000];
        new Random(5).NextBytes(large);
        var longer = new string('k', 5_000);
        string[] keys = ["", "session", new('k', 63), new('k', 64), longer, longer + "l", "Schlüssel"];

        Assert.Null(await two.Cache.GetAsync("session"));
        foreach (var key in keys)
            await one.Cache.SetAsync(key, Bytes($"value of {key}").ToArray(), ForEver);
        foreach (var key in keys)
            Assert.Equal($"value of {key}", Text(await two.Cache.GetAsync(key)));

        one.Cache.Set("session", [], ForEver);
        Assert.Empty(two.Cache.Get("session")!);
        one.Cache.Set("session", new ReadOnlySequence<byte>(large), ForEver);
        var read = new ArrayBufferWriter<byte>();
        Assert.True(two.Cache.TryGet("session", read));
        Assert.True(read.WrittenSpan.SequenceEqual(large));

        two.Cache.Remove("session");
        await two.Cache.RemoveAsync(longer);
        await two.Cache.RemoveAsync(longer); // What is not there can be removed.
        Assert.Null(one.Cache.Get("session"));
        Assert.False(await one.Cache.TryGetAsync(longer, read));
        Assert.NotNull(await one.Cache.GetAsync(longer + "l"));
    }

    [Fact(DisplayName = "Reading and refreshing move a sliding expiration at the service, to the absolute one at most; an entry that is over is not read")]
    public async Task Expirations()
    {
        var name = Name("cache");
        await using var server = new CacheServer(cluster.A.Client, name);
        var (cache, began) = (server.Cache, server.Clock.GetUtcNow());
        var sliding = new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.FromMinutes(20) };
        await cache.SetAsync("sliding", [1], sliding);
        await cache.SetAsync("both", [2], new() { SlidingExpiration = TimeSpan.FromMinutes(20), AbsoluteExpirationRelativeToNow = TimeSpan.FromMinutes(30) });
        await cache.SetAsync("absolute", [3], new() { AbsoluteExpiration = began.AddMinutes(30) });
        Assert.Equal([("absolute", 30), ("both", 22), ("sliding", 22)], await MinutesAsync());

        server.Clock.Ahead = TimeSpan.FromMinutes(1); // Too early to be worth a write.
        Assert.Equal([1], await cache.GetAsync("sliding"));
        Assert.Equal([("absolute", 30), ("both", 22), ("sliding", 22)], await MinutesAsync());

        server.Clock.Ahead = TimeSpan.FromMinutes(19);
        Assert.Equal([1], await cache.GetAsync("sliding"));
        await cache.RefreshAsync("both");
        cache.Refresh("absolute");
        cache.Refresh("absent");
        Assert.Equal([("absolute", 30), ("both", 30), ("sliding", 41)], await MinutesAsync());

        server.Clock.Ahead = TimeSpan.FromMinutes(31);
        Assert.Equal((true, null, null), (await cache.GetAsync("sliding") is [1], await cache.GetAsync("both"), await cache.GetAsync("absolute")));
        await cache.SetAsync("absolute", [4], sliding);
        Assert.Equal([("absolute", 53), ("both", 30), ("sliding", 53)], await MinutesAsync());

        server.Clock.Ahead = TimeSpan.FromMinutes(54); // The service's clock is not: it has deleted nothing yet.
        Assert.Null(await cache.GetAsync("sliding"));
        await cache.RefreshAsync("absolute");
        Assert.Null(await cache.GetAsync("absolute"));

        async Task<IEnumerable<(string, int)>> MinutesAsync() => (await CacheServer.SectionsAsync(cluster.B, name))
            .Select(section => (section.Key, (int)Math.Round((section.Value - began).TotalMinutes))).Order();
    }

    [Fact(DisplayName = "Moving a sliding expiration writes nothing of the value, however large it is")]
    public async Task Small_moves()
    {
        var name = Name("cache");
        await using var server = new CacheServer( // So large that the read is recorded only a minute after the set.
            cluster.A.Client, name, options => (options.MaxEntries, options.MaxBytes) = (2_000_000, 8L << 30));
        await server.Cache.SetAsync("key", new byte[1_000_000], new() { SlidingExpiration = TimeSpan.FromMinutes(20) });
        await using var checkpoint = await cluster.B.Client.OpenAsync(name);
        var before = await checkpoint.ReadSectionAsync("key");

        server.Clock.Ahead = TimeSpan.FromMinutes(10);
        Assert.Equal(1_000_000, (await server.Cache.GetAsync("key"))!.Length);

        var after = await checkpoint.ReadSectionAsync("key");
        Assert.InRange(after.Expiration!.Value - before.Expiration!.Value, TimeSpan.FromMinutes(10), TimeSpan.FromMinutes(11));
        Assert.Equal(before.LastUpdate, after.LastUpdate); // Of the content.
        Assert.True(before.Data.Span.SequenceEqual(after.Data.Span));
    }

    [Fact(DisplayName = "The service deletes an entry whose time is over, without being asked for it")]
    public async Task Deleted_by_the_service()
    {
        var name = Name("cache");
        await using var server = new CacheServer(cluster.A.Client, name);
        await server.Cache.SetAsync("short", [1], ForEver);
        await server.Cache.SetAsync("short", [2], new() { AbsoluteExpirationRelativeToNow = TimeSpan.FromMilliseconds(100) });
        await Eventually.TrueAsync("the section is gone", async () => (await CacheServer.SectionsAsync(cluster.B, name)).Count == 0);
        Assert.Null(await server.Cache.GetAsync("short"));
    }

    [Fact(DisplayName = "A full cache evicts the least recently used entries, be it full of entries or of bytes; one that can never fit is refused")]
    public async Task Full()
    {
        var name = Name("cache");
        await using var server = new CacheServer(cluster.A.Client, name, options => (options.MaxEntries, options.MaxBytes, options.MaxEntrySize) = (32, 1 << 20, 100_000));
        for (var number = 0; number < 33; number++)
            await SetAsync(number, 10);
        Assert.Equal(Enumerable.Range(2, 31), await NumbersAsync()); // A sixteenth of 32 went.

        for (var number = 2; number < 14; number++)
            await SetAsync(number, 100_000); // The last one finds more than 1 MiB, and drops to 15 sixteenths of it.
        Assert.Equal(Enumerable.Range(4, 10), await NumbersAsync());

        var refused = await Assert.ThrowsAsync<ArgumentException>(() => SetAsync(40, 100_001));
        Assert.StartsWith("the value has 100001 bytes; MaxEntrySize is 100000", refused.Message, StringComparison.Ordinal);

        Task SetAsync(int number, int size) => server.Cache.SetAsync($"{number}", new byte[size], new() { AbsoluteExpirationRelativeToNow = TimeSpan.FromHours(1 + number) });

        async Task<List<int>> NumbersAsync() => [.. (await CacheServer.SectionsAsync(cluster.B, name)).Keys.Select(int.Parse).Order()];
    }

    [Theory(DisplayName = "A full cache keeps the sessions that are read, at whichever server, and evicts entries that nobody reads although they expire later")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Evicts_by_last_use(bool isReadElsewhere)
    {
        var name = Name("cache");
        await using var writer = new CacheServer(cluster.A.Client, name, options => options.MaxEntries = 200);
        await using var other = new CacheServer(cluster.B.Client, name, options => options.MaxEntries = 200);
        var reader = isReadElsewhere ? other : writer;
        string[] sessions = [.. Enumerable.Range(0, 10).Select(number => $"session-{number}")];
        foreach (var session in sessions)
            await writer.Cache.SetAsync(session, [1], new() { SlidingExpiration = TimeSpan.FromMinutes(20) });

        for (var number = 0; number < 450; number++)
        {
            await writer.Cache.SetAsync($"unread-{number}", [2], ForEver);
            Assert.True(await reader.Cache.GetAsync(sessions[number % sessions.Length]) is [1], $"a session in use was evicted after {number} other entries");
        }

        Assert.Null(await reader.Cache.GetAsync("unread-200"));
        Assert.Equal([2], await reader.Cache.GetAsync("unread-400"));
    }

    [Fact(DisplayName = "Reads that a busy server has put off in a nearly empty cache protect their entries once another server fills it")]
    [Trait("Category", "Release")]
    public async Task Filled_elsewhere()
    {
        var name = Name("cache");
        await using var reader = new CacheServer(cluster.A.Client, name, options => options.MaxEntries = 20_000);
        await using var writer = new CacheServer(cluster.B.Client, name, options => options.MaxEntries = 20_000);
        await ForAsync(0, 1_200, key => reader.Cache.SetAsync(key, [1], ForEver));
        await ForAsync(0, 1_200, key => reader.Cache.GetAsync(key));
        await ForAsync(1_200, 4_000, key => writer.Cache.SetAsync(key, [2], ForEver));
        await ForAsync(0, 1_200, key => reader.Cache.GetAsync(key));

        await ForAsync(4_000, 20_001, key => writer.Cache.SetAsync(key, [2], ForEver));

        await ForAsync(0, 1_200, async key => Assert.Equal([1], await reader.Cache.GetAsync(key)));
        Assert.InRange((await CacheServer.SectionsAsync(cluster.C, name)).Count, 18_000, 19_000);

        static Task ForAsync(int from, int to, Func<string, Task> call) =>
            Parallel.ForAsync(from, to, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (number, _) => await call($"{number}"));
    }

    [Fact(DisplayName = "Many more callers than a cache has entries set and read at once, synchronously and not: none is refused")]
    public async Task Crowd_at_a_full_cache()
    {
        var name = Name("cache");
        await using var server = new CacheServer(cluster.A.Client, name, options => options.MaxEntries = 16);
        var cache = server.Cache;

        await Task.WhenAll(Enumerable.Range(0, 100).Select(number => Task.Run(async () =>
        {
            byte[] value = [(byte)number];
            if (number % 10 == 0)
                cache.Set($"{number}", value, ForEver);
            else
                await cache.SetAsync($"{number}", value, ForEver);
            Assert.True(await cache.GetAsync($"{number}") is not { } read || read.SequenceEqual(value));
        })));

        Assert.InRange((await CacheServer.SectionsAsync(cluster.B, name)).Count, 15, 16);
    }

    [Fact(DisplayName = "Reads of an entry are recorded with few small writes, which change neither its value nor its expiration")]
    public async Task Reads_are_no_writes()
    {
        var name = Name("cache");
        await using var writer = new CacheServer(cluster.A.Client, name);
        await using var reader = new CacheServer(cluster.B.Client, name);
        await writer.Cache.SetAsync("key", [1, 2, 3], new() { AbsoluteExpirationRelativeToNow = TimeSpan.FromHours(1) });
        await using var checkpoint = await cluster.C.Client.OpenAsync(name);
        var before = await checkpoint.ReadSectionAsync("key");

        for (var read = 0; read < 1000; read++)
            Assert.Equal([1, 2, 3], await reader.Cache.GetAsync("key"));

        await Eventually.TrueAsync("the use is recorded", async () => (await checkpoint.ReadSectionAsync("key")).LastUpdate > before.LastUpdate);
        var after = await checkpoint.ReadSectionAsync("key");
        Assert.InRange(after.Position.Sequence - before.Position.Sequence, 1, 50);
        Assert.Equal(before.Data.ToArray(), after.Data.ToArray());
        Assert.Equal(before.Expiration, after.Expiration);
    }

    [Fact(DisplayName = "Servers that name other limits share the cache all the same")]
    public async Task Other_limits()
    {
        var name = Name("cache");
        await using var old = new CacheServer(cluster.A.Client, name);
        await using var young = new CacheServer(cluster.B.Client, name, options => options.MaxEntries = 5_000);
        await old.Cache.SetAsync("a", [1], ForEver);
        Assert.Equal([1], await young.Cache.GetAsync("a"));
    }

    [Fact(DisplayName = "HybridCache has it as its second level: what one server has made another does not make again, until it is removed")]
    public async Task Hybrid()
    {
        var name = Name("cache");
        await using var one = new CacheServer(cluster.A.Client, name, more: services => services.AddHybridCache());
        await using var two = new CacheServer(cluster.B.Client, name, more: services => services.AddHybridCache());
        await one.Service<HybridCache>().SetAsync("order-7", "tea");

        Assert.Equal("tea", await two.Service<HybridCache>().GetOrCreateAsync("order-7", _ => ValueTask.FromResult("made again")));
        await one.Service<HybridCache>().RemoveAsync("order-7");
        await using var three = new CacheServer(cluster.C.Client, name, more: services => services.AddHybridCache());
        Assert.Equal("made again", await three.Service<HybridCache>().GetOrCreateAsync("order-7", _ => ValueTask.FromResult("made again")));
    }

    [Fact(DisplayName = "Arguments that are null, half a character in a key and a past expiration are refused; a cancelled call does nothing")]
    public async Task Refused()
    {
        await using var server = new CacheServer(cluster.A.Client, Name("cache"));
        var (cache, cancelled) = (server.Cache, new CancellationToken(canceled: true));

        await Assert.ThrowsAsync<ArgumentNullException>(() => cache.GetAsync(null!));
        await Assert.ThrowsAsync<ArgumentNullException>(async () => await cache.TryGetAsync("a", null!));
        await Assert.ThrowsAsync<ArgumentNullException>(async () => await cache.SetAsync(null!, [], ForEver));
        await Assert.ThrowsAsync<ArgumentNullException>(async () => await cache.SetAsync("a", null!, ForEver));
        await Assert.ThrowsAsync<ArgumentNullException>(async () => await cache.SetAsync("a", [], null!));
        await Assert.ThrowsAsync<ArgumentNullException>(async () => await cache.RefreshAsync(null!));
        await Assert.ThrowsAsync<ArgumentNullException>(async () => await cache.RemoveAsync(null!));
        await Assert.ThrowsAnyAsync<ArgumentException>(() => cache.GetAsync("\ud83d"));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => cache.SetAsync("a", [], new() { AbsoluteExpiration = DateTimeOffset.UnixEpoch }));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cache.SetAsync("a", [1], ForEver, cancelled));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cache.GetAsync("a", cancelled));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cache.RemoveAsync("a", cancelled));
        Assert.Null(await cache.GetAsync("a"));
    }
}
