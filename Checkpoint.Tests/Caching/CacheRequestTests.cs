using System.Collections.Concurrent;
using Checkpoint.Caching;
using Checkpoint.Testing;
using Microsoft.Extensions.Caching.Distributed;

namespace Checkpoint.Tests.Caching;

/// <summary>Which calls the cache makes to its checkpoint.</summary>
public sealed class CacheRequestTests : IAsyncLifetime
{
    private readonly FakeCheckpointService _service = new();
    private readonly ConcurrentQueue<string> _calls = new();
    private Func<string, object?[], object?> _answer = (_, _) => null;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _service.DisposeAsync();

    [Fact(DisplayName = "A sliding entry whose expiration has been moved is read with one request")]
    public async Task One_request()
    {
        await using var server = await StartAsync();
        await server.Cache.SetAsync("key", [1], new() { SlidingExpiration = TimeSpan.FromMinutes(20) });
        server.Clock.Ahead = TimeSpan.FromMinutes(10);
        await server.Cache.RefreshAsync("key");
        _calls.Clear();

        Assert.Equal([1], await server.Cache.GetAsync("key"));

        Assert.Single(_calls, call => call != nameof(ICheckpoint.WriteAsync));
    }

    [Fact(DisplayName = "An eviction deletes its entries together")]
    public async Task Eviction()
    {
        await using var server = await StartAsync(options => options.MaxEntries = 64);

        for (var number = 0; number <= 64; number++)
            await server.Cache.SetAsync($"{number}", [1]);

        var values = await Task.WhenAll(Enumerable.Range(0, 65).Select(number => server.Cache.GetAsync($"{number}")));
        Assert.Equal(61, values.Count(value => value is not null));
        Assert.DoesNotContain(nameof(ICheckpoint.TryDeleteSectionAsync), _calls);
    }

    private async Task<CacheServer> StartAsync(Action<CheckpointCacheOptions>? configure = null)
    {
        var client = await _service.ConnectAsync();
#pragma warning disable CA2012 // The proxy returns the task to its caller, who awaits it once.
        var watched = Interposed.On(client, (call, arguments) =>
            call == nameof(ICheckpointClient.OpenOrCreateAsync) ? OpenAsync((CheckpointAttributes)arguments[1]!) : null);
#pragma warning restore CA2012
        return new(watched, "cache", configure);

        async ValueTask<ICheckpoint> OpenAsync(CheckpointAttributes attributes) =>
            Interposed.On(await client.OpenOrCreateAsync("cache", attributes), (call, arguments) =>
            {
                _calls.Enqueue(call);
                return _answer(call, arguments);
            });
    }
}
