using Akka.Actor;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication.Links;

/// <summary>What <see cref="HostLinks"/> has for one run of another host. Times are in nanoseconds.</summary>
/// <param name="Agent">That of the other host.</param>
/// <param name="Late">What is encoded beside.</param>
internal sealed record Link(IActorRef Agent, OutgoingLink Outgoing, LateMessages Late)
{
    public long UsedAt { get; set; }

    public long HeardAt { get; set; }

    public long AskedAt { get; set; }

    /// <summary>For its port, without an answer or a reason why there is none; null: not now.</summary>
    public long? AskingSince { get; set; }

    /// <summary>Where the other host listens; 0: it has not said so.</summary>
    public int Port { get; set; }

    public long BytesReceived { get; set; }

    public long BytesSent => SentBefore + (Control?.BytesSent ?? 0) + (Bulk?.BytesSent ?? 0);

    /// <summary>On connections that are over.</summary>
    private long SentBefore { get; set; }

    private int DelayedBytes { get; set; }

    private LinkSender? Control { get; set; }

    private LinkSender? Bulk { get; set; }

    public LinkSender? this[LinkKind kind]
    {
        get => kind == LinkKind.Bulk ? Bulk : Control;
        set
        {
            SentBefore += this[kind]?.BytesSent ?? 0;
            (Control, Bulk) = kind == LinkKind.Bulk ? (Control, value) : (value, Bulk);
        }
    }

    /// <summary>
    /// Each acknowledgement would wake the sender, so those of a message that fits the window leave together. At most half a window
    /// waits, because the chunks of several messages may fill it before any is complete.
    /// </summary>
    public bool DelaysAcknowledgement(LinkArrival arrival)
    {
        if (arrival.Piece is not LinkPiece.Parcel parcel)
            return false;
        DelayedBytes += LinkCodec.ParcelMaxBytes;
        var fitsWindow = parcel.Total <= OutgoingLink.WindowMaxBytes;
        var delays = arrival.Message is null && fitsWindow && DelayedBytes <= OutgoingLink.WindowMaxBytes / 2;
        DelayedBytes = delays ? DelayedBytes : 0;
        return delays;
    }

    public void Close()
    {
        Control?.Close();
        Bulk?.Close();
    }
}
