namespace Checkpoint.Protocol;

/// <summary>What the hosts of a cluster say to one another: messages, content, and rows of the journals that they share (docs/WIRE.md).</summary>
public static class HostProtocol
{
    /// <summary>
    /// Releases of one version may be mixed in a cluster, so it is upgraded host by host. To be raised when a host of the release before would not read,
    /// or would take otherwise, what a host of this one says.
    /// </summary>
    public const int Version = 4;
}
