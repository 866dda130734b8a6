using System.Security.Authentication;

namespace Checkpoint.Transport.Secrets;

/// <summary>The other side does not begin the handshake of the secret.</summary>
/// <param name="guess">What it may be, to be added to the message.</param>
internal sealed class NoProofException(string guess = "") : AuthenticationException($"the other side gives no proof of the secret{guess}");
