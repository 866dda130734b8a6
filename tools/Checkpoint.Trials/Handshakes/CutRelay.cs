using System.Net;
using System.Net.Sockets;

namespace Checkpoint.Trials.Handshakes;

/// <summary>
/// Stands at an address in front of somebody else's and passes connections on, byte for byte, until the cut that each is given. The fault then
/// comes to the host under trial; the other end only sees a close.
/// </summary>
public sealed class CutRelay : IAsyncDisposable
{
    private const int GarbageBytes = 1024;

    /// <summary>A host ends a handshake that is silent after 5 s; beyond it the connection is established, and Akka bears silence for longer.</summary>
    private static readonly TimeSpan StallMax = TimeSpan.FromSeconds(7);

    private readonly TcpListener _listener;
    private readonly IPEndPoint _target;
    private readonly bool _isTargetTried;
    private readonly Func<Cut?> _next;
    private readonly CancellationTokenSource _over = new();
    private readonly Task _accepting;
    private Flow? _flow;
    private int _connections;

    /// <param name="isTargetTried">The host under trial is the target, and accepts; else it is who connects.</param>
    /// <param name="next">For each connection; null: it is passed on as long as it lives.</param>
    public CutRelay(IPEndPoint address, IPEndPoint target, bool isTargetTried, Func<Cut?> next)
    {
        (_target, _isTargetTried, _next) = (target, isTargetTried, next);
        _listener = new TcpListener(address);
        _listener.Start();
        _accepting = AcceptAsync();
    }

    /// <summary>That the last connection has passed on.</summary>
    public long Bytes => _flow?.Bytes ?? 0;

    /// <summary>There is a connection.</summary>
    public bool IsBusy => Volatile.Read(ref _connections) > 0;

    /// <summary>Raised when a cut was made, at its very byte, and its connection is gone.</summary>
    public event Action<Cut> Done = _ => { };

    public async ValueTask DisposeAsync()
    {
        await _over.CancelAsync();
        _listener.Dispose();
        await _accepting;
    }

    private async Task AcceptAsync()
    {
        List<Task> passing = [];
        try
        {
            while (true)
            {
                var accepted = await _listener.AcceptSocketAsync(_over.Token);
                passing.RemoveAll(one => one.IsCompleted);
                passing.Add(PassAsync(accepted, _next()));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(passing);
        }
    }

    private async Task PassAsync(Socket accepted, Cut? cut)
    {
        using var from = accepted;
        using var to = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        from.NoDelay = true;
        Interlocked.Increment(ref _connections);
        var isReached = await FlowAsync(from, to, cut?.AtBytes ?? long.MaxValue);
        if (cut is not null)
        {
            var (tried, other) = _isTargetTried ? (to, from) : (from, to);
            other.Close();
            await BreakAsync(tried, cut.Fault, new Random(cut.Seed));
        }

        Interlocked.Decrement(ref _connections);
        if (cut is not null && isReached)
            Done(cut);
    }

    /// <returns>False: it ended before it had passed so many bytes on.</returns>
    private async Task<bool> FlowAsync(Socket from, Socket to, long bytesMax)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(_over.Token);
        try
        {
            await to.ConnectAsync(_target, over.Token);
            var flow = _flow = new Flow(bytesMax);
            var both = new[] { flow.CopyAsync(from, to, over.Token), flow.CopyAsync(to, from, over.Token) };
            await Task.WhenAny(both);
            await over.CancelAsync();
            await Task.WhenAll(both);
            return flow.Bytes == bytesMax;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            // Nobody is at the target: who connects is shown the fault all the same, as by something else at a dead host's address.
            return false;
        }
    }

    private async Task BreakAsync(Socket tried, Fault fault, Random random)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_over.Token);
        limit.CancelAfter(StallMax);
        try
        {
            if (fault == Fault.Reset)
                tried.LingerState = new LingerOption(true, 0);
            if (fault == Fault.Garbage)
                await tried.SendAsync(Enumerable.Range(0, GarbageBytes).Select(_ => (byte)random.Next(256)).ToArray(), limit.Token);
            if (fault is Fault.Stall or Fault.Garbage)
                while (await tried.ReceiveAsync(new byte[4096], limit.Token) > 0)
                {
                    // Until the host ends it.
                }
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // It was ended from the other side, or has lasted long enough.
        }
        finally
        {
            tried.Close();
        }
    }

    /// <summary>Both directions of one connection, up to a number of bytes.</summary>
    private sealed class Flow(long bytesMax)
    {
        private readonly Lock _turn = new();

        public long Bytes { get; private set; }

        /// <summary>Ends with either side, or when the bytes are used up.</summary>
        public async Task CopyAsync(Socket from, Socket to, CancellationToken cancel)
        {
            var buffer = new byte[16 * 1024];
            try
            {
                while (Bytes < bytesMax && await from.ReceiveAsync(buffer, cancel) is > 0 and var count)
                {
                    int passed;
                    lock (_turn)
                        Bytes += passed = (int)Math.Min(count, bytesMax - Bytes);
                    for (var sent = 0; sent < passed;)
                        sent += await to.SendAsync(buffer.AsMemory(sent, passed - sent), cancel);
                }
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException or ObjectDisposedException)
            {
                // The connection is over.
            }
        }
    }
}
