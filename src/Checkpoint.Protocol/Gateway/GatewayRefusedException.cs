namespace Checkpoint.Protocol;

/// <summary>The host does not take this client.</summary>
public sealed class GatewayRefusedException(AisStatus status, string reason) : Exception($"{status}: {reason}")
{
    public AisStatus Status { get; } = status;

    /// <summary>The message without the status.</summary>
    public string Reason { get; } = reason;
}
