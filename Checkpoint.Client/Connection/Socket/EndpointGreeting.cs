using Checkpoint.Protocol;
using Checkpoint.Transport.Links;

namespace Checkpoint.Client.Connection;

/// <summary>The first words at the TCP endpoint of a host's gateway.</summary>
internal static class EndpointGreeting
{
    /// <summary>For a program that looks into one host, and is no actor system. Blocks.</summary>
    /// <param name="limit">For the connection and the host's welcome together.</param>
    /// <exception cref="ArgumentException">What <paramref name="proof"/> names cannot be used.</exception>
    /// <exception cref="IOException">There is no connection; the message is its cause.</exception>
    /// <inheritdoc cref="Greet" path="/exception"/>
    public static GatewayGreeting Connect(
        ClientProof proof, string host, int port, TimeSpan limit, TimeProvider clock, SessionProtocol.Hello hello, long answerBytesMax)
    {
        var sockets = proof.Sockets();
        try
        {
            return sockets.Connect(host, port, limit, clock).Greet(hello, answerBytesMax);
        }
        catch (Exception e) when (ThreadSocket.Ends(e))
        {
            throw new IOException(Causes.Of(e), e);
        }
    }

    /// <summary>Says hello and hears the welcome; then the connection's limit ends. Blocks.</summary>
    /// <exception cref="GatewayRefusedException">The host does not take this client: its Farewell says why.</exception>
    /// <exception cref="WireFormatException">What listens there is no host of ours.</exception>
    public static GatewayGreeting Greet(this ThreadSocket socket, SessionProtocol.Hello hello, long answerBytesMax)
    {
        try
        {
            var greeting = GatewayGreeting.Greet(socket.Socket, socket.Stream, hello, answerBytesMax);
            socket.EndLimit();
            return greeting;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
