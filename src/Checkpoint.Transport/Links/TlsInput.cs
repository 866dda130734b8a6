using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using System.Threading.Tasks.Sources;
using Checkpoint.Transport.Connections;

namespace Checkpoint.Transport.Links;

/// <summary>
/// Lets an event loop read a TLS connection. SslStream has no read that returns when a record is incomplete, so one asynchronous read
/// stays pending, and <see cref="Fill"/> resumes it on the calling thread. One thread at a time.
/// </summary>
internal sealed class TlsInput(Socket socket, Stream tls, FrameCutter cutter) : IValueTaskSource<int>
{
    /// <summary>It is on the pinned heap, where the next connection can take its place. In the old generation it could not.</summary>
    private readonly byte[] _buffer = GC.AllocateArray<byte>(64 * 1024, pinned: true);

    private ManualResetValueTaskSourceCore<int> _wait;
    private ReadOnlyMemory<byte> _received;
    private Memory<byte> _wanted;
    private ValueTask<int>? _pending;

    /// <summary>Receives once, and cuts all that can be decrypted into frames.</summary>
    /// <returns>False at the end of the connection.</returns>
    public bool Fill()
    {
        _received = _buffer.AsMemory(0, socket.Receive(_buffer));
        if (_received.IsEmpty)
            return false;
        _wait.SetResult(Take(_wanted));
        return Decrypt();
    }

    /// <summary>Goes on until TLS needs more bytes from the socket.</summary>
    /// <returns>False at the end of the connection.</returns>
    [SuppressMessage("Reliability", "CA2012", Justification = "Each result is taken once, when it is complete.")]
    public bool Decrypt()
    {
        while ((_pending ??= tls.ReadAsync(cutter.Free)) is { IsCompleted: true } read)
        {
            _pending = null;
            if (read.Result is not (> 0 and var count))
                return false;
            cutter.Added(count);
        }

        return true;
    }

    /// <summary>What TLS reads in place of the socket.</summary>
    public ValueTask<int> ReadAsync(Memory<byte> buffer)
    {
        if (!_received.IsEmpty)
            return new(Take(buffer));
        _wanted = buffer;
        _wait.Reset();
        return new(this, _wait.Version);
    }

    public int GetResult(short token) => _wait.GetResult(token);

    public ValueTaskSourceStatus GetStatus(short token) => _wait.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _wait.OnCompleted(continuation, state, token, flags);

    private int Take(Memory<byte> buffer)
    {
        var count = Math.Min(buffer.Length, _received.Length);
        _received[..count].CopyTo(buffer);
        _received = _received[count..];
        return count;
    }
}
