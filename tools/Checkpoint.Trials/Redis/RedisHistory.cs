using System.Collections.Concurrent;

namespace Checkpoint.Trials.Redis;

/// <summary>
/// The steps of the fault trial's clients, and the checks of what they saw. A step throws <see cref="IOException"/> if the host could not
/// serve it, and <see cref="TrialException"/> if a check fails. Thread-safe.
/// </summary>
public sealed class RedisHistory
{
    private const string Transfer = "return {redis.call('incr', 'a'), redis.call('hincrby', 'h', 'n', 1), redis.call('decr', 'b')}";
    private const string Release = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end";
    private const int LockMilliseconds = 200;

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ConcurrentDictionary<string, bool> _isApplied = new();
    private readonly ConcurrentBag<(TimeSpan From, TimeSpan Until, long Fencing)> _locks = [];
    private readonly HashSet<long> _counts = [];
    private long _highest;
    private long _attempts;
    private long _aborted;
    private long _names;

    /// <summary>Writes a key that nobody writes again.</summary>
    public async Task WriteAsync(RespClient client)
    {
        var key = $"w{Interlocked.Increment(ref _names)}";
        var reply = await client.CallAsync("SET", key, key);
        if (!reply.Text.StartsWith("ERR outcome unknown", StringComparison.Ordinal))
            _isApplied[key] = reply.Kind == '+';
        Served(reply);
    }

    /// <summary>Changes three counters together, by EXEC, by a script, or under WATCH, and reads two of them.</summary>
    public async Task CountAsync(RespClient client)
    {
        var before = Volatile.Read(ref _highest);
        var read = Served(await client.CallAsync("MGET", "a", "b")).Items!;
        Check(read[0].Number >= before && read[0].Number == -read[1].Number, $"MGET has {read[0]} and {read[1]} after {before}");
        var way = Interlocked.Increment(ref _attempts) % 3;
        var watched = way == 0 ? (await client.PipelineAsync(["WATCH", "a"], ["GET", "a"])).ConvertAll(Served)[1] : null;
        var reply = Served(way == 1
            ? await client.CallAsync("EVAL", Transfer, "0")
            : (await client.PipelineAsync(["MULTI"], ["INCR", "a"], ["HINCRBY", "h", "n", "1"], ["DECR", "b"], ["EXEC"]))[^1]);
        if (reply.Items is not [{ Number: var count }, var field, var negative])
        {
            Interlocked.Increment(ref _aborted);
            return;
        }

        Check(count == field.Number && count == -negative.Number, $"a torn transaction: {reply}");
        Check(watched is null || count == watched.Number + 1, $"EXEC has made {count} of the watched {watched}");
        lock (_counts)
        {
            Check(count > before && _counts.Add(count), $"{count} was counted again");
            _highest = Math.Max(_highest, count);
        }
    }

    /// <summary>Takes a lock. Some holders let it expire.</summary>
    public async Task LockAsync(RespClient client)
    {
        var (token, expires) = (Interlocked.Increment(ref _names), _clock.Elapsed + TimeSpan.FromMilliseconds(LockMilliseconds));
        if (Served(await client.CallAsync("SET", "lock", $"{token}", "NX", "PX", $"{LockMilliseconds}")).IsNil)
            return;
        var (from, until, fencing) = (_clock.Elapsed, expires, 0L);
        try
        {
            fencing = Served(await client.CallAsync("CHECKPOINT.FENCE", "lock", $"{token}")).Number;
            Check(fencing > 0 || _clock.Elapsed >= expires, "an unexpired lock was lost");
            if (token % 10 == 0)
                return;
            until = TimeSpan.FromTicks(Math.Min(expires.Ticks, _clock.Elapsed.Ticks));
            Served(await client.CallAsync("EVAL", Release, "1", "lock", $"{token}"));
        }
        finally
        {
            if (from < until)
                _locks.Add((from, until, fencing));
        }
    }

    /// <summary>When all steps have ended.</summary>
    public async Task CheckAsync(RespClient client)
    {
        foreach (var keys in _isApplied.Keys.Chunk(1000))
            foreach (var (key, value) in keys.Zip(Served(await client.CallAsync(["MGET", .. keys])).Items!))
                Check(_isApplied[key] ? value.Text == key : value.IsNil, $"{key} was lost, or applied after TRYAGAIN");
        var count = Served(await client.CallAsync("GET", "a")).Number;
        Check(count >= _highest && count <= _attempts - _aborted, $"the counter is {count} after {_highest}");
        var locks = _locks.OrderBy(held => held.From).ToList();
        Check(locks.Zip(locks.Skip(1)).All(pair => pair.First.Until <= pair.Second.From), "a lock had two holders");
        var numbers = locks.Select(held => held.Fencing).Where(number => number > 0).ToList();
        Check(numbers.SequenceEqual(numbers.Distinct().Order()), "a fencing number has not risen");
    }

    public override string ToString() =>
        $"{_isApplied.Count(write => write.Value)} writes, none lost; {_counts.Count} transactions, none torn; "
        + $"{_locks.Count} locks, never two holders";

    internal static RespValue Served(RespValue reply) =>
        reply.Kind != '-' ? reply
        : reply.Text.Split(' ') is ["TRYAGAIN", ..] or ["ERR", "outcome", "unknown:", ..] ? throw new IOException(reply.Text)
        : throw new TrialException($"unexpected: {reply}");

    internal static void Check(bool holds, string otherwise)
    {
        if (!holds)
            throw new TrialException(otherwise);
    }
}
