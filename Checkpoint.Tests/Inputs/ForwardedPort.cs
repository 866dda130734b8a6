using System.Net;
using System.Net.Sockets;

namespace Checkpoint.Tests.Inputs;

/// <summary>A loopback port that passes connections on to another, as <c>ssh -L</c> does. It keeps what it has seen.</summary>
internal sealed class ForwardedPort : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly MemoryStream _seen = new();
    private readonly System.Collections.Concurrent.ConcurrentQueue<TcpClient> _connections = [];
    private (int UpTo, Task Until) _stall = (0, Task.CompletedTask);
    private int _accepted;

    public ForwardedPort(string to)
    {
        _listener.Start();
        _ = AcceptAsync(IPEndPoint.Parse(to), _stop.Token);
    }

    public string Address => $"localhost:{((IPEndPoint)_listener.LocalEndpoint).Port}";

    /// <summary>How many of the first connections are closed instead of passed on.</summary>
    public int Refusals { get; init; }

    /// <summary>How long each new connection waits before it is passed on.</summary>
    public TimeSpan Delay { get; set; }

    public byte[] Seen
    {
        get
        {
            lock (_seen)
                return _seen.ToArray();
        }
    }

    /// <summary>The connections that exist now pass nothing on until the task completes. New ones are not affected.</summary>
    public void Stall(Task until) => _stall = (_accepted, until);

    /// <summary>Closes these connections, which are numbered from 0 in the order of their arrival.</summary>
    public void Break(Range numbers)
    {
        foreach (var connection in _connections.Take(numbers))
            connection.Dispose();
    }

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
        _listener.Dispose();
    }

    private async Task AcceptAsync(IPEndPoint to, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
            _ = PassAsync(await _listener.AcceptTcpClientAsync(stop), to, stop);
    }

    private async Task PassAsync(TcpClient near, IPEndPoint to, CancellationToken stop)
    {
        var number = ++_accepted;
        _connections.Enqueue(near);
        using (near)
        using (var far = new TcpClient { NoDelay = true })
        {
            if (number <= Refusals)
                return;
            near.NoDelay = true;
            await Task.Delay(Delay, TimeProvider.System, stop);
            await far.ConnectAsync(to, stop);
            await Task.WhenAny(CopyAsync(near.GetStream(), far.GetStream(), number, stop), CopyAsync(far.GetStream(), near.GetStream(), number, stop));
        }
    }

    private async Task CopyAsync(Stream from, Stream to, int number, CancellationToken stop)
    {
        var buffer = new byte[64 * 1024];
        var written = Task.CompletedTask;
        while (await from.ReadAsync(buffer, stop) is > 0 and var count)
        {
            lock (_seen)
                _seen.Write(buffer, 0, count);
            written = WriteAsync(written, buffer[..count]);
        }

        await written;

        async Task WriteAsync(Task previous, byte[] bytes)
        {
            await previous;
            if (number <= _stall.UpTo)
                await _stall.Until.WaitAsync(stop);
            await to.WriteAsync(bytes, stop);
        }
    }
}
