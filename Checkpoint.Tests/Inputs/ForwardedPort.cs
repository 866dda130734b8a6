using System.Net;
using System.Net.Sockets;

namespace Checkpoint.Tests.Inputs;

/// <summary>A loopback port that passes connections on to another, as <c>ssh -L</c> does. It keeps what it has seen.</summary>
internal sealed class ForwardedPort : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly MemoryStream _seen = new();

    public ForwardedPort(string to)
    {
        _listener.Start();
        _ = AcceptAsync(IPEndPoint.Parse(to), _stop.Token);
    }

    public string Address => $"localhost:{((IPEndPoint)_listener.LocalEndpoint).Port}";

    public byte[] Seen
    {
        get
        {
            lock (_seen)
                return _seen.ToArray();
        }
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
        using (near)
        using (var far = new TcpClient { NoDelay = true })
        {
            near.NoDelay = true;
            await far.ConnectAsync(to, stop);
            await Task.WhenAny(CopyAsync(near.GetStream(), far.GetStream(), stop), CopyAsync(far.GetStream(), near.GetStream(), stop));
        }
    }

    private async Task CopyAsync(Stream from, Stream to, CancellationToken stop)
    {
        var buffer = new byte[64 * 1024];
        while (await from.ReadAsync(buffer, stop) is > 0 and var count)
        {
            lock (_seen)
                _seen.Write(buffer, 0, count);
            await to.WriteAsync(buffer.AsMemory(0, count), stop);
        }
    }
}
