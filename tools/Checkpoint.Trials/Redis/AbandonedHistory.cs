using System.Collections.Concurrent;
using static Checkpoint.Trials.Redis.RedisHistory;

namespace Checkpoint.Trials.Redis;

/// <summary>
/// Clients that give up on a pipeline of writes during a failover, and then write one of its keys over a new connection to the same host.
/// That later write must stay. They have a database of their own, so that no other client's commit keeps theirs in the queue. Thread-safe.
/// </summary>
public sealed class AbandonedHistory
{
    /// <summary>More than a batch, so that some are in a commit while others wait.</summary>
    private const int Writes = 110;

    private readonly ConcurrentBag<string> _rewritten = [];
    private long _names;

    /// <summary>It throws as the steps of <see cref="RedisHistory"/> do.</summary>
    /// <param name="patience">After which the client gives up.</param>
    public async Task GiveUpAsync(Func<Task<RespClient>> connect, TimeSpan patience)
    {
        var prefix = $"{Interlocked.Increment(ref _names):x}.";
        using (var impatient = await SelectAsync(await connect()))
        {
            // The script keeps the queue busy until all writes have joined it. Inline commands are short enough to be read at once.
            var writes = Enumerable.Range(0, Writes).Select(number => $"SET {prefix}{number} 0\r\n");
            await impatient.SendAsync($"EVAL \"for i = 1, 2e5 do end\" 0\r\n{string.Concat(writes)}");
            try
            {
                await ReadAllAsync(impatient).WaitAsync(patience);
                return;
            }
            catch (TimeoutException)
            {
                // The connection is closed now, and the client goes on.
            }
        }

        using var client = await SelectAsync(await connect());
        Served(await client.CallAsync("SET", $"{prefix}50", "later"));
        _rewritten.Add($"{prefix}50");
    }

    /// <summary>When all steps have ended.</summary>
    public async Task CheckAsync(RespClient client)
    {
        await SelectAsync(client);
        foreach (var key in _rewritten)
            Check(Served(await client.CallAsync("GET", key)).Text == "later", $"an abandoned write has replaced the later one of {key}");
    }

    public override string ToString() => $"{_rewritten.Count} pipelines given up, none replaced a later write";

    private static async Task<RespClient> SelectAsync(RespClient client)
    {
        Served(await client.CallAsync("SELECT", "1"));
        return client;
    }

    private static async Task ReadAllAsync(RespClient client)
    {
        for (var number = 0; number <= Writes; number++)
            Served(await client.ReadAsync());
    }
}
