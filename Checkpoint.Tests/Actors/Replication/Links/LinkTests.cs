using Checkpoint.Actors.Replication.Links;
using Checkpoint.Protocol;
using CsCheck;

namespace Checkpoint.Tests.Actors.Replication;

[Trait("Category", "Long")]
public sealed class LinkTests
{
    private const long Timeout = 1_000;
    private static readonly Guid LaneA = new(1, 0, 0, new byte[8]);
    private static readonly Guid LaneB = new(2, 0, 0, new byte[8]);

    [Fact(DisplayName = "Without loss every message arrives whole and in the order of its lane, whatever the sizes")]
    public void Everything_arrives_in_order()
    {
        var message = Gen.Select(Gen.Int[0, 3], Gen.OneOf(Gen.Int[1, 64], Gen.Int[1, 600_000]));
        message.List[1, 30].Seeded().Sample(messages =>
        {
            var wire = new Wire();
            var number = 0;
            var expected = new Dictionary<Guid, List<byte[]>>();
            foreach (var (lane, size) in messages)
            {
                var bytes = Bytes(size, ++number);
                var id = new Guid(lane + 1, 0, 0, new byte[8]);
                expected.TryAdd(id, []);
                expected[id].Add(bytes);
                Assert.True(wire.Sender.Send(id, new(bytes), 0, wire.Pieces));
                if (number % 3 == 0)
                    wire.DeliverOne(0);
            }

            wire.DeliverAll(0);
            var delivered = wire.Delivered.Select(bytes => Convert.ToHexString(bytes.Span)).ToList();
            Assert.Equal(messages.Count, delivered.Count);
            foreach (var lane in expected.Values)
            {
                var order = lane.Select(bytes => delivered.IndexOf(Convert.ToHexString(bytes))).ToList();
                Assert.DoesNotContain(-1, order);
                Assert.Equal(order.Order(), order);
            }

            Assert.Equal((0L, 0L, 0L), (wire.Sender.QueuedBytes, wire.Receiver.HeldBytes, wire.Receiver.Torn));
        }, iter: 30);
    }

    [Fact(DisplayName = "A small message goes the way of its lane's parcels until they have arrived, and then the short way")]
    public void Small_behind_large()
    {
        var wire = new Wire();
        wire.Sender.Send(LaneA, new(Bytes(100_000, 1)), 0, wire.Pieces);
        wire.Sender.Send(LaneA, new(Bytes(40, 2)), 0, wire.Pieces);
        wire.Sender.Send(LaneB, new(Bytes(40, 3)), 0, wire.Pieces);
        Assert.Equal([typeof(LinkPiece.Parcel), typeof(LinkPiece.Parcel), typeof(LinkPiece.Whole)], wire.Pieces.Select(piece => piece.GetType()));

        wire.DeliverAll(0);
        wire.Sender.Send(LaneA, new(Bytes(40, 4)), 0, wire.Pieces);
        Assert.IsType<LinkPiece.Whole>(Assert.Single(wire.Pieces));
        Assert.Equal(3, wire.Delivered.Count);
    }

    [Fact(DisplayName = "A heartbeat stands behind no more than one window of data")]
    public void A_heartbeat_never_queues()
    {
        var wire = new Wire();
        wire.Sender.Send(LaneA, new(Bytes(64 * 1024 * 1024, 1)), 0, wire.Pieces);
        wire.Sender.Send(LaneB, new(Bytes(8 * 1024 * 1024, 2)), 0, wire.Pieces);
        wire.Sender.Send(Guid.Empty, new(Bytes(40, 3)), 0, wire.Pieces);

        var before = wire.Pieces.TakeWhile(piece => piece is LinkPiece.Parcel).Sum(piece => ((LinkPiece.Parcel)piece).Bytes.Length);
        Assert.Equal(OutgoingLink.WindowMaxBytes, before);
        Assert.IsType<LinkPiece.Whole>(wire.Pieces[^1]);
        Assert.All(wire.Pieces, piece =>
        {
            var frame = new WireWriter();
            LinkCodec.Encode(frame, piece);
            Assert.InRange(frame.Length, 1, LinkCodec.FrameMaxBytes);
        });
    }

    [Fact(DisplayName = "Lanes take turns: a small update is not behind another checkpoint's 64 MiB")]
    public void Lanes_take_turns()
    {
        var wire = new Wire();
        wire.Sender.Send(LaneA, new(Bytes(64 * 1024 * 1024, 1)), 0, wire.Pieces);
        wire.Sender.Send(LaneB, new(Bytes(LinkCodec.ParcelMaxBytes, 2)), 0, wire.Pieces);
        var steps = 0;
        while (wire.Delivered.Count == 0 && steps++ < 1_000)
            wire.DeliverOne(0);

        Assert.Equal(LinkCodec.ParcelMaxBytes, Assert.Single(wire.Delivered).Length);
        Assert.InRange(steps, 1, 20);
    }

