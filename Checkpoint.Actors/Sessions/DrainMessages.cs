using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>
/// The messages that session registries exchange about drains (docs/WIRE.md). They are keys of a hello, so older releases ignore them.
/// </summary>
internal static class DrainMessages
{
    private const string Drain = "drain if safe";
    private const string Refused = "drain refused";
    private const string Leaving = "leaving";

    /// <summary>
    /// "Leave, unless you have a last replica." Answered by <see cref="NodeProtocol.Draining"/> or <see cref="Refusal"/>; an older host
    /// does nothing and answers as it does any hello.
    /// </summary>
    public static HostHello Request(NodeServices node) => With(MissingNews.Question(node), Drain);

    public static bool IsRequest(HostHello hello) => ValueOf(hello, Drain) is not null;

    public static HostHello Refusal(NodeServices node, string reason) => With(MissingNews.Of(node, []), Refused, reason);

    public static string? RefusalIn(HostHello answer) => ValueOf(answer, Refused);

    /// <summary>A host that is stopping or about to be drained adds this to its answers, so that its replicas are not counted.</summary>
    public static HostHello WithLeaving(HostHello answer) => With(answer, Leaving);

    public static bool IsLeaving(HostHello answer) => ValueOf(answer, Leaving) is not null;

    private static HostHello With(HostHello hello, string key, string value = "") => hello with { Limits = hello.Limits.Add(new HostLimit(key, value)) };

    private static string? ValueOf(HostHello hello, string key) => hello.Limits.FirstOrDefault(limit => limit.Key == key)?.Value;
}
