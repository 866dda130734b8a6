using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Checkpoint.Transport.Connections;

namespace Checkpoint.Transport.Links;

/// <summary>
/// One connection between two hosts whose sides have proved what remoting asks for. Frames as remoting's: a length of four bytes, then as many.
/// One thread at a time reads; any may write.
/// </summary>
internal sealed class LinkSocket : IDisposable
{
    private const int GatheredMaxBytes = 16 * 1024;

    private readonly Socket _socket;
    private readonly ThreadStream _raw;
    private readonly Stream _stream;
    private readonly int _frameMaxBytes;
    private readonly FrameCutter _cutter;
    private readonly Queue<byte[]> _arrived = new();
    private readonly Lock _writing = new();
    private readonly byte[] _frames = new byte[GatheredMaxBytes];
    private int _gathered;
    private SendBacklog? _backlog;

    /// <param name="stream">Over <paramref name="raw"/>: itself, or what TLS makes of it.</param>
    internal LinkSocket(Socket socket, ThreadStream raw, Stream stream, int frameMaxBytes)
    {
        (_socket, _raw, _stream) = (socket, raw, stream);
        _frameMaxBytes = frameMaxBytes;
        _cutter = new FrameCutter(frameMaxBytes, _arrived.Enqueue);
    }

    /// <summary>After <see cref="BeginReading"/>, <see cref="Fill"/> has work exactly when this is readable, and does not wait then.</summary>
    public SafeHandle Descriptor => _socket.SafeHandle;

    /// <inheritdoc cref="ThreadSocket.Ends"/>
    public static bool Ends(Exception e) => ThreadSocket.Ends(e);

    /// <summary>Waits for the next frame.</summary>
    /// <returns>An array of its own; null when the other side has closed the connection.</returns>
    /// <exception cref="Exception">Of <see cref="Ends"/>: the connection is over.</exception>
    public byte[]? ReadFrame()
    {
        byte[]? frame;
        while (!TryTakeFrame(out frame))
            if (!Fill())
                return null;

        return frame;
    }

    /// <summary>
    /// Waits for the beginning of a frame that is longer than <paramref name="head"/>. The caller then takes the rest with
    /// <see cref="ReadRest"/>. Nothing may have come that an earlier <see cref="ReadFrame"/> has not returned.
    /// </summary>
    /// <returns>The length of the frame; null when the other side has closed the connection.</returns>
    /// <exception cref="Exception">Of <see cref="Ends"/>: the connection is over.</exception>
    public int? ReadHead(Span<byte> head)
    {
        Span<byte> bytes = stackalloc byte[FrameCutter.HeaderBytes + head.Length];
        var count = _stream.Read(bytes);
        if (count == 0)
            return null;
        ReadRest(bytes[count..]);
        bytes[FrameCutter.HeaderBytes..].CopyTo(head);
        var length = BinaryPrimitives.ReadInt32LittleEndian(bytes);
        return length > head.Length && length <= _frameMaxBytes
            ? length
            : throw new FrameException($"a frame of {length} bytes was announced; the limits are {head.Length + 1} and {_frameMaxBytes}");
    }

    /// <summary>Waits until it has filled <paramref name="rest"/>.</summary>
    /// <exception cref="Exception">Of <see cref="Ends"/>: the connection is over.</exception>
    public void ReadRest(Span<byte> rest)
    {
        if (_stream.ReadAtLeast(rest, rest.Length, throwOnEndOfStream: false) < rest.Length)
            throw new FrameException("the connection ended within a frame");
    }

    /// <summary>The next frame that has come whole.</summary>
    public bool TryTakeFrame([NotNullWhen(true)] out byte[]? frame) => _arrived.TryDequeue(out frame);

    /// <summary>Reads once; waits only while nothing has come.</summary>
    /// <returns>False when the other side has closed the connection.</returns>
    /// <exception cref="Exception">Of <see cref="Ends"/>: the connection is over.</exception>
    public bool Fill()
    {
        var isOpen = _raw.Input?.Fill() ?? Read();
        return isOpen || _cutter.IsBetweenFrames ? isOpen : throw new FrameException("the connection ended within a frame");
    }

