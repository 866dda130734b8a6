using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using static Checkpoint.Protocol.PeerMessage;

namespace Checkpoint.Protocol;

/// <summary>
/// Releases 0.3 and 0.4 put everything into the list of keys and values of a hello, where a host ignores what it does not know. This class
/// translates between those keys and today's types. A hello keeps that form in every protocol, because a starting host does not know the
/// protocol yet. A value that cannot be parsed counts as absent.
/// </summary>
public static class HelloKeys
{
    private const string Yes = "yes";

    private const string IsMemberKey = "of a view";
    private const string AsksSeedKey = "asks a seed";
    private const string SeedKey = "as a seed";
    private const string ContentBytesKey = "content bytes";
    private const string HttpKey = "http endpoint";
    private const string RedisKey = "redis endpoint";

    private const string MissingKey = "missing";
    private const string ForgottenKey = "forgotten";
    private const string LeavingKey = "leaving";
    private const string DrainKey = "drain if safe";
    private const string DrainRefusedKey = "drain refused";
    private const string FenceKey = "fence";
    private const string ReattachedKey = "reattached";
    private const string AddressKey = "address";
    private const string BootTimeKey = "boot-time";
    private const string YieldingKey = "gives way to";

    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    /// <summary>The list that stands for a hello's settings and fields on the wire.</summary>
    public static IEnumerable<HostLimit> KeysOf(HostHello hello)
    {
        foreach (var limit in hello.Limits)
            yield return limit;
        if (hello.HttpEndpoint is { } http)
            yield return new(HttpKey, http.ToString());
        if (hello.RedisEndpoint is { } redis)
            yield return new(RedisKey, Words(redis.Host, redis.Port));
        if (hello.IsMember)
            yield return new(IsMemberKey, Yes);
        if (hello.AsksSeed)
            yield return new(AsksSeedKey, Yes);
        if (hello.Seed is { } seed)
            yield return new(SeedKey, Words(seed.SharesJournal ? 1 : 0, seed.View, seed.Proposer, seed.Hosts, seed.Started, seed.HasYielded ? 1 : 0));
        if (hello.ContentBytes is { } bytes)
            yield return new(ContentBytesKey, Words(bytes));
    }

    /// <summary>The inverse of <see cref="KeysOf"/>: moves the keys that stand for fields out of the list.</summary>
    public static HostHello WithFields(HostHello hello) => hello with
    {
        Limits = hello.Limits.RemoveAll(limit => limit.Key is HttpKey or RedisKey or IsMemberKey or AsksSeedKey or SeedKey or ContentBytesKey),
        HttpEndpoint = IPEndPoint.TryParse(ValueOf(hello, HttpKey) ?? "", out var http) ? http : null,
        RedisEndpoint = ValueOf(hello, RedisKey)?.Split(' ') is [{ Length: > 0 } host, var digits] && ushort.TryParse(digits, Invariant, out var port)
            ? new(host, port)
            : null,
        IsMember = ValueOf(hello, IsMemberKey) == Yes,
        AsksSeed = ValueOf(hello, AsksSeedKey) == Yes,
        Seed = SeedAnswerOf(ValueOf(hello, SeedKey) ?? ""),
        ContentBytes = NumberOf(ValueOf(hello, ContentBytesKey)),
    };

