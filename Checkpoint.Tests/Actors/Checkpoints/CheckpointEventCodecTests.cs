using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Xunit;
using static Checkpoint.Actors.Existence.CheckpointEvents;
using static Checkpoint.Tests.Actors.Checkpoints.Some;

namespace Checkpoint.Tests.Actors.Checkpoints;

public sealed class CheckpointEventCodecTests
{
    private const string One = "01000000000000000000000000000000";
    private const string AttributesHex = "0100000000100000000000000" + "0e40b540200000004000000000400000000000010000000" + "00000000";
    private const string HostHex = "0e0000003132372e302e302e313a343035320c00000000000000";

    private const string ByHex = "03000000010000000000000000000000" + "0500000000000000" + "0400000000000000" + "0700000000000000";
    private const string OldByHex = "03000000010000000000000000000000" + "0500000000000000" + "0400000000000000" + "0900000000000000";
    private const string Written = "03" + "0500000000000000" + "01" + HostHex + "0200000000000000";
    private const string ClosedHex = "0100000000000000";

    private static readonly RequestOrigin By = new(Session(3), 5, 4, 9);

    /// <summary>Host B, whose clocks say 2 and 5.</summary>
    private static readonly JournalTimes Times = new(B, 2, 5, new HostClocks());

    /// <summary>Version 3: what is written now where a request, or a last close, is in it.</summary>
    public static TheoryData<string, string> Golden => new()
    {
        { "T", "01" + "0d00736166436b70743d776f726473" + "0700000000000000" },
        { "C", "01" + One + AttributesHex + "0500000000000000" },
        { "C", Written + One + AttributesHex + "0500000000000000" + ByHex },
        { "R", "01" + One + "ffffffffffffff7f" },
        { "R", Written + One + "ffffffffffffff7f" + ByHex },
        { "O", "01" + One },
        { "L", Written + One + ClosedHex + "00" },
        { "L", Written + One + ClosedHex + "01" + ByHex },
        { "A", "01" + One + HostHex },
        { "A", Written + One + HostHex + ByHex },
        { "U", "01" + One },
        { "U", Written + One + ByHex },
        { "D", "01" + One + "02" },
        { "D", Written + One + "02" + ByHex },
        {
            "K", Written + "0d00736166436b70743d776f726473" + "0800000000000000" + "02000000"
                + One + AttributesHex + "0500000000000000" + "0700000000000000" + "01" + ClosedHex + "01" + "01" + HostHex
                + "01" + "03000000010000000000000000000000" + "0500000000000000"
                + "02000000000000000000000000000000" + AttributesHex + "0900000000000000" + "0700000000000000" + "00" + "00" + "00" + "00"
                + "01000000" + "03000000010000000000000000000000" + "0400000000000000" + "0700000000000000" + "01000000" + "0500000000000000"
        },
    };

    /// <summary>Versions 1 and 2 of what is written otherwise now. The last close was 1 ns before the wall clock's 5.</summary>
    public static TheoryData<string, string> Old => new()
    {
        { "C", "02" + One + AttributesHex + "0500000000000000" + OldByHex },
        { "R", "02" + One + "ffffffffffffff7f" + OldByHex },
        { "L", "01" + One + "0400000000000000" },
        { "L", "02" + One + "0400000000000000" + OldByHex },
        { "A", "02" + One + HostHex + OldByHex },
        { "U", "02" + One + OldByHex },
        { "D", "02" + One + "02" + OldByHex },
        {
            "K", "01" + "0d00736166436b70743d776f726473" + "0800000000000000" + "02000000"
                + One + AttributesHex + "0500000000000000" + "0700000000000000" + "01" + "0400000000000000" + "01" + "01" + HostHex
                + "02000000000000000000000000000000" + AttributesHex + "0900000000000000" + "0700000000000000" + "00" + "00" + "00"
        },
        {
            "K", "02" + "0d00736166436b70743d776f726473" + "0800000000000000" + "02000000"
                + One + AttributesHex + "0500000000000000" + "0700000000000000" + "01" + "0400000000000000" + "01" + "01" + HostHex
                + "01" + "03000000010000000000000000000000" + "0500000000000000"
                + "02000000000000000000000000000000" + AttributesHex + "0900000000000000" + "0700000000000000" + "00" + "00" + "00" + "00"
                + "01000000" + "03000000010000000000000000000000" + "0400000000000000" + "0900000000000000" + "01000000" + "0500000000000000"
        },
    };

    private static Event Event(string manifest, RequestOrigin? by) => manifest switch
    {
        "T" => new TermStarted(Name, 7),
        "C" => new Created(Incarnation(1), Attributes, 5, by),
        "R" => new RetentionSet(Incarnation(1), AisTime.End, by),
        "O" => new OpenedFirst(Incarnation(1)),
        "L" => new ClosedLast(Incarnation(1), 1, by),
        "A" => new ActiveNamed(Incarnation(1), B, by),
        "U" => new Unlinked(Incarnation(1), by),
        "D" => new Deleted(Incarnation(1), DeletionReason.RetentionEnded, by),
        _ => new Kept(
            Name,
            8,
            [
                new KeptIncarnation(Incarnation(1), Attributes, 5, 7, 1, true, B, by?.Id),
                new KeptIncarnation(Incarnation(2), Attributes, 9, 7, null, false, null),
            ])
        {
            Requests = RequestMemory.Empty.With(by, isDone: true),
        },
    };

