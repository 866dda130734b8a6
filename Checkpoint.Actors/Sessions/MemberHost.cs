using Akka.Actor;
using Akka.Cluster;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>A cluster member as a host of ours.</summary>
internal static class MemberHost
{
    /// <summary>The cluster role of every host.</summary>
    public const string Role = "checkpoint";

    public static HostId Of(UniqueAddress member) => new($"{member.Address.Host}:{member.Address.Port}", member.Uid);

    /// <param name="own">Of this host's system: all hosts have its protocol and name.</param>
    public static Address AddressOf(HostId host, Address own)
    {
        var colon = host.Address.LastIndexOf(':');
        return new Address(own.Protocol, own.System, host.Address[..colon], int.Parse(host.Address.AsSpan(colon + 1)));
    }

    public static ActorPath RegistryPath(Address address) => new RootActorPath(address) / "user" / "checkpoint" / SessionRegistry.Name;
}
