using System.Net.Sockets;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Gateway;

/// <summary>
/// One descriptor that is kept for the moment when there is no other: with it a connection can be accepted, told why, and closed, instead of
/// being left in the backlog. Not thread-safe.
/// </summary>
internal sealed class SpareDescriptor : IDisposable
{
    /// <summary>How long a client that is refused may take to say Hello: who is cut off before cannot read why.</summary>
    private const int HelloMicroseconds = 50_000;

    /// <summary>What the host itself opens while clients come: a journal's files, a log's, a library of the runtime.</summary>
    private const int HostDescriptors = 8;

    private Socket? _spare = Take();

    /// <summary>There are still as many descriptors as the host needs for itself, so that a client that is taken can be served.</summary>
    public static bool HasRoom()
    {
        var taken = new List<Socket>(HostDescriptors);
        while (taken.Count < HostDescriptors && Take() is { } one)
            taken.Add(one);
        taken.ForEach(one => one.Dispose());
        return taken.Count == HostDescriptors;
    }

    /// <summary>The command line may take the last descriptors, because it shows the operator why they are short.</summary>
    public static bool HasRoomFor(SessionProtocol.Hello hello) => hello.IsCommandLine || HasRoom();

    /// <summary>Refuses the connection that waits first, when descriptors have run out.</summary>
    /// <returns>False when there was none to refuse, or no descriptor even for that.</returns>
    public bool Refuse(Socket listener, string why)
    {
        if (_spare is null)
        {
            _spare = Take(); // Somebody else was faster last time.
            return false;
        }

        _spare.Dispose();
        try
        {
            if (!listener.Poll(0, SelectMode.SelectRead))
                return false;
            using var socket = listener.Accept();
            if (socket.Poll(HelloMicroseconds, SelectMode.SelectRead))
                socket.Receive(new byte[1024]);
            socket.Send(GatewayFrame.Preamble(SessionProtocol.Version));
            socket.Send(new FrameEncoder().Encode(new SessionProtocol.Farewell(AisStatus.NoResources, why)).Span);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
        finally
        {
            _spare = Take();
        }
    }

    public void Dispose() => _spare?.Dispose();

    private static Socket? Take()
    {
        try
        {
            return new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified); // Not a file: the runtime locks those, also /dev/null.
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
