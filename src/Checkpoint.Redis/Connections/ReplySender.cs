using System.Buffers;
using Checkpoint.Transport.Links;

namespace Checkpoint.Redis;

/// <summary>
/// Encodes and sends a connection's replies without waiting for the client: many libraries write a whole pipeline before they read.
/// Thread-safe.
/// </summary>
internal sealed class ReplySender
{
    public const int ChunkBytes = 16 * 1024;

    /// <summary>A long value gets larger chunks, because each is one call of the kernel and wakes the client.</summary>
    private const int LargeChunkBytes = 4 * ChunkBytes;

    /// <summary>It keeps the bytes of a reply together. The event loop sends meanwhile, and needs only the other lock for that.</summary>
    private readonly Lock _writing = new();

    private readonly Lock _gate = new();
    private readonly Stream _stream;
    private readonly BufferShare _buffers;
    private readonly long _unreadMaxBytes;
    private readonly ReplyEncoder _encoder;
    private readonly Queue<Part> _parts = new();

    /// <summary>It goes on filling while earlier parts are sent, so small replies share a chunk even if each is flushed.</summary>
    private byte[]? _chunk;

    private int _length;
    private long _queuedBytes;
    private bool _isChunkFlushed;
    private bool _isSending;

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

    /// <summary>Nothing more is sent until it has ended.</summary>
    public Task NotBefore { get; set; } = Task.CompletedTask;

    /// <summary>It stands still while the client takes nothing.</summary>
    public long ChunksSent { get; private set; }

    /// <summary>The connection executes no further command until the client has read, and a message closes it.</summary>
    public bool IsFull => Volatile.Read(ref _queuedBytes) > _unreadMaxBytes;

    public string WhyFull => $"its unread replies exceed checkpoint.redis.unread-max = {_unreadMaxBytes} bytes";

    /// <summary>The caller has reserved room for the reply, which may be more than a client may leave unread.</summary>
    public void Write(Reply reply)
    {
        lock (_writing)
            _encoder.Write(reply);
    }

    /// <summary>Writes a push that ends with the channel and the payload of a message.</summary>
    /// <param name="encoded">Those two items.</param>
    /// <param name="hold">If it is given, they are not copied. It is called when they are queued, and its result when they are sent.</param>
    /// <exception cref="DropException">Too much waits.</exception>
    public void Write(Reply[] start, ReadOnlyMemory<byte> encoded, Func<Action>? hold)
    {
        lock (_writing)
        {
            _encoder.WritePushStart(start, further: 2);
            if (hold is null)
                Append(encoded.Span);
            else
                AppendShared(encoded, hold);
        }

        if (IsFull)
            throw new DropException(WhyFull);
    }

    public void Flush()
    {
        lock (_gate)
        {
            _isChunkFlushed = _chunk is not null;
            if (!_isSending)
                EnqueueChunk();
        }
    }

    private void AppendShared(ReadOnlyMemory<byte> message, Func<Action> hold)
    {
        lock (_gate)
        {
            EnqueueChunk();
            Enqueue(new(message, Chunk: null, hold()));
        }
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            using var held = _gate.EnterScope();
            _chunk ??= ArrayPool<byte>.Shared.Rent(bytes.Length > ChunkBytes ? LargeChunkBytes : ChunkBytes);
            var count = Math.Min(bytes.Length, _chunk.Length - _length);
            bytes[..count].CopyTo(_chunk.AsSpan(_length));
            bytes = bytes[count..];
            _length += count;
            if (_length == _chunk.Length)
                EnqueueChunk();
        }
    }

    private void EnqueueChunk()
    {
        if (_chunk is not null)
            Enqueue(TakeChunk());
    }

    private Part TakeChunk()
    {
        var part = new Part(_chunk.AsMemory(0, _length), _chunk, Release: null);
        _buffers.AddUnsent(_chunk!.Length);
        _chunk = null;
        _length = 0;
        _isChunkFlushed = false;
        return part;
    }

    private void Enqueue(Part part)
    {
        _parts.Enqueue(part);
        _queuedBytes += part.Bytes.Length;
        if (!_isSending)
        {
            _isSending = true;
            Sent = SendAllAsync();
        }
    }

    private async Task SendAllAsync()
    {
        while (Next() is { } part)
        {
            await NotBefore;

            // The caller may hold the lock, or be the event loop, and a shared message can take long to encrypt.
            if (part.Chunk is null)
                await Task.Yield();
            try
            {
                for (var at = 0; at < part.Bytes.Length && _stream.CanWrite; at += LargeChunkBytes)
                {
                    await _stream.WriteAsync(part.Bytes.Slice(at, Math.Min(LargeChunkBytes, part.Bytes.Length - at)));
                    ChunksSent++;
                }
            }
            catch (Exception broken) when (ThreadSocket.Ends(broken))
            {
                await _stream.DisposeAsync(); // That ends the connection's reader too.
            }

            Release(part);
        }
    }

    private Part? Next()
    {
        lock (_gate)
        {
            if (_parts.Count > 0)
            {
                _queuedBytes -= _parts.Peek().Bytes.Length;
                return _parts.Dequeue();
            }

            _isSending = _isChunkFlushed;
            return _isSending ? TakeChunk() : null;
        }
    }

    private void Release(Part part)
    {
        part.Release?.Invoke();
        if (part.Chunk is not { } chunk)
            return;
        _buffers.AddUnsent(-chunk.Length);
        ArrayPool<byte>.Shared.Return(chunk);
    }

    /// <summary>A chunk of this connection, or a message that it shares with others.</summary>
    private readonly record struct Part(ReadOnlyMemory<byte> Bytes, byte[]? Chunk, Action? Release);
}
