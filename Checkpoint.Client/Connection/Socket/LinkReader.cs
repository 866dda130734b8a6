using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using Checkpoint.Protocol;
using Checkpoint.Transport.Links;

namespace Checkpoint.Client.Connection;

/// <summary>
/// Takes what a host's socket brings to the connection. While an application makes one call after the other, the thread pool reads
/// (<see cref="ReadingTurn"/>): to hand each answer over to another thread would make a small write take a third longer.
/// </summary>
/// <param name="window">Of its <see cref="BusyPoll"/>. With zero the link's own thread reads everything.</param>
/// <param name="received">See <see cref="ClientConnection.ReceivedAndHeld"/>.</param>
internal sealed class LinkReader(Socket socket, FrameReader frames, TimeSpan window, Func<SessionProtocol.IMessage, Call?> received)
{
    /// <summary>So many answers in a row, each to the only call, show an application that waits for each.</summary>
    private const int InARow = 8;

    private readonly BusyPoll _poll = new(window);
    private readonly Func<bool> _look = () => socket.Poll(0, SelectMode.SelectRead);
    private ExceptionDispatchInfo? _failure;

    /// <summary>For the link's thread. It returns at the end of the stream.</summary>
    /// <inheritdoc cref="FrameReader.Read" path="/exception"/>
    public void ReadAll()
    {
        var turn = new ReadingTurn(ReadLent, TimeProvider.System);
        Action waits = () => _poll.Finds(_look);
        for (var inARow = 0; frames.Read(waits: waits) is { } arrival;)
        {
            var call = Take(arrival);
            call?.Release(continuesHere: false);
            inARow = call is null or { IsBlocking: true } ? 0 : Math.Min(inARow + 1, InARow);
            if (inARow < InARow || !_poll.IsOn || !frames.IsBetweenFrames)
                continue;
            turn.Lend();
            _failure?.Throw();
        }
    }

    private Call? ReadLent()
    {
        try
        {
            if (ReadWhileArriving() is not { } arrival || Take(arrival) is not { } call)
                return null;
            if (frames.IsBetweenFrames)
                return call;
            call.Release(continuesHere: false); // More has come, which the socket does not show any more.
            return null;
        }
        catch (Exception e)
        {
            _failure = ExceptionDispatchInfo.Capture(e);
            return null;
        }
    }

    /// <returns>Null at a pause, and at the end of the stream, which the link's thread then finds again.</returns>
    private FrameArrival? ReadWhileArriving()
    {
        while (_poll.Finds(_look) && frames.Fill())
            if (frames.TryTake() is { } arrival)
                return arrival;
        return null;
    }

    private Call? Take(FrameArrival arrival) => received(arrival.Message ?? throw new WireFormatException("an answer is above the client's AnswerBytesMax"));
}
