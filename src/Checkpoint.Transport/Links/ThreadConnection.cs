using System.Net.Security;
using System.Net.Sockets;
using Checkpoint.Transport.Links;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Transport.Connections;

/// <summary>
/// A <see cref="FrameConnection"/> that needs no thread pool: the thread that runs it blocks in reads, and a second one in writes.
/// </summary>
/// <param name="socket">Its handshake is done. It belongs to the connection from now on.</param>
/// <param name="threads">Supplies the thread for the writes.</param>
internal sealed class ThreadConnection(ThreadSocket socket, ConnectionOptions options, WorkerThreads threads, TimeProvider clock) : IFrameConnection
{
    private readonly LinkSocket _link = new(socket.Socket, socket.Raw, socket.Stream, options.FrameMaxBytes);
    private readonly object _gate = new();
    private readonly Queue<ReadOnlyMemory<byte>> _waiting = new();
    private long _waitingBytes;
    private byte[]? _first;
    private ITimer? _closing;

    /// <inheritdoc cref="FrameConnection.FirstFrameAsync"/>
    public bool ReadFirstFrame() => (_first = _link.ReadFrame()) is not null;

    public bool TryWrite(ReadOnlyMemory<byte> frame)
    {
        var cost = frame.Length + FrameCutter.HeaderBytes;
        lock (_gate)
        {
            if (_closing is not null || frame.Length > options.FrameMaxBytes || (_waitingBytes > 0 && _waitingBytes + cost > options.QueueMaxBytes))
                return false;
            _waiting.Enqueue(frame);
            _waitingBytes += cost;
            Monitor.Pulse(_gate);
            return true;
        }
    }

    public void Close()
    {
        lock (_gate)
        {
            _closing ??= clock.CreateTimer(_ => Abort(), null, options.CloseTimeout, Timeout.InfiniteTimeSpan);
            Monitor.Pulse(_gate);
        }
    }

    public void Abort() => _link.Abort();

    /// <summary>Blocks until the connection has ended.</summary>
    public Task<Exception?> RunAsync(Action<byte[]> frame)
    {
        socket.EndLimit();
        var writing = threads.RunAsync(WriteAll);
        try
        {
            return Task.FromResult(ReadAll(frame));
        }
        finally
        {
            Close();
            writing.GetAwaiter().GetResult();
            Dispose();
        }
    }

    public void Dispose()
    {
        _closing?.Dispose();
        socket.Stream.Dispose();
        socket.Dispose();
    }

    private Exception? ReadAll(Action<byte[]> frame)
    {
        try
        {
            if (Interlocked.Exchange(ref _first, null) is { } first)
                frame(first);
            while (_link.ReadFrame() is { } next)
                frame(next);
            return null;
        }
        catch (Exception e) when (ThreadSocket.Ends(e))
        {
            Abort();
            lock (_gate)
                return _closing is null ? e : null;
        }
    }

    private void WriteAll()
    {
        try
        {
            while (TryTake(out var frame, out var isLast))
            {
                _link.AddFrame(frame.Span, default);
                if (isLast)
                    _link.Flush();
            }

            (socket.Stream as SslStream)?.ShutdownAsync().GetAwaiter().GetResult();
            socket.Socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (ThreadSocket.Ends(e))
        {
            Abort(); // The reader reports the end.
        }
    }

    /// <returns>False: the connection is closed, and nothing waits.</returns>
    private bool TryTake(out ReadOnlyMemory<byte> frame, out bool isLast)
    {
        lock (_gate)
        {
            while (_waiting.Count == 0 && _closing is null)
                Monitor.Wait(_gate);
            isLast = _waiting.Count == 1;
            if (!_waiting.TryDequeue(out frame))
                return false;
            _waitingBytes -= frame.Length + FrameCutter.HeaderBytes;
            return true;
        }
    }
}
