using System.Buffers;
using Checkpoint.Transport.Links;

namespace Checkpoint.Redis;

/// <summary>
/// Encodes and sends a connection's replies without waiting for the client: many libraries write a whole pipeline before they read.
/// Thread-safe.
/// </summary>
internal sealed class ReplySender
{
    private const int ChunkBytes = 16 * 1024;

    private readonly Lock _gate = new();
    private readonly Stream _stream;
    private readonly BufferShare _buffers;
    private readonly long _unreadMaxBytes;
    private readonly ReplyEncoder _encoder;
    private byte[]? _chunk;
    private int _length;

    public ReplySender(Stream stream, BufferShare buffers, long unreadMaxBytes)
    {
        _stream = stream;
        _buffers = buffers;
        _unreadMaxBytes = unreadMaxBytes;
        _encoder = new(Append);
    }

    public bool IsResp3
    {
        get => _encoder.IsResp3;
        set => _encoder.IsResp3 = value;
    }

    /// <summary>Ends when all that was flushed is sent.</summary>
    public Task Sent { get; private set; } = Task.CompletedTask;

    /// <summary>It stands still while the client takes nothing.</summary>
    public long ChunksSent { get; private set; }

    /// <exception cref="DropException">Too much waits.</exception>
    public void Write(Reply reply)
    {
        lock (_gate)
            _encoder.Write(reply);
    }

    /// <inheritdoc cref="Write"/>
    public void Flush()
    {
        lock (_gate)
        {
            if (_chunk is not { } chunk)
                return;
            _buffers.AddUnsent(ChunkBytes);
            Sent = SendAsync(Sent, chunk, _length);
            (_chunk, _length) = (null, 0);
            if (_buffers.UnsentBytes > _unreadMaxBytes)
                throw new DropException($"its unread replies exceed checkpoint.redis.unread-max = {_unreadMaxBytes} bytes");
        }
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            _chunk ??= ArrayPool<byte>.Shared.Rent(ChunkBytes);
            var count = Math.Min(bytes.Length, ChunkBytes - _length);
            bytes[..count].CopyTo(_chunk.AsSpan(_length));
            bytes = bytes[count..];
            if ((_length += count) == ChunkBytes)
                Flush();
        }
    }

    private async Task SendAsync(Task before, byte[] chunk, int length)
    {
        await before;
        try
        {
            if (_stream.CanWrite)
                await _stream.WriteAsync(chunk.AsMemory(0, length));
            ChunksSent++;
        }
        catch (Exception broken) when (ThreadSocket.Ends(broken))
        {
            await _stream.DisposeAsync(); // That ends the connection's reader too.
        }
        finally
        {
            _buffers.AddUnsent(-ChunkBytes);
            ArrayPool<byte>.Shared.Return(chunk);
        }
    }
}
