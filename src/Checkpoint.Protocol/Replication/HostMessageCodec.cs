using System.Buffers;
using static Checkpoint.Protocol.HostMessage;

namespace Checkpoint.Protocol;

/// <summary>
/// Bytes of a <see cref="HostMessage"/> (docs/WIRE.md): u8 kind, i64 view, then the fields in the order of their declaration. Lists are
/// a u32 count and the items. Byte buffers that are read are slices of the message.
/// </summary>
public static partial class HostMessageCodec
{
    /// <summary>Large buffers of the message are in it where they lie: nobody writes to them, and so they are not copied.</summary>
    public static ReadOnlySequence<byte> Encode(HostMessage message)
    {
        var writer = new WireWriter(EstimateBytes(message), refersToLarge: true);
        Write(writer, message);
        return writer.ToSequence();
    }

    /// <exception cref="WireFormatException">No message: unknown kind, cut short, too long, or a value out of range.</exception>
    public static HostMessage Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var message = Read(ref reader);
        reader.End();
        return message;
    }

    /// <summary>What travels in the same lane keeps its order (see the links); null for what has none.</summary>
    public static Guid? LaneOf(HostMessage message) => message switch
    {
        Append append => append.Incarnation.Value,
        Change change => change.Incarnation.Value,
        Query query => query.Incarnation.Value,
        Control control => control.Incarnation.Value,
        Fetched fetched => fetched.Incarnation.Value,
        FillStart fill => fill.Incarnation.Value,
        FillPiece fill => fill.Incarnation.Value,
        _ => null,
    };

    /// <summary>What there are many of in it (elements of vectors, ids): each costs its encoding, however small.</summary>
    public static int ItemsOf(HostMessage message) => message switch
    {
        Append append => ItemsOf(append.Entries),
        Fetched fetched => ItemsOf(fetched.Entries),
        Change change => ItemsOf(change.Op),
        Query { Body: QueryBody.Read read } => read.Elements.Count,
        Query { Body: QueryBody.DescribeSections describe } => describe.Ids.Count,
        QueryAnswer { Result: QueryResult.Read read } => read.Data.Count,
        QueryAnswer { Result: QueryResult.Listed listed } => listed.Ids.Count,
        QueryAnswer { Result: QueryResult.SectionsDescribed described } => described.Descriptors.Count,
        Logs logs => logs.Summaries.Count + logs.Idle.Count + (logs.Inventory?.Checkpoints.Count ?? 0),
        Start start => start.Items.Count + start.Idle.Count,
        _ => 0,
    };

    private static int ItemsOf(IReadOnlyList<LogEntry> entries)
    {
        var items = entries.Count;
        for (var i = 0; i < entries.Count; i++)
            items += entries[i].Body is LogBody.Content content ? ItemsOf(content.Op) : 0;
        return items;
    }

    private static int ItemsOf(ContentOp op) => op switch
    {
        ContentOp.Write write => write.Elements.Count,
        ContentOp.Transaction all => all.Conditions.Count + all.Changes.Count + all.Messages.Count,
        ContentOp.ExpireSections expire => expire.Ids.Count,
        ContentOp.DeleteEphemeral owned => owned.Ids.Count,
        _ => 0,
    };

    /// <summary>About how many bytes the encoder copies.</summary>
    public static int EstimateBytes(HostMessage message)
    {
        var data = message switch
        {
            Append append => append.Entries.Sum(EstimateBytes),
            Fetched fetched => fetched.Entries.Sum(EstimateBytes),
            Change change => EstimateBytes(change.Op) + (change.Term?.Leadership.Length ?? 0),
            QueryAnswer { Result: QueryResult.Read read } => read.Data.Sum(part => 4L + Copied(part.Length)),
            FillPiece fill => Copied(fill.Piece.Length),
            IdleSnapshots batch => batch.Snapshots.Sum(snapshot => snapshot.WireBytes),
            Recover recover => recover.Named.Count * 16L,
            MemberOffer offer => (offer.Log.Numbers.Count * 8L) + (offer.Log.Members.Count * 96L),
            MemberReport report => report.Relays.Count * 64L,
            Logs logs => ((logs.Summaries.Count + (logs.Inventory?.Checkpoints.Count ?? 0)) * 160L) + (logs.Dropped.Count * 16L) + ((long)logs.Idle.Count * IdleLog.WireBytes),
            Start start => (start.Items.Count * 320L) + (start.Deleted.Count * 16L) + ((long)start.Idle.Count * IdleItem.WireBytes) + (start.States.Count * 144L),
            _ => 0,
        };
        return (int)Math.Min(256 + data, int.MaxValue / 2);
    }

    private static long EstimateBytes(LogEntry entry) => 128 + (entry.Body is LogBody.Content content ? EstimateBytes(content.Op) : 0);

    /// <summary>A vector's elements are taken for equally large.</summary>
    private static long EstimateBytes(ContentOp op) => ContentOpCodec.SizeHint(op) - op.DataBytes + op switch
    {
        ContentOp.Write { Elements.Count: > 0 } write => write.Elements.Count * Copied(op.DataBytes / write.Elements.Count),
        _ => Copied(op.DataBytes),
    };

    private static long Copied(long bytes) => bytes >= WireWriter.LargeBytesMin ? 0 : bytes;

    private static void Write(WireWriter to, HostMessage message)
    {
        to.U8((byte)KindOf(message));
        to.I64(message.View);
        if (!WriteView(to, message) && !WriteUpdate(to, message) && !WriteRequest(to, message) && !WriteHealth(to, message))
            throw new InvalidOperationException($"no bytes for {message.GetType().Name}");
    }

    private static HostMessage Read(ref WireReader from)
    {
        var kind = (Kind)from.U8();
        var view = from.I64();
        return ReadView(kind, view, ref from)
            ?? ReadUpdate(kind, view, ref from)
            ?? ReadRequest(kind, view, ref from)
            ?? ReadHealth(kind, view, ref from)
            ?? throw new WireFormatException($"{(byte)kind} is not a kind of message between hosts");
    }

    private static Kind KindOf(HostMessage message) => message switch
    {
        Beat => Kind.Beat,
        BeatAck => Kind.BeatAck,
        Row => Kind.Row,
        GossipVerdict => Kind.GossipVerdict,
        MemberOffer => Kind.MemberOffer,
        MemberReport => Kind.MemberReport,
        Recover => Kind.Recover,
        Logs { LeasesLeft: null } => Kind.Logs,
        Logs => Kind.LogsWithLeases,
        Start => Kind.Start,
        Append => Kind.Append,
        Ack => Kind.Ack,
        AwaitsCommit => Kind.AwaitsCommit,
        Fetch => Kind.Fetch,
        Fetched => Kind.Fetched,
        HandedOver => Kind.HandedOver,
        HandedOverAck => Kind.HandedOverAck,
        Drop => Kind.Drop,
        DropAck => Kind.DropAck,
        Save => Kind.Save,
        Saved => Kind.Saved,
        FillStart => Kind.FillStart,
        FillPiece => Kind.FillPiece,
        FillAck => Kind.FillAck,
        IdleSnapshots => Kind.IdleSnapshots,
        IdleSnapshotsAck => Kind.IdleSnapshotsAck,
        Change => Kind.Change,
        ChangeAnswer => Kind.ChangeAnswer,
        Inquire => Kind.Inquire,
        Fates => Kind.Fates,
        Query => Kind.Query,
        QueryAnswer => Kind.QueryAnswer,
        Control => Kind.Control,
        ControlAnswer => Kind.ControlAnswer,
        Letter => Kind.Letter,
        Health => Kind.Health,
        SlowVerdict => Kind.SlowVerdict,
        Echo => Kind.Echo,
        EchoAnswer => Kind.EchoAnswer,
        OnProbation => Kind.OnProbation,
        LimitReached => Kind.LimitReached,
        Credentials => Kind.Credentials,
    };

    /// <summary>On the wire for ever: numbers are never used again. 2, 30, 34 and 36 were messages with other times.</summary>
    private enum Kind : byte
    {
        Beat = 1,
        Row = 3,
        Recover = 4,
        Logs = 5,
        Start = 6,
        BeatAck = 7,
        LogsWithLeases = 8,
        GossipVerdict = 9,
        Append = 10,
        Ack = 11,
        Fetch = 12,
        Fetched = 13,
        HandedOver = 14,
        HandedOverAck = 15,
        Drop = 16,
        DropAck = 17,
        Save = 18,
        Saved = 19,
        FillStart = 20,
        FillPiece = 21,
        FillAck = 22,
        IdleSnapshots = 23,
        IdleSnapshotsAck = 24,
        AwaitsCommit = 25,
        ChangeAnswer = 31,
        Inquire = 32,
        Fates = 33,
        QueryAnswer = 35,
        ControlAnswer = 37,
        Query = 38,
        Control = 39,
        Change = 40,
        Letter = 41,
        MemberOffer = 42,
        MemberReport = 43,
        Health = 44,
        SlowVerdict = 45,
        Echo = 46,
        EchoAnswer = 47,
        OnProbation = 48,
        LimitReached = 49,
        Credentials = 50,
    }
}
