using static Checkpoint.Trials.Redis.RedisHistory;

namespace Checkpoint.Trials.Redis;

/// <summary>One queue of numbered jobs, which must come out once and in order.</summary>
/// <param name="type">list, zset or stream.</param>
internal sealed class Backlog(string type, string key, int jobBytes)
{
    private long _pushed;
    private long _popped;

    /// <summary>The change of length whose outcome is not known yet.</summary>
    private int _pending;

    public string Type => type;

    public string Key => key;

    public long Length => _pushed - _popped;

    public long Popped => _popped;

    /// <summary>Pushes or pops at most <paramref name="stepMax"/> jobs, to bring the queue closer to that length.</summary>
    /// <exception cref="IOException">The outcome is unknown, and the next call finds it out.</exception>
    public async Task ApproachAsync(RespClient client, long length, int stepMax)
    {
        var change = await StoredLengthAsync(client) - Length;
        Check(change == 0 || change == _pending, $"the {type} has {Length + change} jobs instead of {Length}");
        _pushed += Math.Max(change, 0);
        _popped += Math.Max(-change, 0);

        _pending = (int)Math.Clamp(length - Length, -stepMax, stepMax);
        if (_pending > 0)
            await PushAsync(client, _pending);
        else if (_pending < 0)
            await PopAsync(client, -_pending);
        _pending = 0;
    }

    /// <summary>After an unknown outcome, the length of the queue tells whether the jobs are there.</summary>
    public async Task PushAsync(RespClient client, int count)
    {
        var numbers = Enumerable.Range(1, count).Select(index => _pushed + index);
        string[][] commands = type switch
        {
            "list" => [["LPUSH", key, .. numbers.Select(JobOf)]],
            "zset" => [["ZADD", key, .. numbers.SelectMany(number => new[] { $"{number}", JobOf(number) })]],
            _ => [["MULTI"], .. numbers.Select(number => new[] { "XADD", key, $"{number}", "job", JobOf(number) }), ["EXEC"]],
        };
        try
        {
            Served((await client.PipelineAsync(commands))[^1]);
            _pushed += count;
        }
        catch (IOException)
        {
            var added = await StoredLengthAsync(client) - Length;
            Check(added == 0 || added == count, $"a push of {count} jobs has added {added} to the {type}");
            _pushed += added;
        }
    }

    public async Task PopAsync(RespClient client, int count)
    {
        string[][] commands = type switch
        {
            "list" => [["RPOP", key, $"{count}"]],
            "zset" => [["ZPOPMIN", key, $"{count}"]],
            _ => [["XRANGE", key, "-", "+", "COUNT", $"{count}"], ["XTRIM", key, "MINID", $"{_popped + count + 1}"]],
        };
        var replies = await client.PipelineAsync(commands);
        Check(replies.TrueForAll(reply => !Served(reply).IsNil), $"the {type} is empty after job {_popped}");
        var items = replies[0].Items!;
        var jobs = type switch
        {
            "list" => items,
            "zset" => items.Chunk(2).Select(pair => pair[0]),
            _ => items.Select(entry => entry.Items![1].Items![1]),
        };
        var expected = Enumerable.Range(1, count).Select(index => JobOf(_popped + index));
        Check(jobs.Select(job => job.Text).SequenceEqual(expected), $"the {type} has wrong jobs after job {_popped}");
        _popped += count;
    }

    /// <summary>Removes the oldest jobs with one command.</summary>
    public async Task TrimAsync(RespClient client, long length)
    {
        _popped = _pushed - length;
        Served(await client.CallAsync(type switch
        {
            "list" => ["LTRIM", key, "0", $"{length - 1}"],
            "zset" => ["ZREMRANGEBYSCORE", key, "0", $"{_popped}"],
            _ => ["XTRIM", key, "MAXLEN", $"{length}"],
        }));
    }

    public async Task<long> StoredLengthAsync(RespClient client) =>
        Served(await client.CallAsync(type switch { "list" => "LLEN", "zset" => "ZCARD", _ => "XLEN" }, key)).Number;

    private string JobOf(long number) => $"{number}".PadRight(jobBytes, (char)('a' + (number % 26)));
}
