using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Checkpoint.Redis;

/// <summary>What Linux knows about a connection, including input that is still unread.</summary>
/// <param name="HasEnded">The client has closed its side, or the connection is gone.</param>
/// <param name="Silence">The time since the last data arrived.</param>
/// <param name="BytesAcknowledged">It rises while a slow client reads, long before the socket has room for the next write.</param>
internal readonly record struct TcpState(bool HasEnded, TimeSpan Silence, long BytesAcknowledged)
{
    // The option TCP_INFO, the offsets of tcpi_last_data_recv and tcpi_bytes_acked, and its first byte while both sides are open.
    private const int TcpInfo = 11;
    private const int LastDataOffset = 52;
    private const int AcknowledgedOffset = 120;
    private const byte Established = 1;

    public static TcpState Of(Socket socket)
    {
        Span<byte> info = stackalloc byte[AcknowledgedOffset + sizeof(long)];
        try
        {
            socket.GetRawSocketOption((int)ProtocolType.Tcp, TcpInfo, info);
        }
        catch (ObjectDisposedException)
        {
            return new(HasEnded: true, TimeSpan.Zero, 0); // The server has closed it.
        }

        var silence = TimeSpan.FromMilliseconds(MemoryMarshal.Read<uint>(info[LastDataOffset..]));
        return new(info[0] != Established, silence, MemoryMarshal.Read<long>(info[AcknowledgedOffset..]));
    }
}
