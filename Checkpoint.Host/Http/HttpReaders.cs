using System.Net;

namespace Checkpoint.Host.Http;

/// <summary>Who may read an endpoint: its own machine, and the networks that the operator names. Others get only the probes.</summary>
public sealed class HttpReaders(IReadOnlyList<IPNetwork> networks)
{
    /// <summary>Other loopback addresses do not count, because a service mesh forwards strangers from 127.0.0.6.</summary>
    public bool Contains(IPAddress peer) =>
        peer.Equals(IPAddress.Loopback) || peer.Equals(IPAddress.IPv6Loopback) || networks.Any(network => network.Contains(peer));

    /// <summary>The reasons in a probe's answer name hosts and files, so a stranger gets a fixed text with the status code.</summary>
    /// <param name="answer">What a reader would get.</param>
    public static HttpAnswer AnswerStranger(IPAddress peer, string path, Func<HttpAnswer> answer)
    {
        var success = path switch
        {
            "/healthz" => "ok\n",
            "/readyz" => "ready\n",
            "/primary" => "primary\n",
            _ => null,
        };
        if (success is null)
            return new HttpAnswer(403, $"{peer} is not in checkpoint.http.readers, so it gets only the probes\n");
        var code = answer().Code;
        return new HttpAnswer(code, code == 200 ? success : "no; only checkpoint.http.readers get the reason\n");
    }
}
