using System.Net;
using System.Net.Sockets;

namespace Checkpoint.Launcher;

public static class LoopbackPorts
{
    /// <summary>Distinct ports that are free at this moment.</summary>
    public static int[] Free(int count)
    {
        // All are held open together, so that they differ.
        var listeners = Enumerable.Range(0, count).Select(_ => new TcpListener(IPAddress.Loopback, 0)).ToList();
        listeners.ForEach(listener => listener.Start());
        var ports = listeners.Select(listener => ((IPEndPoint)listener.LocalEndpoint).Port).ToArray();
        listeners.ForEach(listener => listener.Dispose());
        return ports;
    }
}
