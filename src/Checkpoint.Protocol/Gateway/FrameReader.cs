namespace Checkpoint.Protocol;

/// <summary>What a reader got: a message, or the id of a request that was above the reader's limits and is to be refused.</summary>
/// <param name="Reserved">Bytes of the reader's room that the message holds; its taker gives them back.</param>
public readonly record struct FrameArrival(SessionProtocol.IMessage? Message, ulong? RefusedRequest, long Reserved = 0);

/// <summary>Reads messages from a stream, by blocking or by awaiting; pieces are put together here. One reader at a time.</summary>
/// <param name="parcelBytesMax">Bytes of unfinished large messages at a time.</param>
/// <param name="room">Where the bytes of large messages are reserved; null: nowhere.</param>
/// <param name="reusesMemory">Large messages lie in a <see cref="ReusedBuffer"/>.</param>
public sealed class FrameReader(Stream stream, long parcelBytesMax, IByteRoom? room = null, bool reusesMemory = false)
{
    private readonly FrameParser _parser = new(reusesMemory);
    private readonly ParcelAssembler _assembler = new(parcelBytesMax, room: room) { ReusesMemory = reusesMemory };
    private long _bytesRead;

    /// <summary>A large message has begun to arrive, and waits for the peer to send the rest.</summary>
    public bool IsAmidMessage => _assembler.HasUnfinished;

    /// <summary>Nothing has come that was not taken.</summary>
    public bool IsBetweenFrames => _parser.IsBetweenFrames && !IsAmidMessage;

    /// <summary>All bytes that have come; to be read on any thread.</summary>
    public long BytesRead => Volatile.Read(ref _bytesRead);

    /// <summary>For bytes that were read before there was a reader.</summary>
    /// <exception cref="WireFormatException">Too many for bytes that were read ahead.</exception>
    public void Feed(ReadOnlySpan<byte> bytes) => _parser.Feed(bytes);

    /// <summary>What comes next is larger than a frame at once: to read it may mean to wait, for its rest or for room.</summary>
    public bool IsLargeAhead => _assembler.HasUnfinished || _parser.IsLargeAhead;

    /// <param name="shortcut">
    /// Sees small messages before anything is made of them, in memory that is valid during the call; true when it has dealt with one, which
    /// is then not returned. False leaves it as if it had not been asked.
    /// </param>
    /// <param name="waits">Called before it waits: no further message is at hand.</param>
    /// <returns>Null at the end of the stream.</returns>
    /// <exception cref="WireFormatException">The peer sent what is no message; cut it off.</exception>
    /// <exception cref="IOException">The connection failed.</exception>
    public FrameArrival? Read(Func<ReadOnlyMemory<byte>, bool>? shortcut = null, Action? waits = null)
    {
        while (true)
        {
            if (TakeSmall(shortcut) is { } small)
                return small;
            if (TryTake() is { } arrival)
                return arrival;
            waits?.Invoke();
            if (!Fill())
                return null;
        }
    }

    /// <summary>Reads once; waits only while nothing has come.</summary>
    /// <returns>False at the end of the stream.</returns>
    /// <inheritdoc cref="Read"/>
    public bool Fill()
    {
        var bytes = stream.Read(_parser.Space.Span);
        if (bytes == 0)
            CheckEnd();
        else
            Filled(bytes);
        return bytes > 0;
    }

    /// <summary>The next message that has come whole, in one frame. Never waits.</summary>
    /// <returns>Null when there is none, or <paramref name="shortcut"/> has dealt with all.</returns>
    /// <inheritdoc cref="Read"/>
    public FrameArrival? TakeSmall(Func<ReadOnlyMemory<byte>, bool>? shortcut)
    {
        while (_parser.TryPeek(out var message))
        {
            if (shortcut is null || !shortcut(message))
                return TryTake();
            _parser.Skip(message);
        }

        return null;
    }

    /// <summary>The next message that has come whole, in any number of frames. It never waits.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public FrameArrival? TryTake()
    {
        while (_parser.TryTake(out var type, out var payload))
        {
            if (type == FrameType.Message)
                return new FrameArrival(SessionCodec.Read(payload), null);
            var outcome = _assembler.Add(Parcel.Read(payload));
            if (outcome.Message is { } message)
                return new FrameArrival(SessionCodec.Read(message), null, outcome.Reserved);
            if (outcome.RefusedHead is { } head)
                return new FrameArrival(null, SessionCodec.RequestIdOf(head)
                    ?? throw new WireFormatException("a message that is no request is above the limits"));
        }

        return null;
    }

    /// <inheritdoc cref="Read"/>
    public async ValueTask<FrameArrival?> ReadAsync(CancellationToken cancel)
    {
        while (true)
        {
            if (TryTake() is { } arrival)
                return arrival;
            var bytes = await stream.ReadAsync(_parser.Space, cancel).ConfigureAwait(false);
            if (bytes == 0)
            {
                CheckEnd();
                return null;
            }

            Filled(bytes);
        }
    }

    private void Filled(int bytes)
    {
        _parser.Filled(bytes);
        Volatile.Write(ref _bytesRead, _bytesRead + bytes);
    }

    private void CheckEnd()
    {
        if (!_parser.IsBetweenFrames)
            throw new WireFormatException("the stream ends within a frame");
    }
}
