namespace Checkpoint.Protocol;

/// <summary>What a connection between two hosts carries, so that no small message waits behind a large one.</summary>
public enum LinkKind : byte
{
    /// <summary>Heartbeats and all messages that travel whole.</summary>
    Control = 1,

    /// <summary>Parcels.</summary>
    Bulk = 2,
}

/// <summary>The first frame of a link: who sends on it, and to whom.</summary>
/// <param name="Cluster">The identity of the sender's cluster; empty while it knows none.</param>
/// <param name="From">The run that sends on this connection.</param>
/// <param name="To">The run that it is meant for: another one at its address refuses it.</param>
public sealed record LinkHello(LinkKind Kind, Guid Cluster, HostId From, HostId To);

/// <summary>
/// How an agent tells another one, over Akka.Remote, where its links are to be connected to. A question is answered by the same message.
/// </summary>
/// <param name="IsAnswer">An answer is not answered.</param>
/// <param name="Sender">Whose port it is.</param>
/// <param name="Asked">
/// The uid of the run that the question was for. An answer of another run says that this one is over: whoever asked knew of it, so it came before.
/// </param>
/// <param name="Port">On the host of <paramref name="Sender"/>'s address.</param>
public sealed record LinkPort(bool IsAnswer, HostId Sender, long Asked, ushort Port);