    [Theory(DisplayName = "The journal's bytes are these for ever")]
    [MemberData(nameof(Golden))]
    public void Golden_bytes(string manifest, string hex)
    {
        var e = Event(manifest, hex.Contains(ByHex) || manifest == "K" ? By : null);
        Assert.Equal(manifest, CheckpointEventCodec.ManifestOf(e));
        Assert.Equal(hex, Convert.ToHexStringLower(CheckpointEventCodec.Encode(e, Times)));
        Equal(e, CheckpointEventCodec.Decode(manifest, Convert.FromHexString(hex), Times));
    }

    [Fact(DisplayName = "The close of an import whose retention has not begun has the time -1")]
    public void Import()
    {
        var closed = new ClosedLast(Incarnation(1), AisTime.End);
        var bytes = CheckpointEventCodec.Encode(closed, Times);

        Assert.Equal(Written + One + "ffffffffffffffff" + "00", Convert.ToHexStringLower(bytes));
        Assert.Equal(closed, CheckpointEventCodec.Decode("L", bytes, Times));
    }

    [Theory(DisplayName = "Rows of earlier versions load for ever: the last close by the wall clock, a request as if it could be repeated as long as any")]
    [MemberData(nameof(Old))]
    public void Old_rows(string manifest, string hex)
    {
        var by = hex.StartsWith("02", StringComparison.Ordinal) ? By with { Deadline = Times.Now + RequestOrigin.TimeMax } : null;
        Equal(Event(manifest, by), CheckpointEventCodec.Decode(manifest, Convert.FromHexString(hex), Times));
    }

    [Fact(DisplayName = "A row of another host is as old as its monotonic clock says where that is known, else as the wall clocks say, and never from the future")]
    public void Closed_elsewhere()
    {
        var row = CheckpointEventCodec.Encode(
            new ClosedLast(Incarnation(1), 90 * Second), new JournalTimes(A, 100 * Second, 1_000 * Second, new HostClocks()));
        Assert.Equal(690 * Second, Read(new HostClocks(), wall: 995 * Second)); // By wall clocks that differ the row comes from the future.
        Assert.Equal(685 * Second, Read(new HostClocks(), wall: 1_005 * Second));

        var clocks = new HostClocks();
        clocks.Set(A, 570 * Second, 0);
        Assert.Equal(660 * Second, Read(clocks, wall: 1_005 * Second)); // Written 30 s ago, 10 s after the close.
        clocks.Set(A, 601 * Second, 0);
        Assert.Equal(690 * Second, Read(clocks, wall: 1_005 * Second));

        long Read(HostClocks known, long wall) => Assert.IsType<ClosedLast>(
            CheckpointEventCodec.Decode("L", row, new JournalTimes(B, 700 * Second, wall, known))).Time;
    }

    [Fact(DisplayName = "A request's deadline is read by its writer's monotonic clock, or as if the row were just written: never too early")]
    public void Requests_elsewhere()
    {
        var row = CheckpointEventCodec.Encode(
            new Unlinked(Incarnation(1), By with { Deadline = 110 * Second }), new JournalTimes(A, 100 * Second, 0, new HostClocks()));
        Assert.Equal(710 * Second, Read(new HostClocks()));

        var clocks = new HostClocks();
        clocks.Set(A, 570 * Second, 0);
        Assert.Equal(680 * Second, Read(clocks)); // It is over.

        long Read(HostClocks known) => Assert.IsType<Unlinked>(
            CheckpointEventCodec.Decode("U", row, new JournalTimes(B, 700 * Second, 50 * Second, known))).By!.Deadline;
    }

    [Fact(DisplayName = "Every event has golden bytes")]
    public void All_golden()
    {
        var types = typeof(CheckpointEvents).GetNestedTypes().Where(type => type.IsAssignableTo(typeof(Event)) && !type.IsAbstract);
        Assert.Equal(types.ToHashSet(), "TCROLAUDK".Select(manifest => Event($"{manifest}", null).GetType()).ToHashSet());
    }

    [Theory(DisplayName = "Every cut of an event, and every byte more, is refused")]
    [MemberData(nameof(Golden))]
    [MemberData(nameof(Old))]
    public void Cut(string manifest, string hex)
    {
        var bytes = Convert.FromHexString(hex);
        for (var length = 0; length < bytes.Length; length++)
            Assert.Throws<WireFormatException>(() => CheckpointEventCodec.Decode(manifest, bytes.AsMemory(0, length), Times));
        Assert.Throws<WireFormatException>(() => CheckpointEventCodec.Decode(manifest, (byte[])[.. bytes, 0], Times));
    }

    [Fact(DisplayName = "Another version, another manifest or another reason of deletion is refused")]
    public void Unknown()
    {
        Assert.Throws<WireFormatException>(() => CheckpointEventCodec.Decode("O", Convert.FromHexString("02" + One), Times));
        Assert.Throws<WireFormatException>(() => CheckpointEventCodec.Decode("U", Convert.FromHexString("04" + One), Times));
        Assert.Throws<WireFormatException>(() => CheckpointEventCodec.Decode("Z", Convert.FromHexString("01" + One), Times));
        Assert.Throws<WireFormatException>(() => CheckpointEventCodec.Decode("D", Convert.FromHexString("01" + One + "63"), Times));
    }

    /// <summary>An immutable array compares by reference, so its items are compared one by one.</summary>
    private static void Equal(Event expected, Event actual)
    {
        if (expected is Kept kept && actual is Kept read)
        {
            Assert.Equal<KeptIncarnation>(kept.Incarnations, read.Incarnations);
            Assert.Equal(kept.Requests.Askers.OrderBy(entry => entry.Key.Value), read.Requests.Askers.OrderBy(entry => entry.Key.Value));
            Assert.Equal(kept with { Incarnations = read.Incarnations, Requests = read.Requests }, read);
        }
        else
        {
            Assert.Equal(expected, actual);
        }
    }
}
