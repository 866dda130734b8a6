namespace Checkpoint.Protocol;

/// <summary>What the hosts of a cluster say to one another: messages, content, and rows of the journals that they share (docs/WIRE.md).</summary>
public static class HostProtocol
{
    /// <summary>
    /// The newest protocol of this release. A host sends and stores only what <see cref="View.Protocol"/> has. Anything that the previous
    /// release would reject or misread needs a protocol above that release's, and waits for <c>checkpoint upgrade</c>.
    /// <see cref="ProtocolFor"/> names the features.
    /// </summary>
    public const int Version = 12;

    /// <summary>
    /// The oldest protocol that this release speaks, which is the newest of the last release, 0.10. A stopped cluster is raised to it.
    /// </summary>
    public const int Oldest = 11;

    /// <summary>The protocol of the view rows 1 to 3, which name none. Every hello states it, because 0.10 refuses any other.</summary>
    public const int Implied = 4;
}
