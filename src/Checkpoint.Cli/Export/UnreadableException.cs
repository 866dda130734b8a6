namespace Checkpoint.Cli.Export;

/// <summary>A checkpoint exists, but the host that was asked cannot give its content. Nothing of it was written.</summary>
/// <param name="isLost">No host has the content any more.</param>
public sealed class UnreadableException(AisStatus status, string message, bool isLost) : Exception(message)
{
    public AisStatus Status { get; } = status;

    public bool IsLost { get; } = isLost;
}
