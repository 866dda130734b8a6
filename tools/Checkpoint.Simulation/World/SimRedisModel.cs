using System.Collections.Immutable;
using System.Globalization;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <param name="Items">A string has one, a list its elements, and a stream its entries as "MILLISECONDS-SEQUENCE VALUE".</param>
/// <param name="LastMillisecond">Since 1970 UTC; null if it does not expire.</param>
internal sealed record SimRedisValue(string[] Items, long? LastMillisecond)
{
    /// <param name="wall">Nanoseconds since 1970 UTC.</param>
    public bool IsDueAt(long wall) => wall / Millisecond > LastMillisecond;
}

/// <summary>What a single Redis would make of one run. It shares no code with the product's commands. Used once.</summary>
internal sealed class SimRedisModel(ImmutableDictionary<string, SimRedisValue> before, SimRedisRun run)
{
    public const string Nil = "nil";

    // The only consumer group has two keys here: its last delivered id, and its pending entries as "ID CONSUMER".
    private const string Position = "position";
    private const string Pending = "pending";

    private string? _expiredKey;

    public ImmutableDictionary<string, SimRedisValue> Keys { get; private set; } = before;

    public HashSet<string> Changed { get; } = [];

    public static string ListOf(IEnumerable<string> items) => $"[{string.Join(' ', items)}]";

