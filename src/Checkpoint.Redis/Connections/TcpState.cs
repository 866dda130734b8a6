using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Checkpoint.Redis;

/// <summary>What Linux knows about a connection's input, including input that is still unread.</summary>
/// <param name="HasEnded">The client has closed its side, or the connection is gone.</param>
/// <param name="Silence">The time since the last data arrived.</param>
internal readonly record struct TcpState(bool HasEnded, TimeSpan Silence)
{
    // The option TCP_INFO, the offset of its field tcpi_last_data_recv, and the value of its first byte while both sides are open.
    private const int TcpInfo = 11;
    private const int LastDataOffset = 52;
    private const byte Established = 1;

    public static TcpState Of(Socket socket)
    {
        Span<byte> info = stackalloc byte[LastDataOffset + sizeof(uint)];
        try
        {
            socket.GetRawSocketOption((int)ProtocolType.Tcp, TcpInfo, info);
        }
        catch (ObjectDisposedException)
        {
            return new(HasEnded: true, TimeSpan.Zero); // The server has closed it.
        }

        return new(info[0] != Established, TimeSpan.FromMilliseconds(MemoryMarshal.Read<uint>(info[LastDataOffset..])));
    }
}
