using System.Text;

namespace Checkpoint.Redis;

/// <summary>One notification, with the two flags of notify-keyspace-events that it needs.</summary>
internal readonly record struct KeyEvent(ChannelMessage Message, char ChannelFlag, char ClassFlag);

/// <summary>The channels of keyspace notifications. A connection gets them only for the databases that it has named.</summary>
internal static class KeyEvents
{
    /// <summary>For a client that asks for others.</summary>
    public static readonly Reply.Error OnlyThese = new("ERR the only keyspace events are those of the flag A", ErrorKind.Refusal);

    private const string EventsStart = "__keyevent";

    /// <summary>Each line has a flag of notify-keyspace-events, and events of its class.</summary>
    private static readonly Dictionary<string, char> Classes = """
        g copy_to del expire persist rename_from rename_to
        $ append incrby incrbyfloat pfadd set setbit setrange
        l linsert lpop lpush lrem lset ltrim rpop rpush
        s sadd sdiffstore sinterstore spop srem sunionstore
        h hdel hincrby hincrbyfloat hset
        z zadd zdiffstore zincr zinterstore zpopmax zpopmin zrangestore zrem zremrangebylex zremrangebyrank zremrangebyscore zunionstore
        x expired
        e evicted
        t xadd xdel xgroup-create xgroup-createconsumer xgroup-delconsumer xgroup-destroy xgroup-setid xsetid xtrim
        """.Split('\n').SelectMany(line => line.Split(' ').Skip(1), (line, kind) => (kind, line[0])).ToDictionary();

    private static readonly string[] Kinds = [.. Classes.Keys];

    /// <summary>Whether a subscription names notifications of the database with this number. A pattern such as * names none.</summary>
    public static bool IsFor(Subscription subscription, int number)
    {
        var (name, isPattern) = subscription;
        if (!name.StartsWith("__", StringComparison.Ordinal) && !name.Contains("__key", StringComparison.Ordinal))
            return false;
        if (!isPattern)
            return name.StartsWith(SpaceOf(number), StringComparison.Ordinal) || Kinds.Any(kind => name == EventsOf(number) + kind);
        var pattern = BytesOf(name);
        return Glob.MatchesBeginning(pattern, BytesOf(SpaceOf(number))) || Kinds.Any(kind => Glob.Matches(pattern, BytesOf(EventsOf(number) + kind)));
    }

    /// <summary>Whether it names events of Redis, and none of them is ever sent here.</summary>
    public static bool IsSilent(Subscription subscription, int databases) =>
        subscription.Name.StartsWith(EventsStart, StringComparison.Ordinal) && !Enumerable.Range(0, databases).Any(number => IsFor(subscription, number));

    public static IEnumerable<KeyEvent> Of(SessionProtocol.Changed update, int number)
    {
        var events = update.Announcing is { } transaction
            ? KeyEventCodec.Decode(transaction)
            : update.Changes.Where(change => !change.IsBookkeeping).DistinctBy(change => change.Id).Select(EventOf);
        foreach (var (key, name) in events)
        {
            byte[] ofKey = [.. BytesOf(SpaceOf(number)), .. key.Bytes.Span];

            // A later release may have further events.
            var classFlag = Classes.GetValueOrDefault(name, 'A');
            yield return new(new(ofKey, BytesOf(name)), 'K', classFlag);
            yield return new(new(BytesOf(EventsOf(number) + name), key.Bytes), 'E', classFlag);
        }
    }

    /// <summary>For an update that names no events: an expiry, or a write of a C or .NET program.</summary>
    private static (SectionId Key, string Name) EventOf(SectionChange change) => (change.Id, change.Kind switch
    {
        SectionChangeKind.Expired => "expired",
        SectionChangeKind.Deleted or SectionChangeKind.OwnerEnded => "del",
        _ => "set",
    });

    private static byte[] BytesOf(string text) => Encoding.Latin1.GetBytes(text);

    private static string SpaceOf(int number) => $"__keyspace@{number}__:";

    private static string EventsOf(int number) => $"{EventsStart}@{number}__:";
}
