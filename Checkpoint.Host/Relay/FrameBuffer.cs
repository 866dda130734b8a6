using Checkpoint.Protocol;

namespace Checkpoint.Host.Relay;

/// <summary>Cuts a stream at frame boundaries without decoding it. It never holds more than the largest frame.</summary>
internal sealed class FrameBuffer(Stream stream)
{
    private byte[] _bytes = new byte[16 * 1024];
    private int _start;
    private int _end;

    /// <summary>For the few bytes that were read with a hello.</summary>
    public void Feed(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(_bytes.AsSpan(_end));
        _end += bytes.Length;
    }

    /// <summary>Reads once. Call it only when <see cref="Take"/> has nothing.</summary>
    /// <exception cref="EndOfStreamException">The peer has closed the connection.</exception>
    public void Fill()
    {
        _bytes.AsSpan(_start.._end).CopyTo(_bytes);
        (_start, _end) = (0, _end - _start);
        if (_end == _bytes.Length)
            Array.Resize(ref _bytes, GatewayFrame.FrameMaxBytes);
        _end += stream.Read(_bytes.AsSpan(_end)) is > 0 and var count ? count : throw new EndOfStreamException("it closed the connection");
    }

    /// <returns>Whole frames with their headers, valid until the next <see cref="Fill"/>.</returns>
    /// <exception cref="WireFormatException">A header is invalid.</exception>
    public ReadOnlyMemory<byte> Take(int framesMax = int.MaxValue)
    {
        var first = _start;
        for (; framesMax > 0 && _end - _start >= GatewayFrame.HeaderBytes; framesMax--)
        {
            var next = _start + GatewayFrame.HeaderBytes + GatewayFrame.ReadHeader(_bytes.AsSpan(_start)).PayloadBytes;
            if (next > _end)
                break;
            _start = next;
        }

        return _bytes.AsMemory(first.._start);
    }

    /// <summary>Waits for at least one frame.</summary>
    public ReadOnlyMemory<byte> Read(int framesMax = int.MaxValue)
    {
        ReadOnlyMemory<byte> frames;
        while ((frames = Take(framesMax)).IsEmpty)
            Fill();
        return frames;
    }
}
