using System.Net.Sockets;

namespace Checkpoint.Transport.Links;

/// <summary>
/// A socket as a stream for a thread that blocks. Its asynchronous calls, which TLS and the proof of the secret use, are done when they return: a
/// socket that was once used asynchronously has the runtime's event thread between the kernel and who reads for ever.
/// </summary>
internal sealed class ThreadStream(Socket socket) : Stream
{
    private readonly TimeSpan _limit;
    private readonly TimeProvider _clock = TimeProvider.System;
    private readonly long _began;
    private SendBacklog? _backlog;
    private byte[] _rest = [];
    private bool _isLimited;

    /// <param name="limit">How long reads and writes may take in all, until <see cref="EndLimit"/>.</param>
    /// <param name="began">The timestamp from which the limit counts; now by default.</param>
    public ThreadStream(Socket socket, TimeSpan limit, TimeProvider clock, long? began = null)
        : this(socket)
    {
        _limit = limit;
        _clock = clock;
        _began = began ?? clock.GetTimestamp();
        _isLimited = true;
    }

    /// <summary>Writes send what the kernel takes at once, and keep the rest for the next one that may wait.</summary>
    public bool IsPrompt { get; set; }

    /// <summary>Asynchronous calls do not block. Set for a connection on the thread pool, and cleared if the gateway takes it over.</summary>
    public bool Awaits { get; set; }

    /// <summary>Where asynchronous reads come from once it is set.</summary>
    public TlsInput? Input { get; set; }

    /// <summary>What prompt writes have left.</summary>
    public int WaitingBytes => _rest.Length;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>The handshake is over: who has nothing to say may be silent.</summary>
    public void EndLimit() => (_isLimited, socket.ReceiveTimeout, socket.SendTimeout) = (false, 0, 0);

    /// <summary>From now on no write waits for the other side.</summary>
    public void WriteTo(SendBacklog backlog) => _backlog = backlog;

    public override int Read(Span<byte> buffer)
    {
        if (_isLimited)
            socket.ReceiveTimeout = MillisecondsLeft();
        return socket.Receive(buffer);
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (_backlog is not null)
        {
            _backlog.Write(buffer);
            return;
        }

        if (IsPrompt)
        {
            if (_rest.Length == 0)
                buffer = buffer[PromptSend.Send(socket, buffer)..];
            if (!buffer.IsEmpty)
                _rest = [.. _rest, .. buffer];
            return;
        }

        Flush();
        Send(buffer);
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        Input?.ReadAsync(buffer) ?? (Awaits ? socket.ReceiveAsync(buffer, cancellationToken) : new(Read(buffer.Span)));

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (Awaits)
            return SendAsync(buffer, cancellationToken);
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Flush()
    {
        if (_rest.Length == 0)
            return;
        Send(_rest);
        _rest = [];
    }

    public override Task FlushAsync(CancellationToken cancellationToken)
    {
        Flush();
        return Task.CompletedTask;
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private void Send(ReadOnlySpan<byte> bytes)
    {
        if (_isLimited)
            socket.SendTimeout = MillisecondsLeft();
        while (!bytes.IsEmpty)
            bytes = bytes[socket.Send(bytes)..];
    }

    private async ValueTask SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancel)
    {
        while (!bytes.IsEmpty)
            bytes = bytes[await socket.SendAsync(bytes, cancel).ConfigureAwait(false)..];
    }

    private int MillisecondsLeft()
    {
        var left = _limit - _clock.GetElapsedTime(_began);
        return left > TimeSpan.Zero
            ? (int)Math.Ceiling(left.TotalMilliseconds)
            : throw new TimeoutException($"the handshake was not done within {_limit.TotalSeconds:0.#} s");
    }
}
