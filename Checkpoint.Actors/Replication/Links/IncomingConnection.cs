using Checkpoint.Actors.Dispatch;
using Checkpoint.Protocol;
using Checkpoint.Transport.Connections;
using Checkpoint.Transport.Links;

namespace Checkpoint.Actors.Replication.Links;

/// <summary>
/// One connection on which another host sends to this one. Its small messages are read by the event loop, as the clients of this machine are, so that an
/// update and what acknowledges others are one round's. Parcels have a thread of their own.
/// </summary>
/// <param name="tell">Is given a <see cref="LinkArrival"/> for each frame, in order.</param>
/// <param name="over">Called at the end, with what the other host did wrong, if anything.</param>
internal sealed class IncomingConnection(LinkHello hello, LinkSocket socket, Action<object> tell, Action<IncomingConnection, string?> over)
{
    private readonly IncomingLink _incoming = new(); // A message of which a part came on the connection before is torn.

    public LinkHello Hello => hello;

    /// <summary>On the input thread that has heard the Hello. Returns when the connection is over, or read elsewhere.</summary>
    public void Read(EventLoop events)
    {
        var goesOn = GoesOn(reads: false);
        InputThread.Pause();
        if (hello.Kind == LinkKind.Control && goesOn && events.Add(socket.Descriptor, watched => GoesOn(reads: true, watched)) is not null)
            return;
        if (hello.Kind == LinkKind.Control)
            TimeSlice.Shorten();
        else
            TimeSlice.Lengthen();
        while (goesOn)
        {
            goesOn = GoesOn(reads: true);
            InputThread.Pause();
        }
    }

    /// <summary>Whoever reads it finds its end.</summary>
    public void Abort() => socket.Abort();

    /// <summary>Tells the agent what has come.</summary>
    /// <param name="reads">Once, before that.</param>
    /// <returns>False: the connection is over.</returns>
    private bool GoesOn(bool reads, IDisposable? watched = null)
    {
        string? fault = null;
        try
        {
            var isOpen = reads ? socket.Fill() : socket.BeginReading();
            while (socket.TryTakeFrame(out var frame))
                tell(LinkArrival.Of(hello.From, frame, _incoming));
            if (isOpen)
                return true;
        }
        catch (Exception e) when (e is FrameException or WireFormatException)
        {
            fault = e.Message;
        }
        catch (Exception e) when (LinkSocket.Ends(e))
        {
            // The other host's end, or this one's: the agent is told of it, and says what follows.
        }

        watched?.Dispose();
        over(this, fault);
        socket.Dispose();
        return false;
    }
}
