namespace Checkpoint.Protocol;

/// <summary>
/// The first host protocol that has each feature above <see cref="HostProtocol.Oldest"/>. A host uses such a feature only if
/// <see cref="View.Protocol"/> is at least that. A release that raises the oldest protocol deletes the members up to it.
/// </summary>
public static class ProtocolFor
{
    /// <summary>The <see cref="RefusalCause"/> in the answers between hosts.</summary>
    internal const int RefusalCauses = 12;
}
