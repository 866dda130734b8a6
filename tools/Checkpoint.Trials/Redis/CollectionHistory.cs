using static Checkpoint.Trials.Redis.RedisHistory;

namespace Checkpoint.Trials.Redis;

/// <summary>
/// A list, a set, a sorted set and a hash that always have the same elements, and a message for each of their changes. Steps throw as
/// those of <see cref="RedisHistory"/> do. Thread-safe.
/// </summary>
public sealed class CollectionHistory
{
    /// <summary>The collections grow to many pages, and then lose an old element for each new one.</summary>
    private const string Change = """
        local number = redis.call('incr', 'changes')
        local element = string.format('%09d', number) .. string.rep('.', number % 200)
        redis.call('sadd', 'set', element)
        redis.call('zadd', 'sorted', number, element)
        redis.call('hset', 'hash', element, number)
        if redis.call('rpush', 'list', element) > 400 then
          local oldest = redis.call('lpop', 'list')
          redis.call('srem', 'set', oldest)
          redis.call('zrem', 'sorted', oldest)
          redis.call('hdel', 'hash', oldest)
        end
        redis.call('publish', 'changes', number)
        return number
        """;

    private const int ChangesPerCheck = 20;

    private long _changes;
    private long _messages;
    private long _subscriptions;

    public async Task ChangeAsync(RespClient client)
    {
        var number = Served(await client.CallAsync("EVAL", Change, "0")).Number;
        Interlocked.Increment(ref _changes);
        if (number % ChangesPerCheck == 0)
            await CheckAsync(client);
    }

    /// <summary>The step of one subscriber. It waits for the messages of all changes that have been committed.</summary>
    public Func<RespClient, Task> NewSubscriber()
    {
        Subscription? subscription = null;
        return async client =>
        {
            if (subscription?.Client != client)
            {
                Served(await client.CallAsync("HELLO", "3"));
                Served(await client.CallAsync("SUBSCRIBE", "changes"));
                Interlocked.Increment(ref _subscriptions);
                subscription = new(client);
            }

            Interlocked.Add(ref _messages, await subscription.CatchUpAsync());
        };
    }

    public async Task CheckAsync(RespClient client)
    {
        var acknowledged = Interlocked.Read(ref _changes);
        var replies = await client.PipelineAsync(
            ["MULTI"], ["GET", "changes"], ["LRANGE", "list", "0", "-1"], ["ZRANGE", "sorted", "0", "-1"], ["SMEMBERS", "set"], ["HKEYS", "hash"], ["EXEC"]);
        var state = replies.ConvertAll(Served)[^1].Items!;
        var last = state[0].Number;
        var count = (int)Math.Min(last, 400);
        var expected = Enumerable.Range((int)last - count + 1, count).Select(number => $"{number:D9}{new string('.', number % 200)}").ToList();
        var found = state.Skip(1).Select(collection => collection.Items!.Select(element => element.Text)).ToList();
        Check(last >= acknowledged, $"{last} of {acknowledged} changes of the collections are left");
        Check(found[..2].TrueForAll(expected.SequenceEqual), $"a torn list or sorted set after change {last}");
        Check(found[2..].TrueForAll(all => expected.SequenceEqual(all.Order(StringComparer.Ordinal))), $"a torn set or hash after change {last}");
    }

    public override string ToString() =>
        $"{_changes} changes of four collections, none torn; {_messages} messages to {_subscriptions} subscriptions, none missed";

    private sealed class Subscription(RespClient client)
    {
        /// <summary>The number of the first message that must come. Earlier ones may come too.</summary>
        private long? _first;

        private long? _last;

        public RespClient Client => client;

        /// <returns>How many messages have come.</returns>
        public async Task<int> CatchUpAsync()
        {
            var count = 0;
            await client.SendAsync(RespClient.Encode("GET", "changes"));
            var reply = await client.ReadAsync();
            for (; reply.Kind == '>'; count++)
            {
                Take(reply);
                reply = await client.ReadAsync();
            }

            var committed = Served(reply).Number;
            _first ??= committed + 1;
            for (; committed >= _first && !(_last >= committed); count++)
                Take(await client.ReadAsync());
            return count;
        }

        private void Take(RespValue message)
        {
            var number = message.Items![2].Number;
            Check(_last is null ? !(number > _first) : number == _last + 1, $"a subscriber got message {number} after {_last ?? _first - 1}");
            _last = number;
        }
    }
}
