using System.Collections.Concurrent;
using System.Diagnostics;
using static Checkpoint.Trials.Redis.RedisHistory;

namespace Checkpoint.Trials.Redis;

/// <summary>
/// Keys that are extended just before their end, while clients of all hosts look at them. A key must be either extended or seen absent,
/// never both. Steps throw as those of <see cref="RedisHistory"/> do. Thread-safe.
/// </summary>
public sealed class ExpiryHistory
{
    private const int LifeMilliseconds = 1000;

    /// <summary>An extension is sent at most this long before the end. A slow link delays it for longer.</summary>
    private const int MarginMilliseconds = 150;

    private const int WatchedMilliseconds = 500;
    private const string Take = "local absent = {} for i, key in ipairs(KEYS) do absent[i] = 1 - redis.call('exists', key) end "
        + "redis.call('incr', 'takers') return absent";

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ConcurrentDictionary<string, long> _ends = new();
    private readonly ConcurrentDictionary<string, bool> _extended = new();
    private readonly ConcurrentDictionary<string, bool> _seenAbsent = new();
    private readonly ConcurrentDictionary<string, long> _toExtend = new();
    private long _names;
    private long _looks;

    /// <summary>Creates one key, and extends those whose end is near.</summary>
    public async Task ExtendAsync(RespClient client)
    {
        var now = _clock.ElapsedMilliseconds;
        var created = $"e{Interlocked.Increment(ref _names)}";
        List<string> due = [];
        foreach (var (key, _) in _toExtend.Where(pair => pair.Value - now < MarginMilliseconds))
        {
            if (_toExtend.TryRemove(key, out _))
                due.Add(key);
        }

        var replies = await client.PipelineAsync(
            [.. due.Select(key => new[] { "PERSIST", key }), ["SET", created, "1", "PX", $"{LifeMilliseconds}"]]);
        foreach (var (key, _) in due.Zip(replies).Where(pair => Served(pair.Second).Number == 1))
            _extended[key] = true;
        Served(replies[^1]);
        _ends[created] = now + LifeMilliseconds;
        _toExtend[created] = now + LifeMilliseconds;
    }

    /// <summary>Reads the keys around their end, or lets a script that writes act on their absence.</summary>
    public async Task LookAsync(RespClient client)
    {
        var now = _clock.ElapsedMilliseconds;
        foreach (var (key, _) in _ends.Where(pair => now - pair.Value > WatchedMilliseconds))
            _ends.TryRemove(key, out _);
        string[] keys = ["none", .. _ends.Where(pair => pair.Value <= now).Select(pair => pair.Key)];
        var isScript = Interlocked.Increment(ref _looks) % 10 == 0;
        var reply = Served(await client.CallAsync(isScript ? ["EVAL", Take, $"{keys.Length}", .. keys] : ["MGET", .. keys]));
        foreach (var (key, _) in keys.Zip(reply.Items!).Skip(1).Where(pair => isScript ? pair.Second.Number == 1 : pair.Second.IsNil))
            _seenAbsent[key] = true;
    }

    /// <summary>When all steps have ended.</summary>
    public async Task CheckAsync(RespClient client)
    {
        var both = _extended.Keys.Count(_seenAbsent.ContainsKey);
        Check(both == 0, $"{both} keys were seen absent, although they were extended");
        foreach (var keys in _extended.Keys.Chunk(1000))
            Check(Served(await client.CallAsync(["EXISTS", .. keys])).Number == keys.Length, "an extended key has expired");
        foreach (var keys in _seenAbsent.Keys.Chunk(1000))
            Check(Served(await client.CallAsync(["EXISTS", .. keys])).Number == 0, "an expired key has come back");
    }

    public override string ToString() => $"{_extended.Count} late extensions and {_seenAbsent.Count} expiries, each final";
}
