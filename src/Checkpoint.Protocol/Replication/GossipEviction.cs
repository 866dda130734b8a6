namespace Checkpoint.Protocol;

/// <summary>A host was evicted although replication reached it, because Akka's gossip did not.</summary>
/// <param name="Host">The evicted run.</param>
/// <param name="HostsBefore">The size of the view before the eviction. A view of that size is whole again.</param>
public sealed record GossipEviction(HostId Host, int HostsBefore);
