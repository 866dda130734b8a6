using System.Collections.Immutable;
using System.Globalization;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>
/// What session registries tell one another of hosts that are missing (docs/WIRE.md). It is said in the words of a hello, whose keys may be unknown: so a host of a
/// release that has none of this passes over it.
/// </summary>
internal static class MissingNews
{
    private const string Missing = "missing";
    private const string Forgotten = "forgotten";

    /// <summary>"Who is missing?" Answered by <see cref="Of"/>.</summary>
    public static HostHello Question(NodeServices node) => new(false, node.Self, node.NodeName, Guid.Empty, []);

    public static HostHello Of(NodeServices node, IEnumerable<SessionProtocol.MissingRow> rows, params IEnumerable<HostId> forgotten) => Question(node) with
    {
        IsAnswer = true,
        Limits =
        [
            .. rows.Select(row => new HostLimit(Missing, string.Create(CultureInfo.InvariantCulture, $"{row.Host.Address} {row.Host.Uid} {row.Since} {row.HasLeft} {row.NodeName}"))),
            .. forgotten.Select(host => new HostLimit(Forgotten, string.Create(CultureInfo.InvariantCulture, $"{host.Address} {host.Uid}"))),
        ],
    };

    /// <summary>This run of a host is gone for good: nobody misses it.</summary>
    public static HostHello Forget(NodeServices node, HostId host) => Of(node, [], host);

    public static IEnumerable<SessionProtocol.MissingRow> MissingIn(HostHello news)
    {
        foreach (var words in WordsOf(news.Limits, Missing, 5))
        {
            if (HostOf(words) is { } host && long.TryParse(words[2], CultureInfo.InvariantCulture, out var since) && bool.TryParse(words[3], out var hasLeft))
                yield return new SessionProtocol.MissingRow(words[4], host, since, hasLeft);
        }
    }

    public static IEnumerable<HostId> ForgottenIn(HostHello news) => WordsOf(news.Limits, Forgotten, 2).Select(HostOf).OfType<HostId>();

    /// <summary>What a later release says otherwise is passed over as well.</summary>
    private static IEnumerable<string[]> WordsOf(ImmutableArray<HostLimit> limits, string key, int count) =>
        limits.Where(limit => limit.Key == key).Select(limit => limit.Value.Split(' ', count)).Where(words => words.Length == count);

    private static HostId? HostOf(string[] words) => long.TryParse(words[1], CultureInfo.InvariantCulture, out var uid) ? new HostId(words[0], uid) : null;
}
