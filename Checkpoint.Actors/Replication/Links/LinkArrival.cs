using Checkpoint.Actors.Dispatch;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication.Links;

/// <summary>One frame that came on a link, as the agent is told of it. The thread that reads the link has decoded it.</summary>
/// <param name="From">Who proved to send on this link.</param>
/// <param name="Message">The message that the frame is, or completes; null when there is none.</param>
/// <param name="Failure">Why that one could not be read: it is lost.</param>
public sealed record LinkArrival(HostId From, LinkPiece Piece, HostMessage? Message = null, Exception? Failure = null) : IMaybeUrgent
{
    public bool IsUrgent => GoesFirst(Message);

    /// <summary>Of the frame.</summary>
    public int Bytes { get; internal init; }

    /// <summary>Heartbeats, and what is said about views: no call is worth that a host is missed. The machines bear any order of messages.</summary>
    public static bool GoesFirst(HostMessage? message) =>
        message is HostMessage.Beat or HostMessage.BeatAck or HostMessage.Row or HostMessage.Recover or HostMessage.Logs or HostMessage.Start
            or HostMessage.GossipVerdict or HostMessage.Health or HostMessage.SlowVerdict or HostMessage.Echo or HostMessage.EchoAnswer;

    /// <param name="incoming">Of this connection.</param>
    /// <exception cref="WireFormatException">The frame is none of a link's.</exception>
    internal static LinkArrival Of(HostId from, byte[] frame, IncomingLink incoming)
    {
        var piece = LinkCodec.Decode(frame);
        return Of(from, piece, frame.Length, incoming, static (piece, incoming) => piece switch
        {
            LinkPiece.Whole whole => whole.Message,
            LinkPiece.Parcel parcel => incoming.Accept(parcel),
            _ => null,
        });
    }

    /// <summary>Of a chunk that has been read into its space.</summary>
    internal static LinkArrival OfFilled(HostId from, LinkPiece.Parcel parcel, int frameBytes, IncomingLink incoming) =>
        Of(from, parcel, frameBytes, incoming, static (piece, incoming) => incoming.Filled((LinkPiece.Parcel)piece));

    private static LinkArrival Of(
        HostId from, LinkPiece piece, int frameBytes, IncomingLink incoming, Func<LinkPiece, IncomingLink, ReadOnlyMemory<byte>?> messageOf)
    {
        try
        {
            var message = messageOf(piece, incoming) is { } bytes ? HostMessageCodec.Decode(bytes) : null;
            return new(from, piece, message) { Bytes = frameBytes };
        }
        catch (Exception e)
        {
            // The decoder has failed on these bytes, or has found no memory. The machines ask again.
            return new(from, piece, Failure: e) { Bytes = frameBytes };
        }
    }
}

/// <summary>The connection for a host's heartbeats has ended, whoever ended it.</summary>
public sealed record LinkBroken(HostId From);
