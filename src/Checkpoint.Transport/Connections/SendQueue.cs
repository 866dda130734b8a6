using System.Buffers.Binary;

namespace Checkpoint.Transport.Connections;

/// <summary>
/// What waits to be sent on one connection, in order, and how it is gathered: small frames share a call of the system, a large one takes
/// several. Any thread may add. A frame that comes alone is sent by the thread that brings it, which does not wait for the socket;
/// of a crowd the pool sends what has gathered meanwhile.
/// </summary>
internal sealed class SendQueue(Stream stream, long bytesMax, TimeProvider clock)
{
    private const int GatherBytes = 64 * 1024;

    /// <summary>Of the clock, 30 microseconds: of two frames that come closer than that, a third is likely to follow.</summary>
    private readonly long _aloneAfter = clock.TimestampFrequency * 30 / 1_000_000;
    private readonly Lock _lock = new();

    /// <summary>It is on the pinned heap, where the next connection can take its place. In the old generation it could not.</summary>
    private readonly byte[] _gathered = GC.AllocateArray<byte>(GatherBytes, pinned: true);

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Queue<ReadOnlyMemory<byte>> _frames = new();
    private Queue<ReadOnlyMemory<byte>> _taken = new();
    private CancellationToken _stop;
    private long _bytes;
    private long _addedAt;
    private bool _isSending = true; // Until it is run.
    private bool _isClosed;

    /// <param name="frame">Is not changed by anyone until it has been sent.</param>
    /// <returns>False: not taken, since too much waits or the queue is closed. One frame is always taken by an empty, open queue.</returns>
    public bool TryAdd(ReadOnlyMemory<byte> frame)
    {
        var cost = frame.Length + FrameCutter.HeaderBytes;
        var now = clock.GetTimestamp();
        bool isAlone;
        lock (_lock)
        {
            if (_isClosed || (_bytes > 0 && _bytes + cost > bytesMax))
                return false;
            _frames.Enqueue(frame);
            _bytes += cost;
            isAlone = now - _addedAt >= _aloneAfter;
            _addedAt = now;
            if (_isSending)
                return true;
            _isSending = true;
        }

        Send(isAlone);
        return true;
    }

    /// <summary>Nothing more is taken; what waits is still sent.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            if (_isSending)
                return;
            _isSending = true;
        }

        _ended.TrySetResult();
    }

    /// <summary>Sends until the queue is closed and empty. Once.</summary>
    /// <exception cref="Exception">What the stream threw.</exception>
    public Task RunAsync(CancellationToken stop)
    {
        _stop = stop;
        Send(isAlone: true);
        return _ended.Task;
    }

    private void Send(bool isAlone)
    {
        if (isAlone)
            _ = SendAsync();
        else
            ThreadPool.UnsafeQueueUserWorkItem(static queue => _ = queue.SendAsync(), this, preferLocal: false);
    }

    /// <summary>One at a time. Its failure is that of <see cref="RunAsync"/>, and nothing is sent any more.</summary>
    private async Task SendAsync()
    {
        try
        {
            while (Take())
                await SendTakenAsync().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            Close();
            _ended.TrySetException(e);
        }
    }

    /// <returns>False: there is nothing, and who adds the next begins again.</returns>
    private bool Take()
    {
        lock (_lock)
        {
            if (_frames.Count > 0)
            {
                (_frames, _taken) = (_taken, _frames);
                return true;
            }

            _isSending = _isClosed;
            if (!_isClosed)
                return false;
        }

        _ended.TrySetResult();
        return false;
    }

    /// <summary>
    /// A large frame is copied too, because a socket keeps the last buffer that it has sent. That frame would reach the old generation,
    /// where no gap is large enough for it, and extend the heap.
    /// </summary>
    private async ValueTask SendTakenAsync()
    {
        var filled = 0;
        while (_taken.TryDequeue(out var frame))
        {
            if (filled + FrameCutter.HeaderBytes > GatherBytes)
                filled = await FlushAsync(filled).ConfigureAwait(false);
            BinaryPrimitives.WriteInt32LittleEndian(_gathered.AsSpan(filled), frame.Length);
            filled += FrameCutter.HeaderBytes;
            while (!frame.IsEmpty)
            {
                if (filled == GatherBytes)
                    filled = await FlushAsync(filled).ConfigureAwait(false);
                var count = Math.Min(frame.Length, GatherBytes - filled);
                frame[..count].CopyTo(_gathered.AsMemory(filled));
                frame = frame[count..];
                filled += count;
            }
        }

        await FlushAsync(filled).ConfigureAwait(false);
    }

    private async ValueTask<int> FlushAsync(int filled)
    {
        await stream.WriteAsync(_gathered.AsMemory(0, filled), _stop).ConfigureAwait(false);
        lock (_lock)
            _bytes -= filled;
        return 0;
    }
}
