using System.Net;
using System.Net.Sockets;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Transport.Tcp;

/// <summary>
/// Connects to a name that may have several addresses. .NET tries them in turn, so one that drops packets uses up the whole timeout. Here
/// the next attempt starts after a short delay while the earlier ones go on, and the first connection wins (Happy Eyeballs, RFC 8305).
/// </summary>
/// <remarks>Attempts block, because a socket that was once used asynchronously wakes its reader through the runtime's event thread.</remarks>
internal static class TcpConnector
{
    private const int AddressesMax = 16;

    /// <summary>As the RFC recommends.</summary>
    private static readonly TimeSpan AttemptDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>Blocks, and needs no thread pool. Nothing interrupts the lookup of a name.</summary>
    /// <exception cref="SocketException">The name is unknown, or every address has failed.</exception>
    /// <exception cref="TimeoutException">There was no connection within the limit.</exception>
    public static Socket Connect(string host, int port, TimeSpan limit, TimeProvider clock, CancellationToken cancel = default)
    {
        using var late = new CancellationTokenSource(limit, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancel);
        var addresses = LiteralOf(host) ?? Dns.GetHostAddresses(host);
        try
        {
            // With a short limit, every address must still get its turn.
            var share = limit / Math.Max(1, addresses.Length);
            return Connect(addresses, port, share < AttemptDelay ? share : AttemptDelay, either.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new TimeoutException($"no connection within {limit.TotalSeconds:0.#} s");
        }
    }

    /// <summary>For callers that have a timeout of their own.</summary>
    /// <exception cref="SocketException">The name is unknown, or every address has failed.</exception>
    public static async Task<Socket> ConnectAsync(string host, int port, CancellationToken cancel)
    {
        var addresses = LiteralOf(host) ?? await Dns.GetHostAddressesAsync(host, cancel).ConfigureAwait(false);
        return await WorkerThreads.Shared
            .RunAsync(() => Connect(addresses, port, AttemptDelay, cancel), TaskCreationOptions.RunContinuationsAsynchronously)
            .ConfigureAwait(false);
    }

    /// <param name="delay">How long an attempt runs before the next one starts, unless it fails sooner.</param>
    internal static Socket Connect(IPAddress[] addresses, int port, TimeSpan delay, CancellationToken cancel)
    {
        if (addresses is [var only])
            return Attempt(only, port, cancel);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        List<Task<Socket>> running = [];
        try
        {
            return Race(new(addresses.Take(AddressesMax)), port, delay, running, over.Token);
        }
        finally
        {
            over.Cancel();
            running.ForEach(Discard);
        }
    }

    private static IPAddress[]? LiteralOf(string host) => IPAddress.TryParse(host.Trim('[', ']'), out var address) ? [address] : null;

    /// <param name="running">Gets the attempts, and keeps those that have neither won nor failed.</param>
    private static Socket Race(Queue<IPAddress> waiting, int port, TimeSpan delay, List<Task<Socket>> running, CancellationToken over)
    {
        Exception failure = new SocketException((int)SocketError.HostNotFound);
        while (waiting.Count + running.Count > 0)
        {
            if (waiting.Count > 0)
            {
                var address = waiting.Dequeue();
                running.Add(WorkerThreads.Shared.RunAsync(() => Attempt(address, port, over)));
            }

            var index = Task.WaitAny([.. running], waiting.Count > 0 ? (int)delay.TotalMilliseconds : Timeout.Infinite, over);
            if (index < 0)
                continue;
            var ended = running[index];
            running.RemoveAt(index);
            if (ended.IsCompletedSuccessfully)
                return ended.Result;
            failure = ended.Exception!.InnerException!;
        }

        throw failure;
    }

    /// <summary>An attempt can succeed just after another one has won.</summary>
    private static void Discard(Task<Socket> attempt) => attempt.ContinueWith(
        ended =>
        {
            if (ended.Exception is null)
                ended.Result.Dispose();
        },
        CancellationToken.None,
        TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    private static Socket Attempt(IPAddress address, int port, CancellationToken cancel)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            if (address.AddressFamily == AddressFamily.InterNetworkV6 && !Socket.OSSupportsIPv6)
                throw new SocketException((int)SocketError.AddressFamilyNotSupported);
            using (cancel.UnsafeRegister(static socket => ((Socket)socket!).Dispose(), socket))
                socket.Connect(address, port);
            cancel.ThrowIfCancellationRequested();
            return socket;
        }
        catch (Exception failed)
        {
            socket.Dispose();
            cancel.ThrowIfCancellationRequested();

            // Callers name the host themselves, and .NET would append an IPv4 address in the form of IPv6.
            if (failed is SocketException { SocketErrorCode: var error })
                throw new SocketException((int)error);
            throw;
        }
    }
}
