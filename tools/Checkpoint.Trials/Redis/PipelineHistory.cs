using System.Collections.Concurrent;
using static Checkpoint.Trials.Redis.RedisHistory;

namespace Checkpoint.Trials.Redis;

/// <summary>
/// Pipelines that are longer than a batch, so that a host has several commits in flight. Each appends rising numbers to a key of its own,
/// which then shows what was applied, how often and in what order. Some also increment a key that all hosts share. Thread-safe.
/// </summary>
public sealed class PipelineHistory
{
    private const int Appends = 250;
    private const string SharedKey = "pipelines";

    private readonly ConcurrentDictionary<string, Outcome[]> _pipelines = new();
    private readonly ConcurrentDictionary<long, bool> _counts = new();
    private long _names;

    private enum Outcome
    {
        Unknown,
        Applied,
        Refused,
    }

    /// <summary>The step of a client. It throws as those of <see cref="RedisHistory"/> do.</summary>
    public async Task AppendAsync(RespClient client)
    {
        var name = Interlocked.Increment(ref _names);
        var key = $"p{name}";
        var outcomes = new Outcome[Appends];
        _pipelines[key] = outcomes;
        List<string[]> commands = [.. Enumerable.Range(0, Appends).Select(number => new[] { "APPEND", key, $"{number} " })];
        var isSharing = name % 4 == 0;
        if (isSharing)
            commands.Insert(0, ["INCR", SharedKey]);

        var replies = await client.PipelineAsync(commands);
        replies[^Appends..].ConvertAll(OutcomeOf).CopyTo(outcomes);
        if (isSharing && OutcomeOf(replies[0]) == Outcome.Applied)
        {
            var isNew = _counts.TryAdd(replies[0].Number, true);
            Check(isNew, $"two pipelines have counted {replies[0].Number}");
        }

        replies.ForEach(reply => Served(reply));
    }

    /// <summary>When all steps have ended.</summary>
    public async Task CheckAsync(RespClient client)
    {
        foreach (var keys in _pipelines.Keys.Chunk(100))
        {
            var values = Served(await client.CallAsync(["MGET", .. keys])).Items!;
            foreach (var (key, value) in keys.Zip(values))
                CheckKey(key, value.IsNil ? "" : value.Text);
        }

        var count = Served(await client.CallAsync("GET", SharedKey)).Number;
        Check(_counts.Keys.All(counted => counted <= count), $"{SharedKey} has fallen to {count}");
    }

    public override string ToString() => $"{_pipelines.Count} pipelines, each in order";

    private static Outcome OutcomeOf(RespValue reply) => reply switch
    {
        { Kind: ':' } => Outcome.Applied,
        _ when reply.Text.StartsWith("TRYAGAIN", StringComparison.Ordinal) => Outcome.Refused,
        _ => Outcome.Unknown,
    };

    private void CheckKey(string key, string value)
    {
        var words = value.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var numbers = Array.ConvertAll(words, word => int.Parse(word, CultureInfo.InvariantCulture));
        Check(numbers.SequenceEqual(numbers.Distinct().Order()), $"{key} has a command twice or out of order: {value}");
        var outcomes = _pipelines[key];
        for (var number = 0; number < Appends; number++)
        {
            var contradiction = numbers.Contains(number) ? Outcome.Refused : Outcome.Applied;
            Check(outcomes[number] != contradiction, $"command {number} of {key} was lost, or applied after TRYAGAIN");
        }
    }
}
