using Akka.Actor;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using Checkpoint.Transport.Links;

namespace Checkpoint.Host.Gateway;

/// <content>What comes from the client; on its reading thread, if nothing else is said.</content>
internal sealed partial class GatewayClient
{
    private const string ClientEnded = "the client ended the connection";

    /// <summary>After so many small requests one after the other a client needs no thread of its own any more.</summary>
    private const int SmallInARow = 64;

    /// <summary>Small requests since the last large one, on a thread of its own.</summary>
    private int _small;

    /// <summary>From now on the event loop reads.</summary>
    /// <returns>False: it cannot.</returns>
    private bool TryWatch()
    {
        if (IsRemote)
            return false;
        lock (_gate)
            return _hasEnded || (_watched = _server.Events.Add(_connection.Socket.SafeHandle, ReadReady)) is not null;
    }

    private void ReadApart()
    {
        if (!TryStart(ReadAll, ""))
            Refuse();
    }

    /// <summary>On the event loop: reads once. A client for which somebody has to wait gets a thread of its own.</summary>
    private void ReadReady(IDisposable watched)
    {
        if (GoesOn(static client => client.TakeReady()))
            return;
        watched.Dispose();
        if (!Volatile.Read(ref _hasEnded))
            ReadApart();
    }

    /// <returns>False: what comes next may have to wait, or nothing comes.</returns>
    private bool TakeReady()
    {
        if (!_reader!.Fill())
        {
            End(ClientEnded);
            return false;
        }

        while (HasRoomNow())
        {
            if (_reader.TakeSmall(_shortcut) is not { } arrival)
                return !_reader.IsLargeAhead;
            if (TryArrive(arrival, mayWait: false))
                continue;
            _heldUp = arrival;
            return false;
        }

        return false;
    }

    private void ReadAll()
    {
        InputThread.Begin();
        if (!IsRemote) // A client of this machine has a thread only while it asks large things, or too many.
            TimeSlice.Lengthen();
        var isSmall = GoesOn(static client => client.TakeLarge());
        InputThread.Pause();
        if (!isSmall)
            _stream.Dispose(); // What TLS has is not the collector's.
        else if (!TryWatch())
            ReadApart();
    }

    /// <summary>Reads and waits until the client has ended, or asks small things only.</summary>
    /// <returns>False: it has ended.</returns>
    private bool TakeLarge()
    {
        if (_heldUp is { } first)
            TryArrive(first, mayWait: true);
        (_heldUp, _small) = (null, 0);
        while (_small < SmallInARow || IsRemote || !_reader!.IsBetweenFrames)
        {
            if (!WaitForRoom() || _reader!.Read(TryAnswerSome, InputThread.Pause) is not { } arrival)
            {
                End(ClientEnded);
                return false;
            }

            TryArrive(arrival, mayWait: true);
            if (arrival.Reserved > 0)
                _small = 0;
        }

        return true;
    }

    /// <summary>Leaves one in so many to the Session, so that <see cref="TakeLarge"/> sees that a client asks small things only.</summary>
    private bool TryAnswerSome(ReadOnlyMemory<byte> message) => ++_small % SmallInARow != 0 && _shortcut?.Invoke(message) == true;

    /// <returns>What <paramref name="read"/> says; false when the connection is over.</returns>
    private bool GoesOn(Func<GatewayClient, bool> read)
    {
        try
        {
            return read(this);
        }
        catch (WireFormatException wrong)
        {
            End(null, wrong.Message);
        }
        catch (OutOfMemoryException)
        {
            End(null, "no memory is left for its request");
        }
        catch (Exception e) when (ThreadSocket.Ends(e))
        {
            Break(e);
        }

        return false;
    }

    /// <summary>
    /// On the reading thread. While the client has as much on its way as it may have, or does not take its answers, the Session decides.
    /// </summary>
    private bool TryAnswer(ReadOnlyMemory<byte> message)
    {
        if (Volatile.Read(ref _unanswered) >= _limits.OutstandingMax)
            return false;
        var frame = _answers!.TryRead(message);
        if (frame.IsEmpty || !TryGather(frame.Span))
            return false;
        _answers.ReadSent();
        return true;
    }

    private bool TryGather(ReadOnlySpan<byte> frame)
    {
        lock (_gate)
        {
            if (!CanSend)
                return false;
            Gather(frame);
        }

        InputThread.Flush(this);
        return true;
    }

    /// <returns>False: there is no room for it now, and nothing was done.</returns>
    private bool TryArrive(FrameArrival arrival, bool mayWait)
    {
        switch (arrival.Message)
        {
            case SessionProtocol.Request request:
                var isKept = arrival.Reserved > 0 || _requests!.TryKeep(request, mayWait);
                if (!isKept && !mayWait)
                    return false;
                Asked();
                if (!isKept)
                {
                    Refuse(request.Id);
                    break;
                }

                _requests!.Keep(request, arrival.Reserved);
                _session.Tell(new SessionRegistry.Said(request), ActorRefs.NoSender);
                break;
            case SessionProtocol.Hello:
                throw new WireFormatException("a second Hello");
            case { } message:
                _session.Tell(new SessionRegistry.Said(message), ActorRefs.NoSender);
                break;
            default:
                Asked();
                Refuse(arrival.RefusedRequest!.Value);
                break;
        }

        return true;
    }

    private void Asked()
    {
        lock (_gate)
            _unanswered++;
    }

    private void Refuse(ulong request) => _session.Tell(
        new SessionRegistry.RequestRefused(request, _requests!.Refused(_limits.InFlightBytesMax)), ActorRefs.NoSender);

    private void Answered(ulong id)
    {
        _unanswered--;
        _requests?.Answered(id);
        Monitor.PulseAll(_gate);
    }

    public bool HasBeenHeard()
    {
        var bytes = _reader?.BytesRead ?? 0;
        var isHeard = bytes != _bytesHeard || Volatile.Read(ref _isHeldUp) || _connection.HasInput;
        _bytesHeard = bytes;
        return isHeard;
    }

    private bool HasRoomNow()
    {
        lock (_gate)
            return HasRoom && !_hasEnded;
    }

    private bool HasRoom => _hasEnded || (_unanswered <= _limits.OutstandingMax && _queuedBytes <= QueuedMaxBytes);

    /// <summary>One request more than a client may have is still read, so that it is told so instead of being left waiting.</summary>
    private bool WaitForRoom()
    {
        lock (_gate)
        {
            _room!.Requests.IsIdle();
            if (HasRoom)
                return GoOn();
        }

        InputThread.Pause(); // What is to leave from here may be what makes room.
        lock (_gate)
        {
            _isHeldUp = true;
            while (!HasRoom)
                Monitor.Wait(_gate);
            _isHeldUp = false;
            return GoOn();
        }
    }

    private bool GoOn()
    {
        if (_reader!.IsAmidMessage)
            _room!.Requests.Moved();
        return !_hasEnded;
    }
}