    /// <summary>The handshake is over. Takes in what TLS has read ahead, and never waits.</summary>
    /// <inheritdoc cref="Fill"/>
    public bool BeginReading() => _stream == _raw || (_raw.Input = new(_socket, _stream, _cutter)).Decrypt();

    private bool Read()
    {
        var count = _stream.Read(_cutter.Free.Span);
        if (count > 0)
            _cutter.Added(count);
        return count > 0;
    }

    /// <exception cref="Exception">Of <see cref="Ends"/>: the connection is over.</exception>
    public void WriteFrame(ReadOnlySpan<byte> frame)
    {
        AddFrame(frame, default);
        Flush();
    }

    /// <summary>The frame, in two parts, leaves with the next <see cref="Flush"/>, or when enough has gathered.</summary>
    /// <exception cref="Exception">Of <see cref="Ends"/>: the connection is over.</exception>
    public void AddFrame(ReadOnlySpan<byte> head, in ReadOnlySequence<byte> body)
    {
        lock (_writing)
        {
            Span<byte> length = stackalloc byte[FrameCutter.HeaderBytes];
            BinaryPrimitives.WriteInt32LittleEndian(length, head.Length + (int)body.Length);
            Gather(length);
            Gather(head);
            foreach (var part in body)
                Gather(part);
        }
    }

    /// <summary>
    /// A large part leaves in one call with what stands before it, so that the other host does not wake up for a head alone.
    /// </summary>
    private void Gather(ReadOnlyMemory<byte> part)
    {
        if (part.Length <= GatheredMaxBytes || _backlog is null || _stream != _raw || !MemoryMarshal.TryGetArray(part, out var array))
        {
            Gather(part.Span);
            return;
        }

        var before = new ArraySegment<byte>(_frames, 0, _gathered);
        _gathered = 0;
        _backlog.Write(before, array);
    }

    private void Gather(ReadOnlySpan<byte> bytes)
    {
        if (_gathered + bytes.Length > GatheredMaxBytes)
            Flush();
        if (bytes.Length > GatheredMaxBytes)
        {
            _stream.Write(bytes); // From where it lies.
            return;
        }

        bytes.CopyTo(_frames.AsSpan(_gathered));
        _gathered += bytes.Length;
    }

    /// <exception cref="Exception">Of <see cref="Ends"/>: the connection is over.</exception>
    public void Flush()
    {
        lock (_writing)
        {
            if (_gathered == 0)
                return;
            var bytes = _frames.AsSpan(0, _gathered);
            _gathered = 0;
            _stream.Write(bytes);
        }
    }

    /// <summary>The handshake is over. From now on a write never waits: what the kernel does not take is sent by <see cref="SendRest"/>.</summary>
    /// <param name="waitingMaxBytes">More than that, and the write throws: the connection is over.</param>
    public void BeginSending(long waitingMaxBytes)
    {
        _raw.EndLimit();
        _socket.Blocking = false;
        _backlog = new SendBacklog(_socket, waitingMaxBytes);
        _raw.WriteTo(_backlog);
    }

    /// <summary>Returns when the connection was closed from here, and what waited is sent.</summary>
    /// <exception cref="Exception">Of <see cref="Ends"/>: the connection is over.</exception>
    public void SendRest() => _backlog!.Run();

    /// <summary>Begins the end of a connection that sends; does not wait.</summary>
    public void Close() => _backlog!.Close();

    /// <summary>Ends the connection at once: whoever reads it, or is about to, finds its end.</summary>
    public void Abort()
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // It has ended by itself.
        }
    }

    /// <summary>Ends it at once, and discards what the kernel has not sent, which would compete with the next connection.</summary>
    public void Reset() => _socket.Close(timeout: 0);

    /// <summary>Ends it at once; a thread that reads wakes up.</summary>
    public void Dispose()
    {
        Abort();
        _socket.Dispose();
    }
}
