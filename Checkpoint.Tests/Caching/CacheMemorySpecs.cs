using Checkpoint.Caching;
using Checkpoint.Client;
using Checkpoint.Hosting;
using Checkpoint.Protocol;
using Checkpoint.Testing;
using Checkpoint.Tests.Compatibility;
using Checkpoint.Tests.Processes;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Logging.Abstractions;

namespace Checkpoint.Tests.Caching;

/// <summary>Caches with the default options evict only for lack of memory.</summary>
[Trait("Category", "Long")]
public sealed class CacheMemorySpecs : IAsyncLifetime
{
    private const int MemoryMax = 16 << 20;
    private const int PageBytes = 32 << 10;

    private static readonly CheckpointAttributes OfRelease09 = new()
    {
        Retention = TimeSpan.FromHours(1),
        MaxSections = 100_000,
        MaxSectionSize = 28 + (4 << 20),
        MaxSectionIdSize = 64,
    };

    private CheckpointHost? _host;
    private CheckpointClient _client = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_host is null)
            return;
        await _client.DisposeAsync();
        await _host.DisposeAsync();
    }

    [Fact(DisplayName = "101,000 small values end no session, even in a cache that 0.9 has created")]
    public async Task No_count()
    {
        await using var service = new FakeCheckpointService();
        var client = await service.ConnectAsync();
        await using var old = await client.OpenOrCreateAsync("cache", OfRelease09);
        await using var server = new CacheServer(client, "cache");
        await FillAsync(server, "session", 50, 100);

        await FillAsync(server, "value", 101_000, 1);

        Assert.Equal(50, await CountAsync(server, "session", 50));
    }

    [Fact(DisplayName = "Caches together take half of the memory, the largest gives way, and another checkpoint still has room")]
    public async Task Half()
    {
        await StartAsync();
        await using var old = await _client.OpenOrCreateAsync("idle", OfRelease09);
        await using CacheServer small = new(_client, "small"), idle = new(_client, "idle"), busy = new(_client, "busy");
        await FillAsync(small, "session", 50, 1000);

        await FillAsync(idle, "page", 300, PageBytes);
        await FillAsync(busy, "page", 300, PageBytes);

        var sizes = (await _client.ListAsync()).ToDictionary(cache => $"{cache.Name}", cache => cache.UsedBytes);
        Assert.InRange(sizes.Values.Sum(), MemoryMax * 0.4, MemoryMax * 0.5);
        Assert.InRange(sizes["busy"], MemoryMax * 0.2, MemoryMax * 0.25);
        Assert.Equal(50, await CountAsync(small, "session", 50));
        await using var other = await _client.OpenOrCreateAsync("other");
        for (var number = 0; number < 150; number++)
            await other.SetAsync($"{number}", new byte[PageBytes]);
    }

    [Fact(DisplayName = "Among many checkpoints, a census measures the known caches each time, and finds a new one at its next listing")]
    public async Task Many_checkpoints()
    {
        await StartAsync();
        foreach (var numbers in Enumerable.Range(0, 1000).Chunk(64))
            await Task.WhenAll(numbers.Select(number => _client.OpenOrCreateAsync($"other{number}").AsTask()));
        await using var own = await _client.OpenOrCreateAsync("own");
        await using CacheServer first = new(_client, "first"), second = new(_client, "second");
        var census = new CacheCensus(_client, new CacheLog(NullLogger.Instance));
        await FillAsync(first, "page", 1, PageBytes);
        Assert.Equal(["first 1"], await TakeAsync());

        await FillAsync(first, "page", 2, PageBytes);
        await FillAsync(second, "page", 1, PageBytes);

        Assert.Equal(["first 2"], await TakeAsync());
        Assert.Equal(["first 2", "second 1"], await TakeAsync());

        async Task<IEnumerable<string>> TakeAsync()
        {
            var memory = await census.ReadMemoryAsync();
            var caches = await census.ListOthersAsync(own, new(own.Name, 0, 0), memory!);
            return caches.Select(cache => $"{cache.Name} {cache.Entries}");
        }
    }

    [Fact(DisplayName = "A cache of very many entries stays within half of the memory, and keeps the sessions that are read")]
    public async Task Samples()
    {
        await StartAsync();
        await using var server = new CacheServer(_client, "cache");
        await FillAsync(server, "session", 50, 100);

        for (var round = 0; round < 8; round++)
        {
            await FillAsync(server, $"{round}-{new string('k', 50)}", 6_500, 1);
            Assert.Equal(50, await CountAsync(server, "session", 50));
        }

        Assert.InRange((await _client.DescribeAsync("cache")).SectionCount, 35_000, 50_000);
        var status = await _client.Calls.CallAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), default);
        Assert.InRange(status.BytesUsed, MemoryMax * 0.4, MemoryMax * 0.5);
    }

    [NeedsFact(NeedsFactAttribute.History, DisplayName = "Two hosts of 0.10: a cache keeps to its half, and evicts when others fill them")]
    public async Task Full_hosts()
    {
        await using var cluster = HostCluster.Of(2);
        cluster.Program = (await LastBuild.GetAsync()).Host;
        cluster.Settings.Add($"checkpoint.replication.memory-max={MemoryMax}b");

        // With rare heartbeats, the primary runs out of credit while the hosts still have room.
        cluster.Settings.Add("checkpoint.replication.heartbeat=300ms");
        await cluster.StartAllAsync();
        await using var client = await CheckpointClient.ConnectAsync(new CheckpointClientOptions { SocketPath = cluster.SocketPath(0) });
        await using var server = new CacheServer(client, "cache");
        await FillAsync(server, "old", 300, PageBytes);
        Assert.InRange((await client.DescribeAsync("cache")).UsedBytes, MemoryMax * 0.4, MemoryMax * 0.5);
        await using var other = await client.OpenOrCreateAsync("other", new() { MaxSectionIdSize = 64 });
        var count = 0;
        var full = await Assert.ThrowsAsync<CheckpointException>(async () =>
        {
            for (; ; count++)
                await other.SetAsync($"{count}", new byte[PageBytes]);
        });
        Assert.Equal(AisStatus.NoResources, full.Status);

        await FillAsync(server, "new", 40, PageBytes);

        Assert.Equal(40, await CountAsync(server, "new", 40));
        Assert.InRange(await CountAsync(server, "old", 300), 150, 240);
        Assert.Equal(count, (await other.GetStatusAsync()).SectionCount);
    }

    [Fact(DisplayName = "A checkpoint that only has the attributes of a cache loses nothing")]
    public async Task Same_attributes()
    {
        await StartAsync();
        await using var other = await _client.OpenOrCreateAsync("other", OfRelease09 with { CheckpointSize = CacheCensus.Mark });
        for (var number = 0; number < 5; number++)
            await other.SetAsync($"{number}", new byte[1 << 20]);
        await using var server = new CacheServer(_client, "cache");

        await FillAsync(server, "page", 100, PageBytes);

        Assert.Equal(5, (await other.GetStatusAsync()).SectionCount);
    }

    private static async Task FillAsync(CacheServer server, string prefix, int count, int bytes)
    {
        foreach (var numbers in Enumerable.Range(0, count).Chunk(bytes < PageBytes ? 256 : 4))
            await Task.WhenAll(numbers.Select(number => server.Cache.SetAsync($"{prefix}{number}", new byte[bytes])));
    }

    private static async Task<int> CountAsync(CacheServer server, string prefix, int count)
    {
        var values = await Task.WhenAll(Enumerable.Range(0, count).Select(number => server.Cache.GetAsync($"{prefix}{number}")));
        return values.Count(value => value is not null);
    }

    private async Task StartAsync()
    {
        var hocon = $"{TestTimes.Hocon}\ncheckpoint.replication.memory-max = {MemoryMax}b";
        _host = await CheckpointHost.StartAsync(new() { IsTemporary = true, Hocon = hocon, Port = LoopbackPorts.Free(1)[0] });
        _client = await CheckpointClient.ConnectAsync(_host.ClientOptions);
    }
}
