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
    private ParcelReader? _parcels;

    public LinkHello Hello => hello;

    /// <summary>On the input thread that has heard the Hello. Returns when the connection is over, or read elsewhere.</summary>
    public void Read(EventLoop events)
    {
        if (hello.Kind == LinkKind.Bulk)
        {
            TimeSlice.Lengthen();
            _parcels = new(hello.From, socket, _incoming);
            ReadAll();
            return;
        }

        var goesOn = GoesOn(reads: false);
        InputThread.Pause();
        if (!goesOn || events.Add(socket.Descriptor, watched => GoesOn(reads: true, watched)) is not null)
            return;
        TimeSlice.Shorten();
        ReadAll();
    }

    /// <summary>Whoever reads it finds its end.</summary>
    public void Abort() => socket.Abort();

    private void ReadAll()
    {
        for (var goesOn = true; goesOn; InputThread.Pause())
            goesOn = GoesOn(reads: true);
    }

    /// <returns>False when the other host has closed the connection.</returns>
    private bool TakeFrames(bool reads)
    {
        var isOpen = reads ? socket.Fill() : socket.BeginReading();
        while (socket.TryTakeFrame(out var frame))
            tell(LinkArrival.Of(hello.From, frame, _incoming));
        return isOpen;
    }

    /// <inheritdoc cref="TakeFrames"/>
    private bool TakeParcel(ParcelReader parcels)
    {
        if (parcels.Read() is not { } arrival)
            return false;
        tell(arrival);
        return true;
    }

    /// <summary>Tells the agent what has come.</summary>
    /// <param name="reads">Once, before that.</param>
    /// <returns>False: the connection is over.</returns>
    private bool GoesOn(bool reads, IDisposable? watched = null)
    {
        string? fault = null;
        try
        {
            if (_parcels is null ? TakeFrames(reads) : TakeParcel(_parcels))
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
