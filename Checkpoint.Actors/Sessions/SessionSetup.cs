using Akka.Actor;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>What all sessions of a host have in common.</summary>
/// <param name="Journal">For <c>status</c>: the kind of journal.</param>
public sealed record SessionSettings(SessionOptions Limits, string Journal, FaultSwitch Faults)
{
    /// <summary>For <c>status</c>: what was compared with what the process may have.</summary>
    public IReadOnlyList<SessionProtocol.LimitRow> NodeLimits { get; init; } = [];

    /// <summary>The host's local socket; empty: it has none.</summary>
    public string SocketPath { get; init; } = "";

    /// <summary>The host's TCP endpoint, <c>host:port</c>; empty: it has none.</summary>
    public string Endpoint { get; init; } = "";

    public RemoteTimes Times { get; init; }

    /// <summary>Empty on a host without a store.</summary>
    public string StoreDirectory { get; init; } = "";
}

/// <summary>What one session is started with.</summary>
/// <param name="Link">That of a client of the gateway; null for a cluster client, which is whoever sends the first message.</param>
/// <param name="Welcome">What the gateway's client is greeted with; a cluster client gets it from the door.</param>
public sealed record SessionSetup(
    NodeServices Node,
    SessionSettings Settings,
    OpenerDirectory Openers,
    SessionId Id,
    ProfileRules Rules,
    IClientLink? Link,
    SessionProtocol.Welcome? Welcome,
    IActorRef Registry)
{
    /// <summary>For the log: the client's name, and how it has come.</summary>
    public string Client { get; init; } = "";

    /// <summary>The client goes elsewhere when this host leaves.</summary>
    public bool KnowsOtherHosts { get; init; }

    public SessionProtocol.RelayHello? Relay { get; init; }

    /// <summary>It comes over a network, where its end may go unseen: silence ends it, too.</summary>
    public bool IsRemote => Link is null || Link.IsRemote;
}
