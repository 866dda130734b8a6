using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Checkpoint.Redis;

/// <summary>
/// A client's socket, watched by the host's event loop. Each read is one turn of its connection, and ends on the loop. A write that has
/// to wait goes on on the thread pool. One read and one write at a time.
/// </summary>
internal sealed class LoopStream : Stream
{
    private readonly Socket _socket;
    private readonly IRedisHost _host;
    private readonly Action _inputEnded;
    private readonly IDisposable _watch;
    private readonly Wakeup _readable;
    private readonly Wakeup _writable = new(OnPool);
    private readonly Wakeup _turn;
    private volatile bool _hasInputEnded;
    private volatile bool _isDisposed;

    /// <param name="socket">The stream takes it over.</param>
    /// <param name="inputEnded">Called even while nobody reads, and perhaps more than once. It must not wait.</param>
    /// <exception cref="IOException">The socket cannot be watched.</exception>
    public LoopStream(Socket socket, IRedisHost host, Action inputEnded)
    {
        _socket = socket;
        _host = host;
        _inputEnded = inputEnded;
        _readable = new(Resume);
        _turn = new(Resume);
        socket.Blocking = false;
        var watch = host.Watch(socket, OnChanged);
        if (watch is null)
            socket.Dispose();
        _watch = watch ?? throw new IOException("the kernel watches no more sockets (fs.epoll.max_user_watches)");
    }

    /// <summary>Its turns may take long now, so they run on the thread pool.</summary>
    public bool UsesPool { get; set; }

    public override bool CanRead => !_isDisposed;

    public override bool CanWrite => !_isDisposed;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Await it to let the other connections go first.</summary>
    public Wakeup NextTurn()
    {
        _turn.Set();
        return _turn;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        using var cancelling = cancellationToken.UnsafeRegister(static readable => ((Wakeup)readable!).Set(), _readable);
        int? count = null;
        while (count is null)
        {
            await _readable;
            cancellationToken.ThrowIfCancellationRequested();
            count = TryReceive(buffer.Span);
        }

        return count.Value;
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!buffer.IsEmpty)
        {
            var count = _socket.Send(buffer.Span, SocketFlags.None, out var error);
            if (error == SocketError.WouldBlock)
                await _writable;
            else if (error != SocketError.Success)
                throw new SocketException((int)error);
            buffer = buffer[count..];
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _isDisposed = true;
        _watch.Dispose();
        _socket.Dispose();
        OnChanged(hasInputEnded: true);
        base.Dispose(disposing);
    }

    private static void OnPool(Action rest) => ThreadPool.UnsafeQueueUserWorkItem(static rest => rest(), rest, preferLocal: false);

    private void Resume(Action rest)
    {
        if (UsesPool)
            OnPool(rest);
        else
            _host.Post(rest);
    }

    private void OnChanged(bool hasInputEnded)
    {
        if (hasInputEnded)
        {
            _hasInputEnded = true;
            _inputEnded();
        }

        _readable.Set();
        _writable.Set();
    }

    /// <param name="buffer">TLS first waits with an empty one.</param>
    /// <returns>Null if nothing has arrived.</returns>
    private int? TryReceive(Span<byte> buffer)
    {
        var error = SocketError.Success;
        var count = buffer.IsEmpty ? 0 : _socket.Receive(buffer, SocketFlags.None, out error);
        if (error == SocketError.WouldBlock)
            return null;

        // The kernel tells only of new input, so the next read must not wait if this one may have left some.
        if (count == buffer.Length || _hasInputEnded)
            _readable.Set();
        return error == SocketError.Success ? count : throw new SocketException((int)error);
    }
}