    [Fact(DisplayName = "More large messages than may travel at a time all arrive: the others wait for their turn")]
    public void More_lanes_than_streams()
    {
        var wire = new Wire();
        var messages = Enumerable.Range(0, 3 * OutgoingLink.StreamsMax).Select(number => Bytes(2 * LinkCodec.ParcelMaxBytes, number)).ToArray();
        for (var lane = 0; lane < messages.Length; lane++)
            Assert.True(wire.Sender.Send(new Guid(lane + 1, 0, 0, new byte[8]), new(messages[lane]), 0, wire.Pieces));

        wire.DeliverAll(0);

        Assert.Equal(messages.Select(Convert.ToHexString).Order(), wire.Delivered.Select(bytes => Convert.ToHexString(bytes.Span)).Order());
        Assert.Equal((0L, 0L), (wire.Receiver.Torn, wire.Sender.QueuedBytes));
    }

    [Fact(DisplayName = "A message that lost its end gives its bytes back when its sender has cut so many others that it cannot go on")]
    public void Torn()
    {
        var receiver = new IncomingLink();
        for (var stream = 1; stream <= 2 * OutgoingLink.StreamsMax; stream++)
            Assert.Null(receiver.Accept(new LinkPiece.Parcel((ulong)stream, (ulong)stream, 0, 20, Bytes(10, stream))));

        Assert.Equal((10L * OutgoingLink.StreamsMax, (long)OutgoingLink.StreamsMax), (receiver.HeldBytes, receiver.Torn));
        const ulong Last = 2 * OutgoingLink.StreamsMax;
        Assert.Null(receiver.Accept(new LinkPiece.Parcel(99, Last, 0, 20, Bytes(10, 1)))); // It begins once more.
        Assert.Equal(10L * OutgoingLink.StreamsMax, receiver.HeldBytes);
    }

    [Fact(DisplayName = "Whatever parcels are lost, what arrives is whole, and the link goes on after the timeout")]
    public void Loss_tears_nothing()
    {
        Gen.Select(Gen.Int[20_000, 700_000].List[1, 12], Gen.Bool.List[40, 80]).Seeded().Sample((sizes, losses) =>
        {
            var wire = new Wire();
            var sent = new HashSet<string>();
            for (var i = 0; i < sizes.Count; i++)
            {
                var bytes = Bytes(sizes[i], i);
                sent.Add(Convert.ToHexString(bytes));
                wire.Sender.Send(i % 2 == 0 ? LaneA : LaneB, new(bytes), 0, wire.Pieces);
            }

            var now = 0L;
            foreach (var lost in losses)
            {
                if (lost && wire.Pieces.Count > 0)
                    wire.Pieces.RemoveAt(0);
                else
                    wire.DeliverOne(now);
                now += Timeout / 4;
                wire.Tick(now);
            }

            for (var round = 0; round < 200 && (wire.Sender.IsBusy || wire.Pieces.Count > 0); round++)
            {
                wire.DeliverAll(now);
                wire.Tick(now += 10 * AisTime.NanosecondsPerSecond);
            }

            Assert.False(wire.Sender.IsBusy);
            Assert.Equal(0, wire.Sender.QueuedBytes);
            Assert.All(wire.Delivered, bytes => Assert.Contains(Convert.ToHexString(bytes.Span), sent));

            // One more goes through untouched.
            var last = Bytes(300_000, 99);
            wire.Delivered.Clear();
            Assert.True(wire.Sender.Send(LaneA, new(last), now, wire.Pieces));
            wire.DeliverAll(now);
            Assert.True(Assert.Single(wire.Delivered).Span.SequenceEqual(last));
        }, iter: 25);
    }

    [Fact(DisplayName = "The sender's own pause neither ends a connection nor counts as its delay")]
    public void Own_pause()
    {
        const long Second = AisTime.NanosecondsPerSecond;
        var sender = new OutgoingLink(Second);
        sender.Send(LaneA, new(Bytes(3_000_000, 1)), 0, []);

        sender.OnStoodStill(2 * Second, now: 2 * Second);

        sender.Verify();
        Assert.Equal((false, 0), (sender.IsOverdue(2 * Second), sender.Backlog(2 * Second).Stall));
        Assert.True(sender.IsOverdue(3 * Second));
    }

