using System.Text;
using static Checkpoint.Protocol.PeerMessage;

namespace Checkpoint.Protocol;

/// <summary>
/// The bytes of a <see cref="PeerMessage"/> (docs/WIRE.md). They share a manifest with the hello, and their first byte tells them apart.
/// </summary>
public static class PeerMessageCodec
{
    private const int CountMinBytes = 11;

    /// <summary>A hello begins with 1. Protocols below 11 had the kinds 15 and 16.</summary>
    private enum Kind : byte
    {
        Query = 2,
        MissingReport = 3,
        DrainIfSafe = 4,
        DrainRefused = 5,
        Fence = 6,
        FenceConfirmed = 7,
        Reattached = 8,
        MemberFacts = 9,
        Yielding = 10,
        CloseUnused = 11,
        Subscribers = 12,
        SubscribersConfirmed = 13,
        TurnWanted = 14,
        SummaryQuery = 17,
        Summary = 18,
    }

    public static byte[] Encode(PeerMessage message)
    {
        var to = new WireWriter();
        Write(to, message);
        return to.ToArray();
    }

    /// <returns>A <see cref="PeerMessage"/> or a <see cref="HostHello"/>.</returns>
    /// <exception cref="WireFormatException">The bytes are neither.</exception>
    public static object Decode(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Span is [HostHelloCodec.Version, ..])
            return HostHelloCodec.Decode(bytes);

        var from = new WireReader(bytes);
        var message = Read(ref from);
        from.End();
        return message;
    }

    private static void Write(WireWriter to, PeerMessage message)
    {
        switch (message)
        {
            case Query query:
                Begin(Kind.Query).Text(query.NodeName);
                break;
            case MissingReport report:
                Begin(Kind.MissingReport).Text(report.NodeName);
                to.List(report.Missing, AdministrationCodec.WriteMissing);
                to.Hosts(report.Forgotten);
                to.Bool(report.IsLeaving);
                break;
            case DrainIfSafe drain:
                Begin(Kind.DrainIfSafe).Text(drain.NodeName);
                break;
            case DrainRefused refused:
                Begin(Kind.DrainRefused).Text(refused.NodeName);
                to.Text(refused.Reason);
                break;
            case Fence fence:
                Begin(Kind.Fence).U64(fence.Key);
                break;
            case FenceConfirmed confirmed:
                Begin(Kind.FenceConfirmed).U64(confirmed.Key);
                break;
            case Reattached reattached:
                Begin(Kind.Reattached).Text(reattached.Key);
                break;
            case MemberFacts facts:
                Begin(Kind.MemberFacts).Bool(facts.IsAnswer);
                to.Text(facts.NodeName);
                to.Text(facts.Address);
                to.I64(facts.BootTime);
                break;
            case Yielding yielding:
                Begin(Kind.Yielding).Text(yielding.NodeName);
                to.Text(yielding.Reason);
                break;
            case CloseUnused close:
                Begin(Kind.CloseUnused).Name(close.Name);
                break;
            case Subscribers subscribers:
                Begin(Kind.Subscribers).Host(subscribers.Receiver);
                to.I64(subscribers.Number);
                to.Bool(subscribers.IsFirst);
                to.List(subscribers.Counts, WriteCount);
                break;
            case SubscribersConfirmed confirmed:
                Begin(Kind.SubscribersConfirmed).Host(confirmed.Receiver);
                to.I64(confirmed.Number);
                break;
            case TurnWanted turn:
                Begin(Kind.TurnWanted).Name(turn.Name);
                to.Section(turn.Key);
                to.I32(turn.Losses);
                break;
            case SummaryQuery:
                Begin(Kind.SummaryQuery);
                break;
            case Summary summary:
                HostSummaryCodec.Write(Begin(Kind.Summary), summary.Figures);
                break;
            default:
                throw new ArgumentException($"{message.GetType().Name} cannot be encoded", nameof(message));
        }

        WireWriter Begin(Kind kind)
        {
            to.U8((byte)kind);
            to.Host(message.Sender);
            return to;
        }
    }

    private static void WriteCount(WireWriter to, SubscriberCount count)
    {
        to.Name(count.Database);
        to.Bytes(Encoding.Latin1.GetBytes(count.Name));
        to.Bool(count.IsPattern);
        to.I32(count.Count);
    }

    private static SubscriberCount ReadCount(ref WireReader from) =>
        new(from.Name(), Encoding.Latin1.GetString(from.Bytes().Span), from.Bool(), from.I32());

    private static PeerMessage Read(ref WireReader from)
    {
        var kind = (Kind)from.U8();
        var sender = from.Host();
        return kind switch
        {
            Kind.Query => new Query(sender, from.Text()),
            Kind.MissingReport => new MissingReport(sender, from.Text(), AdministrationCodec.ReadMissing(ref from).Rows, from.Hosts())
            {
                IsLeaving = from.Bool(),
            },
            Kind.DrainIfSafe => new DrainIfSafe(sender, from.Text()),
            Kind.DrainRefused => new DrainRefused(sender, from.Text(), from.Text()),
            Kind.Fence => new Fence(sender, from.U64()),
            Kind.FenceConfirmed => new FenceConfirmed(sender, from.U64()),
            Kind.Reattached => new Reattached(sender, from.Text()),
            Kind.MemberFacts => new MemberFacts(sender, from.Bool(), from.Text(), from.Text(), from.I64()),
            Kind.Yielding => new Yielding(sender, from.Text(), from.Text()),
            Kind.CloseUnused => new CloseUnused(sender, from.Name()),
            Kind.Subscribers => new Subscribers(sender, from.Host(), from.I64(), from.Bool(), from.List(CountMinBytes, ReadCount)),
            Kind.SubscribersConfirmed => new SubscribersConfirmed(sender, from.Host(), from.I64()),
            Kind.TurnWanted => new TurnWanted(sender, from.Name(), from.Section(), from.I32()),
            Kind.SummaryQuery => new SummaryQuery(sender),
            Kind.Summary => new Summary(sender, HostSummaryCodec.Read(ref from)),
            _ => throw new WireFormatException($"{(byte)kind} is not a kind of message between the actors of hosts"),
        };
    }
}
