using Akka.Configuration;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Client.Compatibility;

/// <summary>Old programs configure TLS in the option <c>Hocon</c>, with the keys of Akka's DotNetty transport.</summary>
internal static class DotNettyTls
{
    private const string Section = "akka.remote.dot-netty.tcp";

    /// <returns>Null if the keys do not turn TLS on.</returns>
    /// <exception cref="ArgumentException">The keys ask for something that the client's transport does not do.</exception>
    public static TlsOptions? Of(Config hocon)
    {
        if (!Switch(hocon, "enable-ssl"))
            return null;
        if (Switch(hocon, "ssl.suppress-validation"))
            throw Refusal("ssl.suppress-validation = on is not supported: use the option Tls, with Authority set to the hosts' CA file");
        var certificate = hocon.GetString($"{Section}.ssl.certificate.path", "");
        if (string.IsNullOrEmpty(certificate))
            throw Refusal("enable-ssl = on needs a certificate file: use the option Tls, with Certificate set");
        return new TlsOptions
        {
            Certificate = certificate,
            Password = hocon.GetString($"{Section}.ssl.certificate.password", ""),
            ChecksHostName = Switch(hocon, "ssl.validate-certificate-hostname"),
        };
    }

    private static bool Switch(Config hocon, string key) => hocon.GetString($"{Section}.{key}", "off") switch
    {
        "on" or "true" or "yes" => true,
        "off" or "false" or "no" => false,
        var other => throw Refusal($"{key} = {other}, must be on or off"),
    };

    private static ArgumentException Refusal(string fault) => new($"checkpoint client options: Hocon, {Section}.{fault}");
}
