namespace Checkpoint.Client;

/// <summary>What carries a client's calls to the host that serves it.</summary>
public enum ClientTransport
{
    /// <summary>
    /// The local socket of a host on this machine where this program's user may use it, else the host's TCP endpoint where it has one that can be reached, else
    /// Akka. Hosts are found through the contact points. Without contact points it is <see cref="Socket"/>.
    /// </summary>
    Auto = 1,

    /// <summary>
    /// The host behind <see cref="CheckpointClientOptions.SocketPath"/> and no other: no contact points, no actor system. While that host is away, calls
    /// wait for its return.
    /// </summary>
    Socket = 2,

    /// <summary>Akka's remoting, wherever the host is.</summary>
    Akka = 3,

    /// <summary>
    /// The host's TCP endpoint (<c>checkpoint.gateway.endpoint</c>), wherever the host is. Hosts without one are not used; by default those at a loopback address
    /// have none. Hosts are found through the contact points.
    /// </summary>
    Tcp = 4,
}
