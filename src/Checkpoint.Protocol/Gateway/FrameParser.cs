namespace Checkpoint.Protocol;

/// <summary>
/// Cuts a stream of bytes into payloads. It does no I/O: read into <see cref="Space"/>, tell <see cref="Filled"/>, then take frames until there is
/// none. Small frames that came together cost one read, and stand whole in the buffer before they are looked at; a large one is read straight
/// into its own memory. Not thread-safe.
/// </summary>
/// <param name="reusesMemory">Large payloads lie in a <see cref="ReusedBuffer"/>, whose first holder is the taker.</param>
public sealed class FrameParser(bool reusesMemory = false)
{
    /// <summary>A host has it on the pinned heap, where the next connection can take its place, unlike in the old generation.</summary>
    private readonly byte[] _buffer = GC.AllocateArray<byte>(32 * 1024, pinned: reusesMemory);

    private int _start;
    private int _end;
    private FrameType _type;
    private Memory<byte>? _payload;
    private int _payloadFilled;

    /// <summary>Where the next bytes belong; never empty after <see cref="TryTake"/> has answered false.</summary>
    public Memory<byte> Space
    {
        get
        {
            if (_payload is { } payload && _start == _end)
                return payload[_payloadFilled..];
            Compact();
            return _buffer.AsMemory(_end);
        }
    }

    /// <summary>Nothing of a frame has arrived that was not taken: the stream may end here.</summary>
    public bool IsBetweenFrames => _payload is null && _start == _end;

    public void Filled(int bytes)
    {
        if (_payload is not null && _start == _end)
            _payloadFilled += bytes;
        else
            _end += bytes;
    }

    /// <summary>For bytes that were read before there was a parser.</summary>
    /// <exception cref="WireFormatException">More than the parser's buffer takes.</exception>
    public void Feed(ReadOnlySpan<byte> bytes)
    {
        Compact();
        if (bytes.Length > _buffer.Length - _end)
            throw new WireFormatException($"{bytes.Length} bytes at once");
        bytes.CopyTo(_buffer.AsSpan(_end));
        _end += bytes.Length;
    }

    /// <summary>The payload's memory is the taker's for ever.</summary>
    /// <exception cref="WireFormatException">Not a frame; the stream is of no use any more.</exception>
    public bool TryTake(out FrameType type, out ReadOnlyMemory<byte> payload)
    {
        type = default;
        payload = default;
        if (_payload is null && !BeginFrame())
            return false;

        var space = _payload!.Value;
        var missing = Math.Min(space.Length - _payloadFilled, _end - _start);
        _buffer.AsSpan(_start, missing).CopyTo(space.Span[_payloadFilled..]);
        _start += missing;
        _payloadFilled += missing;
        if (_payloadFilled < space.Length)
            return false;

        type = _type;
        payload = space;
        _payload = null;
        return true;
    }

    /// <summary>
    /// The message at hand when it is whole and in one frame, without taking it: a slice of the buffer, valid until anything else is called.
    /// False says nothing; then <see cref="TryTake"/> decides.
    /// </summary>
    /// <exception cref="WireFormatException">Not a frame; the stream is of no use any more.</exception>
    public bool TryPeek(out ReadOnlyMemory<byte> message)
    {
        message = default;
        if (_payload is not null || _end - _start < GatewayFrame.HeaderBytes)
            return false;
        var (type, length) = GatewayFrame.ReadHeader(_buffer.AsSpan(_start));
        if (type != FrameType.Message || _end - _start - GatewayFrame.HeaderBytes < length)
            return false;
        message = _buffer.AsMemory(_start + GatewayFrame.HeaderBytes, length);
        return true;
    }

    /// <summary>The frame at hand is a part of a larger message, or larger than the buffer.</summary>
    /// <exception cref="WireFormatException">Not a frame; the stream is of no use any more.</exception>
    public bool IsLargeAhead
    {
        get
        {
            if (_payload is not null || _end - _start < GatewayFrame.HeaderBytes)
                return _payload is not null;
            var (type, length) = GatewayFrame.ReadHeader(_buffer.AsSpan(_start));
            return type != FrameType.Message || GatewayFrame.HeaderBytes + length > _buffer.Length;
        }
    }

    /// <summary>Takes the message that <see cref="TryPeek"/> showed.</summary>
    public void Skip(ReadOnlyMemory<byte> peeked) => _start += GatewayFrame.HeaderBytes + peeked.Length;

    private bool BeginFrame()
    {
        if (_end - _start < GatewayFrame.HeaderBytes)
            return false;
        (_type, var length) = GatewayFrame.ReadHeader(_buffer.AsSpan(_start));
        var frame = GatewayFrame.HeaderBytes + length;
        if (frame <= _buffer.Length && _end - _start < frame)
            return false; // The rest will be there: TryPeek can show it then.
        _start += GatewayFrame.HeaderBytes;
        _payload = reusesMemory ? ReusedBuffer.Take(length) : GC.AllocateUninitializedArray<byte>(length);
        _payloadFilled = 0;
        return true;
    }

    private void Compact()
    {
        if (_start == 0)
            return;
        _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
        _end -= _start;
        _start = 0;
    }
}
