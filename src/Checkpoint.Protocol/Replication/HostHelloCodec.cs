using System.Collections.Immutable;
using System.Globalization;
using System.Net;

namespace Checkpoint.Protocol;

/// <summary>
/// Bytes of a <see cref="HostHello"/> (docs/WIRE.md): u8 version, then the fields in order. Its last fields join the settings in one list
/// of keys and values, where a host ignores what it does not know. A value that cannot be parsed counts as absent.
/// </summary>
public static class HostHelloCodec
{
    public const byte Version = 1;

    private const int LimitMinBytes = 8;
    private const string Yes = "yes";

    private const string IsMemberKey = "of a view";
    private const string AsksSeedKey = "asks a seed";
    private const string SeedKey = "as a seed";
    private const string ContentBytesKey = "content bytes";
    private const string HttpKey = "http endpoint";
    private const string RedisKey = "redis endpoint";

    public static byte[] Encode(HostHello hello)
    {
        var writer = new WireWriter();
        writer.U8(Version);
        writer.Bool(hello.IsAnswer);
        writer.Host(hello.Sender);
        writer.Text(hello.NodeName);
        writer.Guid(hello.Cluster);
        var keys = KeysOf(hello).ToList();
        writer.U32((uint)keys.Count);
        foreach (var limit in keys)
        {
            writer.Text(limit.Key);
            writer.Text(limit.Value);
        }

        return writer.ToArray();
    }

    /// <exception cref="WireFormatException">No hello of this version.</exception>
    public static HostHello Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var version = reader.U8();
        if (version != Version)
            throw new WireFormatException($"hello of version {version}, this host reads {Version}");
        var (isAnswer, sender, name, cluster) = (reader.Bool(), reader.Host(), reader.Text(), reader.Guid());
        var count = reader.Count(LimitMinBytes);
        var limits = ImmutableArray.CreateBuilder<HostLimit>(count);
        for (var index = 0; index < count; index++)
            limits.Add(new HostLimit(reader.Text(), reader.Text()));
        reader.End();
        return WithFields(new HostHello(isAnswer, sender, name, cluster, limits.MoveToImmutable()));
    }

    /// <summary>The list that stands for a hello's settings and fields on the wire.</summary>
    private static IEnumerable<HostLimit> KeysOf(HostHello hello)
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
            yield return new(
                SeedKey, Words(seed.SharesJournal ? 1 : 0, seed.View, seed.Proposer, seed.Hosts, seed.Started, seed.HasYielded ? 1 : 0));
        if (hello.ContentBytes is { } bytes)
            yield return new(ContentBytesKey, Words(bytes));
    }

    /// <summary>The inverse of <see cref="KeysOf"/>: moves the keys that stand for fields out of the list.</summary>
    private static HostHello WithFields(HostHello hello) => hello with
    {
        Limits = hello.Limits.RemoveAll(
            limit => limit.Key is HttpKey or RedisKey or IsMemberKey or AsksSeedKey or SeedKey or ContentBytesKey),
        HttpEndpoint = IPEndPoint.TryParse(ValueOf(hello, HttpKey) ?? "", out var http) ? http : null,
        RedisEndpoint = ValueOf(hello, RedisKey)?.Split(' ') is [{ Length: > 0 } host, var digits]
            && ushort.TryParse(digits, CultureInfo.InvariantCulture, out var port)
            ? new(host, port)
            : null,
        IsMember = ValueOf(hello, IsMemberKey) == Yes,
        AsksSeed = ValueOf(hello, AsksSeedKey) == Yes,
        Seed = SeedAnswerOf(ValueOf(hello, SeedKey) ?? ""),
        ContentBytes = NumberOf(ValueOf(hello, ContentBytesKey)),
    };

    private static SeedAnswer? SeedAnswerOf(string value) =>
        Array.ConvertAll(value.Split(' '), NumberOf) is [{ } shares, { } view, { } proposer, { } hosts, { } started, { } yielded, ..]
            ? new(shares != 0, view, proposer, hosts, started, yielded != 0)
            : null;

    private static string? ValueOf(HostHello hello, string key) => hello.Limits.FirstOrDefault(limit => limit.Key == key)?.Value;

    private static long? NumberOf(string? text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static string Words(params object[] values) =>
        string.Join(' ', values.Select(value => Convert.ToString(value, CultureInfo.InvariantCulture)));
}
