using System.Security.Authentication;

namespace Checkpoint.Transport.Tls;

/// <summary>This side does not accept the other side's certificate.</summary>
internal sealed class CertificateException(string message) : AuthenticationException(message)
{
    public bool IsForOtherName { get; init; }

    /// <summary>A certificate of its chain has expired, or is not valid yet.</summary>
    public bool IsOutOfDate { get; init; }
}
