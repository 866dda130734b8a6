using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Checkpoint.Trials.Followers;

/// <summary>
/// Forwards a port of loopback, and delays each direction by half a round trip without limiting its bandwidth. It uses threads, because
/// the timers of .NET and of wirefilter count whole milliseconds.
/// </summary>
internal sealed class DelayProxy : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _accepting;
    private long _bytes;

    public DelayProxy(IPEndPoint target, TimeSpan roundTrip)
    {
        RoundTrip = roundTrip;
        _listener.Start();
        _accepting = AcceptAsync(target, _stop.Token);
    }

    public TimeSpan RoundTrip { get; set; }

    /// <value>host:port</value>
    public string Address => $"{_listener.LocalEndpoint}";

    /// <summary>What it has forwarded in both directions.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    public async ValueTask DisposeAsync()
    {
        await _stop.EndAsync(_accepting);
        _listener.Dispose();
    }

    private static Task OnThread(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static void Receive(Socket from, BlockingCollection<(long At, byte[] Bytes)> line)
    {
        var buffer = new byte[1 << 18];
        try
        {
            while (from.Receive(buffer) is > 0 and var count)
                line.Add((Stopwatch.GetTimestamp(), buffer[..count]));
        }
        finally
        {
            line.CompleteAdding();
        }
    }

    [DllImport("libc")]
    private static extern int usleep(uint microseconds);

    private async Task AcceptAsync(IPEndPoint target, CancellationToken cancel)
    {
        // Any failure of a connection closes both of its ends, which is how the client learns of it.
        while (true)
            _ = CarryAsync(await _listener.AcceptSocketAsync(cancel), target, cancel);
    }

    private async Task CarryAsync(Socket accepted, IPEndPoint target, CancellationToken cancel)
    {
        using Socket client = accepted, server = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        client.NoDelay = true;
        await OnThread(() => server.Connect(target));
        await Task.WhenAny(CopyAsync(client, server), CopyAsync(server, client)).WaitAsync(cancel);
    }

    private async Task CopyAsync(Socket from, Socket to)
    {
        using var line = new BlockingCollection<(long At, byte[] Bytes)>();
        await Task.WhenAll(OnThread(() => Receive(from, line)), OnThread(() => Send(line, to)));
    }

    private void Send(BlockingCollection<(long At, byte[] Bytes)> line, Socket to)
    {
        foreach (var (at, bytes) in line.GetConsumingEnumerable())
        {
            while (((RoundTrip / 2) - Stopwatch.GetElapsedTime(at)).TotalMicroseconds is > 0 and var left)
                _ = usleep((uint)left);
            Interlocked.Add(ref _bytes, bytes.Length);
            to.Send(bytes);
        }
    }
}
