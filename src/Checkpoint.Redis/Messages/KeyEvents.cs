using System.Text;

namespace Checkpoint.Redis;

/// <summary>The channels of keyspace notifications. A connection gets them only for the databases that it has named.</summary>
internal static class KeyEvents
{
    /// <summary>As notify-keyspace-events of Redis would say what is sent.</summary>
    public const string Flags = "AKE";

    /// <summary>For a client that asks for others.</summary>
    public static readonly Reply.Error OnlyThese = new("ERR the only keyspace events are those of the flag A", ErrorKind.Refusal);

    private const string EventsStart = "__keyevent";

    private static readonly string[] Kinds = """
        append copy_to del evicted expire expired hdel hincrby hincrbyfloat hset incrby incrbyfloat linsert lpop lpush lrem lset ltrim
        persist pfadd rename_from rename_to rpop rpush sadd sdiffstore set setbit setrange sinterstore spop srem sunionstore xadd xdel
        xgroup-create xgroup-createconsumer xgroup-delconsumer xgroup-destroy xgroup-setid xsetid xtrim zadd zdiffstore zincr zinterstore
        zpopmax zpopmin zrangestore zrem zremrangebylex zremrangebyrank zremrangebyscore zunionstore
        """.Split(' ', '\n');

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

    public static IEnumerable<ChannelMessage> MessagesOf(SessionProtocol.Changed update, int number)
    {
        var events = update.Announcing is { } transaction
            ? KeyEventCodec.Decode(transaction)
            : update.Changes.Where(change => !change.IsBookkeeping).DistinctBy(change => change.Id).Select(EventOf);
        foreach (var (key, name) in events)
        {
            byte[] ofKey = [.. BytesOf(SpaceOf(number)), .. key.Bytes.Span];
            yield return new(ofKey, BytesOf(name));
            yield return new(BytesOf(EventsOf(number) + name), key.Bytes);
        }
    }

    /// <summary>For an update that names no events: an expiry, a write of a C or .NET program, or one in a cluster of 0.9.</summary>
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