    /// <returns>The reply that the run must have.</returns>
    public string Execute()
    {
        // A host that has caught up knows nothing of the updates before that, so an abort is always allowed.
        if (run.Command.Watch is { } watch && (run.Text == Nil || !ReferenceEquals(Keys.GetValueOrDefault(watch.Key), watch.Value)))
            return Nil;
        List<string> replies = [];
        foreach (var line in run.Command.Lines)
            replies.Add(Execute(line.Split(' ')));

        // All hosts have one wall clock here, so the primary must delete such a key before the command can succeed.
        if (_expiredKey is not null)
            return $"no reply, because {_expiredKey} was due before the command was sent";
        return run.Command.IsTransaction ? ListOf(replies) : replies[0];
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private static (long Time, long Sequence) IdOf(string entry)
    {
        var parts = entry.Split('-', ' ');
        return (Number(parts[0]), Number(parts[1]));
    }

    private static string EntriesOf(string[] entries) =>
        ListOf(entries.Select(entry => entry.Split(' ')).Select(parts => $"[{parts[0]} [f {parts[1]}]]"));

    private string Execute(string[] words) => words switch
    {
        ["get", var key] => ItemsOf(key).SingleOrDefault(Nil),
        ["set", var key, var value] => Set(key, value, lastMillisecond: null),
        ["set", var key, var value, "px", var time] => Set(key, value, run.Now + Number(time)),
        ["set", var key, var value, "px", var time, "nx"] => Find(key) is null ? Set(key, value, run.Now + Number(time)) : Nil,
        ["incr", var key] => Increment(key),
        ["pexpire", var key, var time] => Expire(key, run.Now + Number(time)),
        ["persist", var key] => Find(key)?.LastMillisecond is null ? "0" : Expire(key, lastMillisecond: null),
        ["pexpiretime", var key] => Find(key) is { } value ? $"{value.LastMillisecond ?? -1}" : "-2",
        ["rpush", var key, var element] => Push(key, element),
        ["lrange", var key, "0", "-1"] => ListOf(ItemsOf(key)),
        ["blpop", .. var keys, _] => PopAny(keys),
        ["blmove", var source, var target, "left", "right", _] => Move(source, target),
        ["xadd", var key, "maxlen", var length, "*", "f", var value] => AddEntry(key, value, (int)Number(length)),
        ["xrange", var key, "-", "+"] => EntriesOf(ItemsOf(key)),
        ["xread", "block", _, "streams", var key, var id] => ReadEntries(key, id),
        ["xgroup", "create", _, _, "0", "mkstream"] => Find(Position) is null ? Set(Position, "0-0", lastMillisecond: null) : "BUSYGROUP",
        ["xreadgroup", ..] when Find(Position) is null => "NOGROUP",
        ["xreadgroup", "group", _, var consumer, "count", "1", .., var key, ">"] => Deliver(key, consumer),
        ["xreadgroup", "group", _, var consumer, "streams", var key, "0"] => DeliverAgain(key, consumer),
        ["xack", _, _, var id] => Acknowledge(id),
        ["xautoclaim", var key, _, var consumer, "0", "0", "justid"] => Claim(key, consumer),
        _ => throw new NotSupportedException($"The model does not know '{string.Join(' ', words)}'."),
    };

    private string Set(string key, string value, long? lastMillisecond)
    {
        Store(key, new([value], lastMillisecond));
        return "OK";
    }

    private string Increment(string key)
    {
        var count = $"{Number(ItemsOf(key).SingleOrDefault("0")) + 1}";
        StoreItems(key, [count]);
        return count;
    }

    private string Expire(string key, long? lastMillisecond)
    {
        if (Find(key) is not { } value)
            return "0";
        Store(key, value with { LastMillisecond = lastMillisecond });
        return "1";
    }

    private string Push(string key, string element)
    {
        StoreItems(key, [.. ItemsOf(key), element]);
        return $"{ItemsOf(key).Length}";
    }

    private string Pop(string key)
    {
        var elements = ItemsOf(key);
        StoreItems(key, elements[1..]);
        return elements[0];
    }

    private string PopAny(string[] keys)
    {
        var key = Array.Find(keys, one => Find(one) is not null);
        return key is null ? Nil : ListOf([key, Pop(key)]);
    }

    private string Move(string source, string target)
    {
        if (Find(source) is null)
            return Nil;
        var element = Pop(source);
        Push(target, element);
        return element;
    }

    private string AddEntry(string key, string value, int lengthMax)
    {
        var entries = ItemsOf(key);
        var last = IdOf(entries.LastOrDefault("0-0"));
        var id = run.Now > last.Time ? $"{run.Now}-0" : $"{last.Time}-{last.Sequence + 1}";
        StoreItems(key, [.. entries.TakeLast(lengthMax - 1), $"{id} {value}"]);
        return id;
    }

    private string ReadEntries(string key, string after)
    {
        var entries = Array.FindAll(ItemsOf(key), entry => IdOf(entry).CompareTo(IdOf(after)) > 0);
        return entries.Length == 0 ? Nil : $"[[{key} {EntriesOf(entries)}]]";
    }

    private string Deliver(string key, string consumer)
    {
        if (Array.Find(ItemsOf(key), entry => IdOf(entry).CompareTo(IdOf(ItemsOf(Position)[0])) > 0) is not { } next)
            return Nil;
        var id = next.Split(' ')[0];
        StoreItems(Position, [id]);
        StoreItems(Pending, [.. ItemsOf(Pending), $"{id} {consumer}"]);
        return $"[[{key} {EntriesOf([next])}]]";
    }

    private string DeliverAgain(string key, string consumer)
    {
        var own = Array.FindAll(ItemsOf(key), entry => ItemsOf(Pending).Contains($"{entry.Split(' ')[0]} {consumer}"));
        return $"[[{key} {EntriesOf(own)}]]";
    }

    private string Acknowledge(string id)
    {
        var others = Array.FindAll(ItemsOf(Pending), entry => IdOf(entry) != IdOf(id));
        if (others.Length == ItemsOf(Pending).Length)
            return "0";
        StoreItems(Pending, others);
        return "1";
    }

    private string Claim(string key, string consumer)
    {
        var byExistence = ItemsOf(Pending).Select(entry => entry.Split(' ')[0]).ToLookup(id => ItemsOf(key).Select(IdOf).Contains(IdOf(id)));
        StoreItems(Pending, [.. byExistence[true].Select(id => $"{id} {consumer}")]);
        return ListOf(["0-0", ListOf(byExistence[true]), ListOf(byExistence[false])]);
    }

    private string[] ItemsOf(string key) => Find(key)?.Items ?? [];

    private SimRedisValue? Find(string key)
    {
        Keys.TryGetValue(key, out var value);
        if (value?.IsDueAt(run.Command.SentAtWall) == true)
            _expiredKey = key;
        return value;
    }

    /// <summary>The key keeps its expiration time.</summary>
    private void StoreItems(string key, string[] items) => Store(key, new(items, Find(key)?.LastMillisecond));

    private void Store(string key, SimRedisValue value)
    {
        Keys = value.Items.Length == 0 ? Keys.Remove(key) : Keys.SetItem(key, value);
        Changed.Add(key);
    }
}
