using System.Net;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.PeerMessage;

namespace Checkpoint.Tests.Protocol.Replication;

public sealed class PeerMessageTests
{
    private const string FiguresBytes =
        "01000000000000000101000000770200000003000000040000000000000005000000000000000100000006000000000000000700000000000000"
        + "00000000010000000200000003000000000000000400000000000000010000000100000075050000000600000007000000000000000800000000000000"
        + "0100000001000000750100000063010000000000000002000000000000000100000072"
        + "01000000010000006B01010000007301000000740100000001000000000000000200000000000000010100000072";

    private static readonly HostId A = new("a:1", 7);
    private static readonly HostId B = new("b:2", -8);

    private static readonly HostSummary Figures = new()
    {
        Time = 1,
        WhyNotReady = "w",
        Programs = 2,
        Primaries = 3,
        BytesUsed = 4,
        BytesMax = 5,
        Calls = [6],
        FailedCalls = 7,
        Redis = new("", 1, 2, 3, 4),
        Users = [new("u", 5, 6, 7, 8)],
        Refusals = [new("u", "c", 1, 2, "r")],
        Alarms = [new("k", "s", "t")],
        Views = [new(1, 2, IsComplete: true, "r")],
        Details = new(9, [new("k", "s", "t")]),
    };

    /// <summary>Each message, its kind, and the bytes behind its sender.</summary>
    private static readonly (PeerMessage Message, byte Kind, string Fields)[] Samples =
    [
        (new Query(A, "n"), 2, "010000006E"),
        (new MissingReport(A, "n", [], []), 3, "010000006E000000000000000000"),
        (
            new MissingReport(A, "n", [new("x y", B, 5, HasLeft: true)], [A]) { IsLeaving = true },
            3,
            "010000006E010000000300000078207903000000623A32F8FFFFFFFFFFFFFF0500000000000000010100000003000000613A31070000000000000001"),
        (new DrainIfSafe(A, "n"), 4, "010000006E"),
        (new DrainRefused(A, "n", "r"), 5, "010000006E0100000072"),
        (new Fence(A, ulong.MaxValue), 6, "FFFFFFFFFFFFFFFF"),
        (new FenceConfirmed(A, 9), 7, "0900000000000000"),
        (new Reattached(A, "k"), 8, "010000006B"),
        (new MemberFacts(A, true, "n", "", 3), 9, "01010000006E000000000300000000000000"),
        (new Yielding(A, "n", "r"), 10, "010000006E0100000072"),
        (new CloseUnused(A, new("c")), 11, "010063"),
        (
            new Subscribers(A, B, 2, true, [new(new("c"), "\u00ff", IsPattern: true, 3)]),
            12,
            "03000000623A32F8FFFFFFFFFFFFFF0200000000000000010100000001006301000000FF0103000000"),
        (new SubscribersConfirmed(A, B, 2), 13, "03000000623A32F8FFFFFFFFFFFFFF0200000000000000"),
        (new TurnWanted(A, new("c"), new("k"), 3), 14, "01006301006B03000000"),
        (new SummaryQuery(A), 17, ""),
        (new Summary(A, Figures), 18, $"{FiguresBytes}090000000000000001000000010000006B0101000000730100000074"),
    ];

    [Fact(DisplayName = "Every kind of message has a sample")]
    public void Complete() => Assert.Equal(
        typeof(PeerMessage).GetNestedTypes().Where(type => !type.IsAbstract).ToHashSet(),
        [.. Samples.Select(sample => sample.Message.GetType())]);

    [Fact(DisplayName = "Each message has bytes of its own, and none is read from a part of them")]
    public void Typed() => Assert.All(Samples, sample =>
    {
        var bytes = PeerMessageCodec.Encode(sample.Message);

        Assert.Equal($"{sample.Kind:X2}03000000613A310700000000000000{sample.Fields}", Convert.ToHexString(bytes));
        AssertReads(sample.Message, bytes);
        for (var length = 0; length < bytes.Length; length++)
            Assert.Throws<WireFormatException>(() => PeerMessageCodec.Decode(bytes.AsMemory(0, length)));
    });

    [Fact(DisplayName = "The fields of a hello travel as keys, and are not among the compared settings")]
    public void Fields()
    {
        var plain = Hello(true, "n", new HostLimit("k", "v"));
        var typed = plain with
        {
            HttpEndpoint = IPEndPoint.Parse("[::1]:80"),
            RedisEndpoint = new("r", 6379),
            IsMember = true,
            AsksSeed = true,
            Seed = new(SharesJournal: true, 7, -12, 3, 17, HasYielded: false),
            ContentBytes = 4,
        };
        var keyed = Hello(
            true, "n", new("k", "v"), new("http endpoint", "[::1]:80"), new("redis endpoint", "r 6379"), new("of a view", "yes"),
            new("asks a seed", "yes"), new("as a seed", "1 7 -12 3 17 0"), new("content bytes", "4"));

        Assert.Equal(HostHelloCodec.Encode(keyed), HostHelloCodec.Encode(typed));
        var read = Assert.IsType<HostHello>(PeerMessageCodec.Decode(HostHelloCodec.Encode(keyed)));
        Assert.Equal(plain.Limits.AsEnumerable(), read.Limits);
        Assert.Equal(typed, read with { Limits = plain.Limits });
        Assert.Equal(plain, HostHelloCodec.Decode(HostHelloCodec.Encode(plain)) with { Limits = plain.Limits });
    }

    private static HostHello Hello(bool isAnswer, string name, params HostLimit[] keys) => new(isAnswer, A, name, Guid.Empty, [.. keys]);

    private static void AssertReads(PeerMessage expected, byte[] bytes)
    {
        var read = PeerMessageCodec.Decode(bytes);
        Assert.IsType(expected.GetType(), read);
        if (expected is CloseUnused or TurnWanted)
            Assert.Equal(expected, read); // Equivalent cannot read the span of a name.
        else if (read is Subscribers subscribers)
            Assert.Equal(bytes, PeerMessageCodec.Encode(subscribers));
        else
            Assert.Equivalent(expected, read, strict: true);
    }
}
