using Checkpoint.Actors.Sessions;
using Checkpoint.Transport.Inbound;
using Checkpoint.Transport.Secrets;

namespace Checkpoint.Host.Network;

/// <summary>
/// What a host takes from programs that are no hosts, by recipient and kind. Akka would deliver anything to anybody, orders to stop among it.
/// A session's name is a secret of its client: 122 random bits, told to nobody else.
/// </summary>
internal static class PeerRules
{
    private const string Receptionist = "/system/receptionist";
    private const string Door = "/user/checkpoint/door";
    private const string Sessions = "/user/checkpoint/sessions/";

    /// <summary>Akka's own numbers of serializers.</summary>
    private const int ClusterMembership = 5;

    private const int ClusterClient = 15;
    private const int Miscellaneous = 16;

    /// <summary>A message of a client to its session (docs/WIRE.md): request, heartbeat, credit, farewell, piece.</summary>
    private static readonly string[] OfClients = ["q", "b", "k", "f", "p"];

    public static bool Allows(Role role, InboundMessage message) => IsClients(message) || (role == Role.Member && IsMembers(message));

    private static bool IsClients(InboundMessage message) => message switch
    {
        // "Are you there", "who are the receptionists", and a heartbeat.
        { Path: Receptionist, SerializerId: Miscellaneous, Manifest: "ID", Via: "" } => true,
        { Path: Receptionist, SerializerId: ClusterClient, Manifest: "B" or "C", Via: "" } => true,
        { Path: Door, SerializerId: SessionSerializer.Id, Manifest: "h", Via: Receptionist } => true,
        { SerializerId: SessionSerializer.Id, Via: "" } => IsSession(message.Path) && OfClients.Contains(message.Manifest),
        _ => false,
    };

    /// <summary>Membership gossip, and the heartbeats of who watches an actor.</summary>
    private static bool IsMembers(InboundMessage message) => message switch
    {
        { SerializerId: ClusterMembership, Via: "" } => message.Path.StartsWith("/system/cluster/", StringComparison.Ordinal),
        { Path: "/system/remote-watcher", SerializerId: Miscellaneous, Manifest: "RWHB" or "RWHR", Via: "" } => true,
        _ => false,
    };

    private static bool IsSession(string path) =>
        path.StartsWith(Sessions, StringComparison.Ordinal) && !path.AsSpan(Sessions.Length).Contains('/');
}
