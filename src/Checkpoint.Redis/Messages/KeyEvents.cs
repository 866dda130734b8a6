using System.Text;

namespace Checkpoint.Redis;

/// <summary>The channels of keyspace notifications. A connection gets them only for the databases that it has named.</summary>
internal static class KeyEvents
{
    /// <summary>As notify-keyspace-events of Redis would say what is sent.</summary>
    public const string Flags = "g$xKE";

    /// <summary>For a client that asks for others.</summary>
    public static readonly Reply.Error OnlyThese = new("ERR the only keyspace events are set, del and expired", ErrorKind.Refusal);

    private const string EventsStart = "__keyevent";

    private static readonly string[] Kinds = ["set", "del", "expired"];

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

    /// <summary>An update does not tell which command has made it, so every write is a "set".</summary>
    public static ChannelMessage[] MessagesOf(SectionChange change, int number)
    {
        var kind = change.Kind switch
        {
            SectionChangeKind.Expired => "expired",
            SectionChangeKind.Deleted or SectionChangeKind.OwnerEnded => "del",
            _ => "set",
        };
        var key = change.Id.Bytes;
        byte[] ofKey = [.. BytesOf(SpaceOf(number)), .. key.Span];
        return [new(ofKey, BytesOf(kind)), new(BytesOf(EventsOf(number) + kind), key)];
    }

    private static byte[] BytesOf(string text) => Encoding.Latin1.GetBytes(text);

    private static string SpaceOf(int number) => $"__keyspace@{number}__:";

    private static string EventsOf(int number) => $"{EventsStart}@{number}__:";
}
