namespace Checkpoint.Protocol;

/// <summary>What the hosts of a cluster say to one another: messages, content, and rows of the journals that they share (docs/WIRE.md).</summary>
public static class HostProtocol
{
    /// <summary>
    /// The newest protocol of this release. A host sends and stores only what <see cref="View.Protocol"/> has. Anything that the previous
    /// release would reject or misread needs a protocol above that release's, and waits for <c>checkpoint upgrade</c>.
    /// <see cref="ProtocolFor"/> names the features.
    /// </summary>
    public const int Version = 10;

    /// <summary>The oldest protocol that this release speaks.</summary>
    public const int Oldest = 4;

    /// <summary>The protocol of release 0.3. It is implied by views and hosts that name none, and every hello states it.</summary>
    public const int Implied = 4;

    /// <summary>Kept for programs that were built against release 0.5. New code names a feature of <see cref="ProtocolFor"/>.</summary>
    public const int Sixth = 6;
}
