using System.Collections.Concurrent;
using static Checkpoint.Trials.Redis.RedisHistory;

namespace Checkpoint.Trials.Redis;

/// <summary>One stream that all hosts add to and follow. Steps throw as those of <see cref="RedisHistory"/> do. Thread-safe.</summary>
public sealed class StreamHistory
{
    private const string Start = "0-0";

    private readonly ConcurrentBag<Entry> _acknowledged = [];

    /// <summary>The values whose XADD got TRYAGAIN.</summary>
    private readonly ConcurrentBag<string> _refused = [];

    /// <summary>All that each client has read, over all its connections.</summary>
    private readonly ConcurrentBag<List<Entry>> _followed = [];

    private long _lastValue;

    /// <summary>The step of one client. It adds an entry, and reads on from where it has stopped.</summary>
    public Func<RespClient, Task> NewClient()
    {
        List<Entry> read = [];
        _followed.Add(read);
        return async client =>
        {
            var added = await AddAsync(client);
            var entries = await ReadAfterAsync(client, read.LastOrDefault()?.Id ?? Start);
            Check(entries.Contains(added), $"XREAD misses {added}, which its client has just added");
            read.AddRange(entries);
        };
    }

    /// <summary>When all steps have ended.</summary>
    public async Task CheckAsync(RespClient client)
    {
        var entries = await ReadAfterAsync(client, Start);
        var values = entries.Select(entry => entry.Value).ToHashSet();
        var lost = _acknowledged.Except(entries).FirstOrDefault();
        Check(lost is null, $"the stream has lost {lost}");
        Check(values.Count == entries.Count, "an XADD was applied twice");
        Check(!values.Overlaps(_refused), "an XADD was applied after TRYAGAIN");
        Check(entries.DistinctBy(entry => entry.Id).Count() == entries.Count, "two entries of the stream have one id");
        Check(_followed.All(read => read.SequenceEqual(entries.Take(read.Count))), "a reader of the stream has seen other entries");
    }

    public override string ToString() => $"{_acknowledged.Count} stream entries, none lost or repeated";

    /// <summary>It reads in pages, because the stream of a long run exceeds the limit of one command.</summary>
    private static async Task<List<Entry>> ReadAfterAsync(RespClient client, string id)
    {
        const int PageEntries = 1000;
        List<Entry> entries = [];
        IReadOnlyList<RespValue> page;
        do
        {
            var after = entries.LastOrDefault()?.Id ?? id;
            var reply = Served(await client.CallAsync("XREAD", "COUNT", $"{PageEntries}", "STREAMS", "stream", after));
            page = reply.IsNil ? [] : reply.Items![0].Items![1].Items!;
            entries.AddRange(page.Select(entry => new Entry(entry.Items![0].Text, entry.Items[1].Items![1].Text)));
        }
        while (page.Count == PageEntries);

        return entries;
    }

    private async Task<Entry> AddAsync(RespClient client)
    {
        var value = $"{Interlocked.Increment(ref _lastValue)}";
        var reply = await client.CallAsync("XADD", "stream", "*", "n", value);
        if (reply.Text.StartsWith("TRYAGAIN", StringComparison.Ordinal))
            _refused.Add(value);
        var entry = new Entry(Served(reply).Text, value);
        _acknowledged.Add(entry);
        return entry;
    }

    private sealed record Entry(string Id, string Value);
}