    /// <summary>The hello that stands for this message before protocol 6.</summary>
    public static HostHello ToHello(PeerMessage message)
    {
        return message switch
        {
            Query query => Hello(isAnswer: false, query.NodeName),
            MissingReport report => Hello(isAnswer: true, report.NodeName, [.. RowsOf(report)]),
            DrainIfSafe drain => Hello(isAnswer: false, drain.NodeName, new HostLimit(DrainKey, "")),
            DrainRefused refused => Hello(isAnswer: true, refused.NodeName, new HostLimit(DrainRefusedKey, refused.Reason)),
            Fence fence => Hello(isAnswer: false, "", new HostLimit(FenceKey, Words(fence.Key))),
            FenceConfirmed confirmed => Hello(isAnswer: true, "", new HostLimit(FenceKey, Words(confirmed.Key))),
            Reattached reattached => Hello(isAnswer: true, "", new HostLimit(ReattachedKey, reattached.Key)),
            MemberFacts facts => Hello(facts.IsAnswer, facts.NodeName, new(AddressKey, facts.Address), new(BootTimeKey, Words(facts.BootTime))),
            Yielding yielding => Hello(isAnswer: true, yielding.NodeName, new HostLimit(YieldingKey, yielding.Reason)),
            _ => throw new ArgumentException($"{message.GetType().Name} needs host protocol 6", nameof(message)),
        };

        HostHello Hello(bool isAnswer, string nodeName, params ImmutableArray<HostLimit> keys) => new(isAnswer, message.Sender, nodeName, Guid.Empty, keys);
    }

    /// <summary>The inverse of <see cref="ToHello"/>.</summary>
    /// <returns>Null for a real hello, whose list begins with the settings that hosts compare.</returns>
    public static PeerMessage? ToMessage(HostHello hello)
    {
        var sender = hello.Sender;
        var first = hello.Limits.FirstOrDefault();
        return first?.Key switch
        {
            null when !hello.IsAnswer => new Query(sender, hello.NodeName),
            null or MissingKey or ForgottenKey or LeavingKey => MissingReportOf(hello),
            DrainKey => new DrainIfSafe(sender, hello.NodeName),
            DrainRefusedKey => new DrainRefused(sender, hello.NodeName, first.Value),
            FenceKey when ulong.TryParse(first.Value, Invariant, out var key) => hello.IsAnswer ? new FenceConfirmed(sender, key) : new Fence(sender, key),
            ReattachedKey => new Reattached(sender, first.Value),
            AddressKey => new MemberFacts(sender, hello.IsAnswer, hello.NodeName, first.Value, NumberOf(ValueOf(hello, BootTimeKey)) ?? 0),
            YieldingKey => new Yielding(sender, hello.NodeName, first.Value),
            _ => null,
        };
    }

    private static IEnumerable<HostLimit> RowsOf(MissingReport report)
    {
        foreach (var row in report.Missing)
            yield return new(MissingKey, Words(row.Host.Address, row.Host.Uid, row.Since, row.HasLeft, row.NodeName));
        foreach (var host in report.Forgotten)
            yield return new(ForgottenKey, Words(host.Address, host.Uid));
        if (report.IsLeaving)
            yield return new(LeavingKey, "");
    }

    private static MissingReport MissingReportOf(HostHello hello)
    {
        List<SessionProtocol.MissingRow> missing = [];
        List<HostId> forgotten = [];
        foreach (var (key, value) in hello.Limits)
        {
            // The node's name comes last, and may contain spaces.
            if (value.Split(' ', 5) is not [var address, var digits, .. var rest] || NumberOf(digits) is not { } uid)
                continue;
            if (key == ForgottenKey)
                forgotten.Add(new(address, uid));
            else if (key == MissingKey && rest is [var time, var flag, var name] && NumberOf(time) is { } since && bool.TryParse(flag, out var hasLeft))
                missing.Add(new(name, new(address, uid), since, hasLeft));
        }

        return new(hello.Sender, hello.NodeName, missing, forgotten) { IsLeaving = ValueOf(hello, LeavingKey) is not null };
    }

    private static SeedAnswer? SeedAnswerOf(string value) =>
        Array.ConvertAll(value.Split(' '), NumberOf) is [{ } shares, { } view, { } proposer, { } hosts, { } started, { } yielded, ..]
            ? new(shares != 0, view, proposer, hosts, started, yielded != 0)
            : null;

    private static string? ValueOf(HostHello hello, string key) => hello.Limits.FirstOrDefault(limit => limit.Key == key)?.Value;

    private static long? NumberOf(string? text) => long.TryParse(text, Invariant, out var number) ? number : null;

    private static string Words(params object[] values) => string.Join(' ', values.Select(value => Convert.ToString(value, Invariant)));
}
