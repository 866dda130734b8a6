using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>A host or member relay of the cluster, as the AIS Cluster Membership Service describes it to C programs.</summary>
public sealed class ClusterMember
{
    private readonly SessionProtocol.MemberRow _row;

    internal ClusterMember(SessionProtocol.MemberRow row, bool isLocal) => (_row, IsLocal) = (row, isLocal);

    /// <summary>Unique among the members, and the same after a restart with the same host's address and port, or relay's name.</summary>
    public uint Id => _row.Id;

    /// <summary>Its <c>node-name</c>.</summary>
    public string Name => _row.NodeName;

    /// <summary>Its IP address.</summary>
    public string Address => _row.Address;

    /// <summary>When its machine was booted.</summary>
    public DateTimeOffset BootTime => AisTime.ToUtc(_row.BootTime);

    /// <summary>The view in which it joined. It is higher after a restart.</summary>
    public long InitialView => _row.Since;

    /// <summary>Whether it is this client's relay or, without one, the host that served this client.</summary>
    public bool IsLocal { get; }

    /// <summary>Its name.</summary>
    public override string ToString() => Name;
}
