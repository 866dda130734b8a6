using System.Text;

namespace Checkpoint.Redis;

/// <summary>The channels of keyspace notifications. A connection gets them only for the databases that it has named.</summary>
internal static class KeyEvents
{
    /// <summary>As notify-keyspace-events of Redis would say what is sent.</summary>
    public const string Flags = "g$xKE";

    private const string Start = "__key";

    /// <summary>Whether a subscription names the notifications of the database with this number.</summary>
    public static bool IsFor(string name, bool isPattern, int number)
    {
        if (!name.StartsWith(Start, StringComparison.Ordinal))
            return false;
        var head = name.Split(':')[0];
        string[] heads = [SpaceOf(number), EventsOf(number)];
        return heads.Any(one => isPattern ? Glob.Matches(Encoding.Latin1.GetBytes(head), Encoding.Latin1.GetBytes(one)) : head == one);
    }

    /// <summary>An update does not tell which command has made it, so every write is a "set".</summary>
    public static (string Channel, ReadOnlyMemory<byte> Payload)[] MessagesOf(SectionChange change, int number)
    {
        var kind = change.Kind switch
        {
            SectionChangeKind.Expired => "expired",
            SectionChangeKind.Deleted or SectionChangeKind.OwnerEnded => "del",
            _ => "set",
        };
        var key = change.Id.Bytes;
        return [($"{SpaceOf(number)}:{Encoding.Latin1.GetString(key.Span)}", Encoding.ASCII.GetBytes(kind)), ($"{EventsOf(number)}:{kind}", key)];
    }

    private static string SpaceOf(int number) => $"__keyspace@{number}__";

    private static string EventsOf(int number) => $"__keyevent@{number}__";
}
