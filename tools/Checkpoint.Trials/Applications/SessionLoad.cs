using Checkpoint.Trials.Redis;
using Microsoft.Extensions.Caching.Distributed;

namespace Checkpoint.Trials.Applications;

/// <summary>The calls that ASP.NET Core's sessions make to a cache. Each operation picks a session at random.</summary>
internal sealed class SessionLoad(IDistributedCache cache, int sessions, int seed)
{
    private const int ValueBytes = 1000;

    private static readonly DistributedCacheEntryOptions Sliding = new() { SlidingExpiration = TimeSpan.FromMinutes(20) };

    private readonly Random _random = new(seed);

    public async ValueTask SaveAsync(int session, CancellationToken cancel)
    {
        var value = new byte[ValueBytes];
        BitConverter.TryWriteBytes(value, session);
        await cache.SetAsync(KeyOf(session), value, Sliding, cancel);
    }

    public async ValueTask SaveAndLoadAsync(CancellationToken cancel)
    {
        var session = Pick();
        await SaveAsync(session, cancel);
        await LoadAsync(session, cancel);
    }

    public async ValueTask LoadAndRefreshAsync(CancellationToken cancel)
    {
        var session = Pick();
        await LoadAsync(session, cancel);
        await cache.RefreshAsync(KeyOf(session), cancel);
    }

    private static string KeyOf(int session) => $"session:{session}";

    private async ValueTask LoadAsync(int session, CancellationToken cancel)
    {
        var value = await cache.GetAsync(KeyOf(session), cancel);
        RedisHistory.Check(value is { Length: ValueBytes } && BitConverter.ToInt32(value) == session, "a session is lost");
    }

    private int Pick()
    {
        lock (_random)
            return _random.Next(sessions);
    }
}
