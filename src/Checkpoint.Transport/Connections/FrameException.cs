namespace Checkpoint.Transport.Connections;

/// <summary>The other side does not speak in frames, or in larger ones than agreed.</summary>
internal sealed class FrameException(string message) : IOException(message)
{
    /// <summary>The bytes received, beginning with the invalid length.</summary>
    public ReadOnlyMemory<byte> Unread { get; init; }
}
