using System.Buffers;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Protocol.Replication;

public sealed class LinkCodecTests
{
    private static readonly HostId From = new("10.0.0.1:7001", 77);
    private static readonly HostId To = new("h:1", 5);
    private static readonly Guid Cluster = new("00112233-4455-6677-8899-aabbccddeeff");

    [Fact(DisplayName = "The bytes of the link frames are pinned")]
    public void Golden_bytes()
    {
        Assert.Equal("01AABB", Hex(new LinkPiece.Whole(new byte[] { 0xAA, 0xBB })));
        Assert.Equal(
            "02" + "0900000000000000" + "0300000000000000" + "04000000" + "06000000" + "AABB", Hex(new LinkPiece.Parcel(9, 3, 4, 6, new byte[] { 0xAA, 0xBB })));
        Assert.Equal("03" + "0900000000000000", Hex(new LinkPiece.Arrived(9)));
    }

    [Fact(DisplayName = "The bytes that begin a link are pinned, and decode to what they were made of")]
    public void Golden_hello()
    {
        const string from = "0D00000031302E302E302E313A373030314D00000000000000";
        var hello = new LinkHello(LinkKind.Bulk, Cluster, From, To);
        var bytes = LinkHelloCodec.Encode(hello);
        Assert.Equal("0102" + "33221100554477668899AABBCCDDEEFF" + from + "03000000683A31" + "0500000000000000", Convert.ToHexString(bytes));
        Assert.Equal(hello, LinkHelloCodec.Decode(bytes));

        Assert.Equal("0100000000", Convert.ToHexString(LinkHelloCodec.EncodeAnswer(null)));
        Assert.Equal("01020000006E6F", Convert.ToHexString(LinkHelloCodec.EncodeAnswer("no")));
        Assert.Equal((null, "no"), (LinkHelloCodec.DecodeAnswer(LinkHelloCodec.EncodeAnswer(null)), LinkHelloCodec.DecodeAnswer(LinkHelloCodec.EncodeAnswer("no"))));

        var port = new LinkPort(true, From, 5, 0x1234);
        Assert.Equal("0101" + from + "0500000000000000" + "3412", Convert.ToHexString(LinkHelloCodec.Encode(port)));
        Assert.Equal(port, LinkHelloCodec.DecodePort(LinkHelloCodec.Encode(port)));
    }

    [Theory(DisplayName = "A hello of another version, of no kind, cut short or with more behind it is refused")]
    [InlineData("02")]
    [InlineData("0103")]
    [InlineData("010133221100554477668899AABBCCDDEEFFFFFFFFFF")]
    public void Bad_hellos(string hex) => Assert.Throws<WireFormatException>(() => LinkHelloCodec.Decode(Convert.FromHexString(hex)));

    [Fact(DisplayName = "What was encoded decodes to the same frame")]
    public void Round_trip()
    {
        var parcel = Assert.IsType<LinkPiece.Parcel>(LinkCodec.Decode(Bytes(new LinkPiece.Parcel(9, 3, 4, 6, new byte[] { 1, 2 }))));
        Assert.Equal((9ul, 3ul, 4, 6), (parcel.Number, parcel.Stream, parcel.Offset, parcel.Total));
        Assert.Equal([1, 2], parcel.Bytes.ToArray());
    }

    [Theory(DisplayName = "A frame that is none is refused: no kind, cut short, more behind it")]
    [InlineData("")]
    [InlineData("09")]
    [InlineData("03FFFFFFFF")]
    [InlineData("03090000000000000000")]
    public void Bad_frames(string hex)
    {
        Assert.Throws<WireFormatException>(() => LinkCodec.Decode(Convert.FromHexString(hex)));
    }

    [Theory(DisplayName = "A parcel outside its message is refused before anything is kept")]
    [InlineData(5, 6, 2)]
    [InlineData(-1, 6, 2)]
    [InlineData(0, int.MaxValue, 2)]
    [InlineData(0, 6, 0)]
    [InlineData(int.MaxValue, int.MaxValue, 1)]
    public void Bad_parcels(int offset, int total, int length)
    {
        var bytes = Bytes(new LinkPiece.Parcel(1, 1, offset, total, new byte[length]));
        Assert.Throws<WireFormatException>(() => LinkCodec.Decode(bytes));
    }

    private static string Hex(LinkPiece piece) => Convert.ToHexString(Bytes(piece));

    private static byte[] Bytes(LinkPiece piece)
    {
        var frame = new WireWriter();
        LinkCodec.Encode(frame, piece);
        return frame.ToArray();
    }
}
