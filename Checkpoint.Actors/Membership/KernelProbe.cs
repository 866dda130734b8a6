using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Checkpoint.Protocol;
using Checkpoint.Transport.Tcp;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// What a kernel knows of a host: it takes connections to the remoting port while the process lives, also when that hangs or is stopped. A refusal by this
/// machine's kernel means that no process listens there, and a host listens until its actors have stopped. Another machine may refuse for other reasons.
/// </summary>
public static class KernelProbe
{
    public enum Outcome
    {
        /// <summary>A full backlog, no route, an unknown name: not knowledge.</summary>
        Unknown,

        /// <summary>Its process lives.</summary>
        Listens,

        /// <summary>Another machine refuses, or a filter on the way: the process is most likely gone.</summary>
        Refuses,

        /// <summary>The host was on this machine.</summary>
        KnownDead,
    }

    /// <summary>Not on the thread pool: a host whose probe does not come back may be evicted although it lives.</summary>
    public static Task<Outcome> AskAsync(HostId host, TimeSpan timeout, TimeProvider clock)
    {
        var outcome = new TaskCompletionSource<Outcome>();
        var late = new CancellationTokenSource(timeout, clock);
        late.Token.UnsafeRegister(_ => outcome.TrySetResult(Outcome.Unknown), null); // Nothing interrupts the lookup of a name.
        WorkerThreads.Shared.Queue(() =>
        {
            using (late)
                Answer(outcome, host, timeout, clock);
        });
        return outcome.Task;
    }

    /// <summary>For actors. PipeTo awaits, and an await falls back to the thread pool if the task ends while it registers.</summary>
    /// <param name="tell">Is called once, on any thread.</param>
    public static void Ask(HostId host, TimeSpan timeout, TimeProvider clock, Action<Outcome> tell) => AskAsync(host, timeout, clock).ContinueWith(
        asked => tell(asked.IsFaulted ? Outcome.Unknown : asked.Result),
        CancellationToken.None,
        TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    private static void Answer(TaskCompletionSource<Outcome> outcome, HostId host, TimeSpan timeout, TimeProvider clock)
    {
        try
        {
            outcome.TrySetResult(EndpointOf(host) is { } endpoint ? Connect(endpoint, timeout, clock) : Outcome.Unknown);
        }
        catch (Exception e) when (e is SocketException or TimeoutException)
        {
            outcome.TrySetResult(Outcome.Unknown);
        }
        catch (Exception e)
        {
            outcome.TrySetException(e);
        }
    }

    private static Outcome Connect(DnsEndPoint endpoint, TimeSpan timeout, TimeProvider clock)
    {
        try
        {
            TcpConnector.Connect(endpoint.Host, endpoint.Port, timeout, clock).Dispose();
            return Outcome.Listens;
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionRefused)
        {
            return IPAddress.TryParse(endpoint.Host, out var address) && IsOnThisMachine(address) ? Outcome.KnownDead : Outcome.Refuses;
        }
    }

    private static DnsEndPoint? EndpointOf(HostId host)
    {
        if (IPEndPoint.TryParse(host.Address, out var endpoint))
            return new(endpoint.Address.ToString(), endpoint.Port);
        var colon = host.Address.LastIndexOf(':');
        if (colon <= 0 || !ushort.TryParse(host.Address.AsSpan(colon + 1), out var port))
            return null;
        var name = host.Address[..colon];
        return new(name == "localhost" ? IPAddress.Loopback.ToString() : name, port);
    }

    public static bool IsOnThisMachine(IPAddress address) =>
        IPAddress.IsLoopback(address)
        || NetworkInterface.GetAllNetworkInterfaces()
            .SelectMany(card => card.GetIPProperties().UnicastAddresses)
            .Any(own => own.Address.Equals(address));
}
