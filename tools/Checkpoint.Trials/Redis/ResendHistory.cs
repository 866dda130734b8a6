using System.Collections.Concurrent;
using static Checkpoint.Trials.Redis.RedisHistory;

namespace Checkpoint.Trials.Redis;

/// <summary>
/// Clients that give up on an INCR, close their connection and send it again, as libraries with a short timeout do. A counter must have
/// at least the acknowledged INCR, and at most those that were not refused. Thread-safe.
/// </summary>
public sealed class ResendHistory
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1.2);

    private readonly ConcurrentBag<Counter> _counters = [];
    private long _names;
    private long _timeouts;

    /// <summary>The step of one client. It throws as those of <see cref="RedisHistory"/> do, and its next call resends.</summary>
    public Func<RespClient, Task> NewClient()
    {
        Counter? counter = null;
        return client =>
        {
            if (counter is null or { Acknowledged: > 0 })
            {
                counter = new($"r{Interlocked.Increment(ref _names)}");
                _counters.Add(counter);
            }

            return IncrementAsync(client, counter);
        };
    }

    /// <summary>When all steps have ended.</summary>
    public async Task CheckAsync(RespClient client)
    {
        foreach (var some in _counters.Chunk(1000))
        {
            var values = Served(await client.CallAsync(["MGET", .. some.Select(counter => counter.Key)])).Items!;
            foreach (var (counter, value) in some.Zip(values))
                Check(
                    value.Number >= counter.Acknowledged && value.Number <= counter.MayBeApplied,
                    $"{counter.Key} is {value.Number}, after {counter.MayBeApplied} sends and the reply {counter.Acknowledged}");
        }
    }

    public override string ToString() =>
        $"{_timeouts} resends after a timeout, {_counters.Count(counter => counter.Acknowledged > 1)} counted again";

    private async Task IncrementAsync(RespClient client, Counter counter)
    {
        counter.MayBeApplied++;
        try
        {
            var reply = await client.CallAsync("INCR", counter.Key).WaitAsync(Timeout);
            if (reply.Text.StartsWith("TRYAGAIN", StringComparison.Ordinal))
                counter.MayBeApplied--;
            counter.Acknowledged = Served(reply).Number;
        }
        catch (TimeoutException late)
        {
            Interlocked.Increment(ref _timeouts);
            throw new GaveUpException(late);
        }
    }

    private sealed class Counter(string key)
    {
        public string Key => key;

        public int MayBeApplied { get; set; }

        public long Acknowledged { get; set; }
    }
}

/// <summary>The client's own timeout has ended a step, which is no error of its host.</summary>
public sealed class GaveUpException(TimeoutException cause) : IOException("the client has given up", cause);
