namespace Checkpoint.Transport.Tls;

/// <summary>Certificates or keys that nothing can be done with. The message names the file.</summary>
internal sealed class TlsException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The setting that has to change: <c>certificate</c>, <c>key</c>, <c>password</c> or <c>authority</c>.</summary>
    public string Setting { get; init; } = "certificate";
}
