using System.Net.Sockets;

namespace Checkpoint.Transport.Tcp;

/// <summary>A firewall forgets an idle connection and then drops its packets. By default, the kernel notices that after 15 minutes.</summary>
internal static class TcpKeepAlive
{
    /// <summary>For connections that are made again without harm. It is below the time after which gossip's verdict evicts a host.</summary>
    public static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(6);

    /// <summary>For the links between hosts. It is above the longest detection time, so it never decides an eviction.</summary>
    public static readonly TimeSpan LongTimeout = TimeSpan.FromSeconds(30);

    /// <summary>TCP_USER_TIMEOUT of Linux.</summary>
    private const int UserTimeout = 18;

    private const int Probes = 2;

    /// <summary>Probes the connection while it is idle, and ends it if the other machine acknowledges nothing for the timeout.</summary>
    public static void Enable(Socket socket, TimeSpan timeout)
    {
        var interval = (int)(timeout.TotalSeconds / (Probes + 1));
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, interval);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, interval);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
        if (OperatingSystem.IsLinux())
            socket.SetRawSocketOption((int)ProtocolType.Tcp, UserTimeout, BitConverter.GetBytes((int)timeout.TotalMilliseconds));
    }
}
