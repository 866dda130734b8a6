using System.Net.Sockets;

namespace Checkpoint.Transport.Connections;

/// <summary>
/// Accepted connections whose other side has not yet said who it is and what it wants, the oldest first. Each has a time; when there are too
/// many, the oldest is closed before the next begins: so they never hold more descriptors than that, and connections that say nothing keep
/// nobody out for longer than their number takes to come. Thread-safe.
/// </summary>
internal sealed class Handshakes(int max, TimeSpan timeout, TimeProvider clock)
{
    private readonly Lock _lock = new();
    private readonly LinkedList<Handshake> _open = [];

    public int Count
    {
        get
        {
            lock (_lock)
                return _open.Count;
        }
    }

    /// <summary>Runs one with a token that ends it; has made room for it when this returns its task.</summary>
    /// <param name="socket">Closed when the handshake is ended from here.</param>
    /// <exception cref="TimeoutException">It was ended; the message says why.</exception>
    public async Task<T> RunAsync<T>(Socket socket, Func<CancellationToken, Task<T>> handshake, CancellationToken stop)
    {
        using var limit = new CancellationTokenSource(timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stop);
        var own = new Handshake(socket);
        Begin(own);
        try
        {
            return await handshake(either.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (own.IsPushedOut)
        {
            throw new TimeoutException($"{max} handshakes were under way, and this was the oldest", e);
        }
        catch (OperationCanceledException e) when (limit.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            throw new TimeoutException($"the handshake was not done within {timeout.TotalSeconds:0.#} s", e);
        }
        finally
        {
            lock (_lock)
                _open.Remove(own);
        }
    }

    private void Begin(Handshake one)
    {
        Handshake? oldest = null;
        lock (_lock)
        {
            if (_open.Count >= max)
            {
                oldest = _open.First!.Value;
                _open.RemoveFirst();
            }

            _open.AddLast(one);
        }

        oldest?.PushOut();
    }

    private sealed class Handshake(Socket socket)
    {
        private volatile bool _isPushedOut;

        public bool IsPushedOut => _isPushedOut;

        /// <summary>Whatever it waits for fails with the socket.</summary>
        public void PushOut()
        {
            _isPushedOut = true;
            socket.Dispose();
        }
    }
}
