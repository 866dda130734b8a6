using System.Net;
using System.Net.Sockets;

namespace Checkpoint.Launcher;

/// <summary>
/// Ports for servers that bind them later, or again after a restart. They lie below Linux's ephemeral range, from which
/// any other socket could get them meanwhile, and a process hands them out in turn.
/// </summary>
public static class LoopbackPorts
{
    private const int First = 10_240;
    private const int Count = 32_768 - First;

    private static int _turn = System.Security.Cryptography.RandomNumberGenerator.GetInt32(Count);

    /// <summary>Distinct ports that are free at this moment.</summary>
    public static int[] Free(int count)
    {
        int[] ports = [.. Enumerable.Range(0, Count).Select(_ => First + (Interlocked.Increment(ref _turn) % Count)).Where(IsFree).Take(count)];
        return ports.Length == count ? ports : throw new IOException($"Fewer than {count} loopback ports from {First} on are free.");
    }

    private static bool IsFree(int port)
    {
        // A "checkpoint serve" beside the caller chooses its ports here, and binds them later too.
        if (port is >= 14_711 and < 15_000)
            return false;
        using var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return true;
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return false;
        }
    }
}
