using System.Buffers;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Checkpoint.Transport.Secrets;

namespace Checkpoint.Host.Http;

/// <summary>
/// Who may see names and bytes of users. The endpoint is plain HTTP, so they never leave the machine by it, and the secret is never sent. A request proves it:
/// <code>
///   proof = HMAC-SHA256(secret or its page key, "P " | Host header | " " | uid of this run of the host)
/// </code>
/// A proof holds for one run at one address. So who takes the port of a dead host sees no proof that another host, or the next run, would
/// accept. Who takes the port of a tunnel that has ended gets a proof for the host behind it, and can use it on that host's machine only.
/// </summary>
/// <param name="secretFile">It is made when it is not there.</param>
public sealed class ContentGuard(string secretFile)
{
    /// <param name="isOfCluster">The request's origin is the page of one of the cluster's hosts.</param>
    /// <returns>Null when it may.</returns>
    public HttpAnswer? Refusal(HttpRequest request, bool isOfCluster, long uid)
    {
        if (request.At is not { } at || !IPAddress.IsLoopback(at.Address))
            return new HttpAnswer(403, "names and bytes are shown on a host's loopback address only\n");
        if (request.Host != at.ToString()) // Not localhost either: another user may listen at its other address.
            return new HttpAnswer(403, $"names and bytes are shown at http://{at} only: a tunnel needs that port at both ends\n");
        if (request.Origin is { } origin && origin != $"http://{request.Host}" && !isOfCluster)
            return new HttpAnswer(403, "names and bytes are shown to the pages of this cluster's hosts only\n");

        var proof = new byte[HMACSHA256.HashSizeInBytes];
        var isWhole = Convert.FromHexString(request.Parameter("proof"), proof, out _, out var length) == OperationStatus.Done && length == proof.Length;
        var text = Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"P {request.Host} {uid}"));
        SharedSecret secret;
        try
        {
            secret = SecretFile.ReadOrMake(secretFile);
        }
        catch (Exception e) when (e is IOException or FormatException or UnauthorizedAccessException)
        {
            return new HttpAnswer(503, $"the host cannot use its secret: {e.Message}\n");
        }

        var isProof = secret.IsProof(proof, text) || new SharedSecret(secret.PageKey()).IsProof(proof, text);
        return isProof && isWhole ? null : new HttpAnswer(401, $"names and bytes need the secret in {secretFile}\n");
    }
}
