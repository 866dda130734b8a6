using System.Net;
using System.Net.Sockets;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Transport.Connections;

/// <summary>A bound port. Accepts when it is told to begin, until it is disposed of.</summary>
internal sealed class Listener : IDisposable
{
    private const int Backlog = 512;

    /// <summary>Before the next try when the process has no descriptor left: the connection stays in the backlog meanwhile.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly Socket _socket;
    private readonly TimeProvider _clock;
    private readonly WorkerThreads? _threads;
    private readonly CancellationTokenSource _stop = new();

    /// <param name="threads">One of them blocks to accept; null: the thread pool accepts.</param>
    /// <exception cref="SocketException">The address is in use, or not of this machine.</exception>
    public Listener(IPEndPoint address, TimeProvider clock, WorkerThreads? threads)
    {
        (_clock, _threads) = (clock, threads);
        _socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            // ReuseAddress is not set: on Linux the runtime makes SO_REUSEPORT of it as well, and two processes would share the port.
            _socket.Bind(address);
            _socket.Listen(Backlog);
        }
        catch
        {
            _socket.Dispose();
            throw;
        }
    }

    public int Port => ((IPEndPoint)_socket.LocalEndPoint!).Port;

    /// <param name="accepted">Takes the socket over; does not wait.</param>
    /// <param name="failed">Hears why one was not accepted; the next is tried after a moment.</param>
    public Task AcceptAsync(Action<Socket> accepted, Action<SocketException> failed) =>
        _threads?.RunAsync(() => AcceptAllAsync(accepted, failed)).Unwrap() ?? AcceptAllAsync(accepted, failed);

    public void Dispose()
    {
        _stop.Cancel();
        _socket.Dispose();
    }

    /// <summary>With threads of its own it awaits nothing.</summary>
    private async Task AcceptAllAsync(Action<Socket> accepted, Action<SocketException> failed)
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                accepted(_threads is not null ? _socket.Accept() : await _socket.AcceptAsync(_stop.Token).ConfigureAwait(false));
            }
            catch (SocketException e) when (!_stop.IsCancellationRequested)
            {
                failed(e);
                if (e.SocketErrorCode is SocketError.ConnectionReset or SocketError.ConnectionAborted)
                    continue;
                if (_threads is not null)
                    _stop.Token.WaitHandle.WaitOne(Pause);
                else
                    await Task.Delay(Pause, _clock, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
        }
    }
}
