using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cluster;
using Microsoft.Extensions.Caching.Distributed;
using static Checkpoint.Tests.Cluster.Samples;

namespace Checkpoint.Tests.Caching;

/// <summary>What happens to an entry between two requests of one call.</summary>
[Collection(SharedClusterCollection.Name)]
[Trait("Category", "Long")]
public sealed class CacheRaceSpec(SharedCluster cluster) : IDisposable
{
    private static readonly DistributedCacheEntryOptions Hour = new() { AbsoluteExpirationRelativeToNow = TimeSpan.FromHours(1) };
    private static readonly DistributedCacheEntryOptions Day = new() { AbsoluteExpirationRelativeToNow = TimeSpan.FromDays(1) };
    private static readonly DistributedCacheEntryOptions Sliding = new() { SlidingExpiration = TimeSpan.FromMinutes(20) };

    private const string Read = nameof(ICheckpoint.TryReadSectionAsync);
    private const string Move = nameof(ICheckpoint.TrySetExpirationAsync);

    private static readonly (string Call, Action Happens) RefusedWrite =
        (nameof(ICheckpoint.SetAsync), () => throw Fault(AisStatus.NoResources));

    private readonly CheckpointName _name = Name("race");
    private readonly Queue<(string Call, Action Happens)> _script = new();

    /// <summary>What did not happen has proved nothing.</summary>
    public void Dispose() => Assert.Empty(_script);

    [Fact(DisplayName = "Two servers set a key all the time: in the end it has the expiration of the value that is there")]
    public async Task Many_set()
    {
        await using var one = new CacheServer(cluster.A.Client, _name);
        await using var two = new CacheServer(cluster.B.Client, _name);
        for (var round = 0; round < 50; round++)
        {
            await Task.WhenAll(one.Cache.SetAsync("key", [1], Hour), two.Cache.SetAsync("key", [24], Day));

            var hours = Assert.Single((await one.Cache.GetAsync("key"))!);
            Assert.InRange(await HoursLeftAsync(), hours - 0.1, hours);
        }
    }

    [Theory(DisplayName = "An entry that goes between its read and the move of its expiration stays gone, and is answered only if it was there when its times were read")]
    [InlineData(Read, null)]
    [InlineData(Move, (byte)1)]
    public async Task Gone_while_moved(string call, byte? value)
    {
        await using var two = new CacheServer(cluster.B.Client, _name);
        await using var one = Interrupted((call, () => two.Cache.Remove("key")));
        await two.Cache.SetAsync("key", [1], Sliding);
        one.Clock.Ahead = TimeSpan.FromMinutes(10);

        Assert.Equal(value, (await one.Cache.GetAsync("key"))?.Single());

        Assert.Empty(await CacheServer.SectionsAsync(cluster.C, _name));
    }

    [Fact(DisplayName = "An entry that another server sets between its read and the move of its expiration keeps the new expiration")]
    public async Task Set_while_moved()
    {
        await using var two = new CacheServer(cluster.B.Client, _name);
        await using var one = Interrupted((Move, () => two.Cache.Set("key", [2], Hour)));
        await two.Cache.SetAsync("key", [1], Sliding);
        one.Clock.Ahead = TimeSpan.FromMinutes(10);

        Assert.Equal([1], await one.Cache.GetAsync("key"));

        Assert.Equal([2], await two.Cache.GetAsync("key"));
        Assert.InRange(await HoursLeftAsync(), 0.9, 1);
    }

    [Fact(DisplayName = "An entry is answered although the hosts refuse to move its expiration; the next read or refresh tries it again")]
    public async Task Not_moved()
    {
        await using var server = Interrupted((Move, () => throw Fault(AisStatus.NoResources)), (Move, () => throw Fault(AisStatus.NoMemory)));
        await using var two = new CacheServer(cluster.B.Client, _name);
        await two.Cache.SetAsync("key", [1], Sliding);
        server.Clock.Ahead = TimeSpan.FromMinutes(10);

        Assert.Equal([1], await server.Cache.GetAsync("key"));
        Assert.Equal(AisStatus.NoMemory, (await Assert.ThrowsAsync<CheckpointException>(() => server.Cache.RefreshAsync("key"))).Status);
        await server.Cache.RefreshAsync("key");
        Assert.InRange(await HoursLeftAsync(), 31 / 60.0, 32 / 60.0);
    }

    [Fact(DisplayName = "A call whose host dies is made again, and a checkpoint that went with its last host is made anew")]
    public async Task Made_again()
    {
        AisStatus[] faults = [AisStatus.Timeout, AisStatus.TryAgain, AisStatus.Unavailable, AisStatus.BadHandle];
        await using var server = Interrupted([.. faults.Select(status => (nameof(ICheckpoint.SetAsync), new Action(() => throw Fault(status))))]);

        await server.Cache.SetAsync("key", [1], Hour);

        Assert.Equal([1], await server.Cache.GetAsync("key"));
    }

    [Fact(DisplayName = "A write that is refused until the next heartbeat brings credit succeeds, although there is nothing to evict")]
    public async Task Waits_for_credit()
    {
        await using var server = Interrupted([.. Enumerable.Repeat(RefusedWrite, 5)]);

        await server.Cache.SetAsync("key", [1], Hour);

        Assert.Equal([1], await server.Cache.GetAsync("key"));
    }

    [Fact(DisplayName = "After one write has waited in vain, refused writes fail at once for a while, so that they do not queue up")]
    public async Task Waits_once()
    {
        await using var server = Interrupted([.. Enumerable.Repeat(RefusedWrite, 100)]);
        await Assert.ThrowsAsync<CheckpointException>(() => server.Cache.SetAsync("key", [1], Hour));
        var left = _script.Count;

        await Assert.ThrowsAsync<CheckpointException>(() => server.Cache.SetAsync("key", [1], Hour));

        Assert.Equal(left - 2, _script.Count);
        server.Clock.Ahead = TimeSpan.FromMinutes(1);
        await server.Cache.SetAsync("key", [1], Hour);
    }

    private static CheckpointException Fault(AisStatus status) => new(status, "a test");

    /// <summary>A server at whose checkpoint things happen, one after another, each before the next call of its name.</summary>
    private CacheServer Interrupted(params (string Call, Action Happens)[] script)
    {
        var client = cluster.A.Client;
        foreach (var one in script)
            _script.Enqueue(one);
        return new CacheServer(
            Interposed.On<ICheckpointClient>(client, (method, arguments) =>
                method == nameof(ICheckpointClient.OpenOrCreateAsync) ? OpenAsync((CheckpointAttributes)arguments[1]!) : null),
            _name);

        async ValueTask<ICheckpoint> OpenAsync(CheckpointAttributes attributes)
        {
            var opened = await client.OpenOrCreateAsync(_name, attributes);
            return Interposed.On(opened, (method, arguments) =>
            {
                if (_script.TryPeek(out var next) && next.Call == method)
                    _script.Dequeue().Happens();
                return null;
            });
        }
    }

    private async Task<double> HoursLeftAsync() =>
        (Assert.Single(await CacheServer.SectionsAsync(cluster.C, _name)).Value - TimeProvider.System.GetUtcNow()).TotalHours;
}
