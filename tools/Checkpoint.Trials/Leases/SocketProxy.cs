using System.Net.Sockets;

namespace Checkpoint.Trials.Leases;

/// <summary>A link to a host's socket. As in a network partition, a cut closes nothing, and its bytes arrive when it heals.</summary>
internal sealed class SocketProxy : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Socket _listener = NewSocket();
    private readonly Task _accepting;
    private volatile TaskCompletionSource? _cut;

    public SocketProxy(string path, string target)
    {
        _listener.Bind(new UnixDomainSocketEndPoint(path));
        _listener.Listen();
        _accepting = AcceptAsync(target, _stop.Token);
    }

    public void Cut() => _cut = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Heal() => _cut?.SetResult();

    public async ValueTask DisposeAsync()
    {
        await _stop.EndAsync(_accepting);
        _listener.Dispose();
    }

    private static Socket NewSocket() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    private async Task AcceptAsync(string target, CancellationToken cancel)
    {
        // Any failure of a connection closes both of its ends, which is how the node learns of it.
        while (true)
            _ = CarryAsync(await _listener.AcceptAsync(cancel), target, cancel);
    }

    private async Task CarryAsync(Socket accepted, string target, CancellationToken cancel)
    {
        using Socket node = accepted, host = NewSocket();
        await host.ConnectAsync(new UnixDomainSocketEndPoint(target), cancel);
        await Task.WhenAny(CopyAsync(node, host, cancel), CopyAsync(host, node, cancel));
    }

    private async Task CopyAsync(Socket from, Socket to, CancellationToken cancel)
    {
        var buffer = new byte[1 << 16];
        while (true)
        {
            var count = await from.ReceiveAsync(buffer, cancel);
            await (_cut?.Task ?? Task.CompletedTask).WaitAsync(cancel);
            if (count == 0)
                return;
            await to.SendAsync(buffer.AsMemory(0, count), cancel);
        }
    }
}
