using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>
/// Akka accepts the keys of its DotNetty transport, which the client does not use. So <c>enable-ssl = on</c> would leave the connection
/// plain, and enabling that transport would leave out the secret and the certificates.
/// </summary>
internal static class DotNettyKeys
{
    /// <summary>Akka reads the second block as another name of the first.</summary>
    private static readonly string[] Blocks = ["akka.remote.dot-netty", "akka.remote.helios"];

    /// <param name="hocon">A result of <see cref="HoconText.Read"/>.</param>
    /// <returns>Null if it neither sets nor enables that transport.</returns>
    public static string? FaultOf(string hocon)
    {
        var enabled = (HoconText.Find(hocon, "akka.remote.enabled-transports") as HoconNode.List)?.Items ?? [];
        return Array.Find(Blocks, IsNamed) is { } named
            ? $"Hocon names {named}, a transport that the client does not use: "
                + "set the options Tls and ClientAddress, or akka.remote.checkpoint-tcp"
            : null;

        bool IsNamed(string block) => HoconText.Find(hocon, block) is not null
            || enabled.OfType<HoconNode.Scalar>().Any(transport => transport.Text.StartsWith(block, StringComparison.Ordinal));
    }
}