    [Fact(DisplayName = "What a stuck connection has swallowed arrives on the next one, whole and in order")]
    public void Restart()
    {
        var wire = new Wire();
        int[] sizes = [200_000, 40, 900_000, 50];
        foreach (var size in sizes)
            wire.Sender.Send(LaneA, new(Bytes(size, size)), 0, wire.Pieces);
        wire.DeliverOne(0);
        wire.Pieces.Clear();

        wire.Tick(Timeout);
        wire.DeliverAll(Timeout);

        Assert.Equal(sizes.Select(size => Convert.ToHexString(Bytes(size, size))), wire.Delivered.Select(bytes => Convert.ToHexString(bytes.Span)));
        Assert.Equal((false, 0L, 0L), (wire.Sender.IsBusy, wire.Sender.QueuedBytes, wire.Sender.Lost));
    }

    [Fact(DisplayName = "The timeout doubles up to 8 s, old messages are given up, and only an acknowledgement ends the stall")]
    public void Stall()
    {
        const long Second = AisTime.NanosecondsPerSecond;
        var sender = new OutgoingLink(Second);
        sender.Send(LaneA, new(Bytes(100_000, 1)), 0, []);
        List<int> restarts = [];
        foreach (var second in Enumerable.Range(0, 60).Where(second => sender.IsOverdue(second * Second)))
        {
            restarts.Add(second);
            sender.Restart(second * Second, []);
            sender.Verify();
        }

        List<LinkPiece> pieces = [];
        sender.Send(LaneA, new(Bytes(200_000, 2)), 60 * Second, pieces);
        Assert.Equal([1, 3, 7, 15, 23], restarts);
        Assert.Equal(new(60 * Second, 24 * Second), sender.Backlog(61 * Second));
        sender.Arrived(((LinkPiece.Parcel)pieces[0]).Number, 61 * Second, pieces);
        Assert.Equal(new(60 * Second, 0), sender.Backlog(61 * Second));
    }

    [Fact(DisplayName = "A link on which each chunk takes longer than the first timeout delivers a message of many chunks")]
    public void Narrow()
    {
        var wire = new Wire();
        wire.Sender.Send(LaneA, new(Bytes(2_000_000, 1)), 0, wire.Pieces);
        var chunkBegan = 0L;
        for (var now = 0L; now < 100 * Timeout; now += Timeout)
        {
            if (wire.Sender.IsOverdue(now))
            {
                wire.Pieces.Clear();
                wire.Tick(now);
                chunkBegan = now;
            }
            else if (now - chunkBegan == 3 * Timeout)
            {
                wire.DeliverOne(now);
                chunkBegan = now;
            }
        }

        Assert.Equal(2_000_000, Assert.Single(wire.Delivered).Length);
    }

    [Fact(DisplayName = "A message above the limit, or a queue above it, is given up at once and counted")]
    public void Limits_hold()
    {
        var sender = new OutgoingLink(Timeout, queueMaxBytes: 1_000_000);
        List<LinkPiece> pieces = [];
        Assert.True(sender.Send(LaneA, new(Bytes(900_000, 1)), 0, pieces));
        var parcels = pieces.Count;
        Assert.False(sender.Send(LaneA, new(Bytes(900_000, 2)), 0, pieces));
        Assert.Equal((1L, parcels), (sender.Lost, pieces.Count));
    }

    private static byte[] Bytes(int size, int seed)
    {
        var bytes = new byte[size];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }

    private sealed class Wire
    {
        public OutgoingLink Sender { get; } = new(Timeout);

        public IncomingLink Receiver { get; } = new();

        public List<LinkPiece> Pieces { get; } = [];

        public List<ReadOnlyMemory<byte>> Delivered { get; } = [];

        public void Tick(long now)
        {
            if (Sender.IsOverdue(now))
                Sender.Restart(now, Pieces);
            Sender.Verify();
        }

        public void DeliverAll(long now)
        {
            while (Pieces.Count > 0)
                DeliverOne(now);
        }

        public void DeliverOne(long now)
        {
            if (Pieces.Count == 0)
                return;
            var piece = Pieces[0];
            Pieces.RemoveAt(0);
            if (piece is LinkPiece.Whole whole)
                Delivered.Add(whole.Message);
            if (piece is not LinkPiece.Parcel parcel)
                return;
            if (Receiver.Accept(parcel) is { } message)
                Delivered.Add(message);
            Sender.Arrived(parcel.Number, now, Pieces);
        }
    }
}
