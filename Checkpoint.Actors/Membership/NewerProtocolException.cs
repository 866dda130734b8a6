using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>The cluster was upgraded beyond this release, so starting this host again changes nothing.</summary>
public sealed class NewerProtocolException(int protocol) : Exception(
    $"the cluster uses host protocol {protocol}, and this release ({ReleaseRole.Own.Version}) speaks {HostProtocol.Oldest} to "
    + $"{HostProtocol.Version}: install the release of the other hosts");
