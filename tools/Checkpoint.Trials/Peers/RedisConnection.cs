using StackExchange.Redis;

namespace Checkpoint.Trials.Peers;

/// <summary>
/// Redis through StackExchange.Redis. WAIT holds up what comes after it on its connection, so with one multiplexer synchronous writes go one by one,
/// however many are asked for: the keys can be spread over several.
/// </summary>
public sealed class RedisConnection : IPeerConnection
{
    private const int WaitMilliseconds = 5000;

    /// <summary>Redis 7 can take 100 ms for a WAIT that stood behind another one, and 64 of them stand on one connection.</summary>
    private const int QueueMilliseconds = 60_000;

    private readonly IReadOnlyList<ConnectionMultiplexer> _multiplexers;
    private readonly IReadOnlyList<RedisKey> _keys;

    private RedisConnection(IReadOnlyList<ConnectionMultiplexer> multiplexers, IReadOnlyList<RedisKey> keys) => (_multiplexers, _keys) = (multiplexers, keys);

    public static async Task<RedisConnection> ConnectAsync(int port, string name, int keys, int multiplexers)
    {
        var options = new ConfigurationOptions { EndPoints = { { "127.0.0.1", port } }, AsyncTimeout = QueueMilliseconds };
        return new RedisConnection(
            await Task.WhenAll(Enumerable.Range(0, multiplexers).Select(_ => ConnectionMultiplexer.ConnectAsync(options))),
            [.. Enumerable.Range(0, keys).Select(key => (RedisKey)string.Create(CultureInfo.InvariantCulture, $"{name}-{key}"))]);
    }

    /// <exception cref="TrialException">A replica is away.</exception>
    public async Task OverwriteAsync(int section, ReadOnlyMemory<byte> data)
    {
        var database = Database(section);
        var set = database.StringSetAsync(_keys[section], data);
        var wait = database.ExecuteAsync("WAIT", RedisServers.Replicas, WaitMilliseconds);
        await set;
        if ((int)await wait != RedisServers.Replicas)
            throw new TrialException("Redis has not written to both replicas");
    }

    public async Task<ReadOnlyMemory<byte>> ReadAsync(int section) => await Database(section).StringGetAsync(_keys[section]);

    public async ValueTask DisposeAsync()
    {
        await Database(0).KeyDeleteAsync([.. _keys]);
        foreach (var multiplexer in _multiplexers)
            await multiplexer.DisposeAsync();
    }

    private IDatabase Database(int section) => _multiplexers[section % _multiplexers.Count].GetDatabase();
}
