using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Transport;

namespace Checkpoint.Host.Compatibility;

/// <summary>
/// The keys of Akka's DotNetty transport, which the first release used. Each is forwarded, ignored with a warning, or refused. Only tuning
/// keys are ignored, so a host never listens elsewhere, or with less protection, than its file says.
/// </summary>
internal static class OldTransportKeys
{
    public const string Block = "akka.remote.dot-netty";
    public const string CertificatePath = $"{Old}.ssl.certificate.path";

    private const string Old = $"{Block}.tcp";
    private const string New = SocketTransport.Section;
    private const string Transports = "akka.remote.enabled-transports";
    private const string TlsEnabled = "checkpoint.tls.enabled";
    private const string HostNameCheck = "checkpoint.tls.check-host-name";

    private static readonly Dictionary<string, string> Forwarded = new()
    {
        [$"{Old}.hostname"] = $"{New}.hostname",
        [$"{Old}.port"] = $"{New}.port",
        [$"{Old}.public-hostname"] = $"{New}.public-hostname",
        [$"{Old}.public-port"] = $"{New}.public-port",
        [$"{Old}.maximum-frame-size"] = $"{New}.maximum-frame-size",
        [$"{Old}.enable-ssl"] = TlsEnabled,
        [CertificatePath] = "checkpoint.tls.certificate",
        [$"{Old}.ssl.certificate.password"] = "checkpoint.tls.password",
        [$"{Old}.ssl.validate-certificate-hostname"] = HostNameCheck,
    };

    /// <summary>Keys that are accepted with one value only, and what to do about any other.</summary>
    private static readonly Dictionary<string, (string Value, string Advice)> Fixed = new()
    {
        [$"{Old}.bind-hostname"] = ("", $"set {New}.hostname to the address to listen on, and {New}.public-hostname to the one that others use"),
        [$"{Old}.bind-port"] = ("", $"set {New}.port to the port to listen on, and {New}.public-port to the one that others use"),
        [$"{Old}.dns-use-ipv6"] = ("off", $"set {New}.hostname to the IPv6 address"),
        [$"{Old}.enforce-ip-family"] = ("off", $"set {New}.hostname to an address of that family"),
        [$"{Old}.applied-adapters"] = ("[]", $"set {New}.applied-adapters"),
        [$"{Old}.transport-class"] = ("Akka.Remote.Transport.DotNetty.TcpTransport,Akka.Remote", $"remove it, hosts use {New}"),
        [$"{Old}.transport-protocol"] = ("tcp", $"remove it, hosts use {New}"),
        [$"{Old}.byte-order"] = ("little-endian", "remove it on all hosts"),
        [$"{Old}.enable-backwards-compatibility"] = ("off", "remove it on all hosts"),
    };

    /// <summary>As <see cref="Fixed"/>, but only with TLS.</summary>
    private static readonly Dictionary<string, (string Value, string Advice)> FixedWithTls = new()
    {
        [$"{Old}.ssl.suppress-validation"] = ("off", "certificates are always validated; name their issuer in checkpoint.tls.authority"),
        [$"{Old}.ssl.require-mutual-authentication"] = ("on", "TLS is always mutual; give each client a certificate of checkpoint.tls.authority"),
        [$"{Old}.ssl.certificate.use-thumbprint-over-file"] = ("off", "export the certificate to a file, and name it in checkpoint.tls.certificate"),
    };

    /// <summary>Keys and blocks below <see cref="Old"/> that have no counterpart.</summary>
    private static readonly string[] Ignored =
    [
        "backlog", "batching", "client-socket-worker-pool", "connection-timeout", "log-buffer-size-exceeding", "log-transport", "receive-buffer-size",
        "send-buffer-size", "server-socket-worker-pool", "ssl.certificate.flags", "ssl.certificate.store-location", "ssl.certificate.store-name",
        "ssl.certificate.thumbprint", "tcp-keepalive", "tcp-nodelay", "tcp-reuse-addr", "use-dispatcher-for-io", "write-buffer-high-water-mark",
        "write-buffer-low-water-mark",
    ];

    /// <returns>The source, with today's keys set from the old ones.</returns>
    public static Config Forward(Config source, List<string> faults, List<string> warnings)
    {
        List<(string Key, string Value)> forwarded = [];
        List<string> ignored = [];
        foreach (var key in HoconLeaves.Below(source, Block))
        {
            if (Forwarded.TryGetValue(key, out var newKey))
            {
                warnings.Add($"{key} is obsolete: it sets {newKey}");
                if (ValueFor(source, key, newKey, faults) is { } value)
                    forwarded.Add((newKey, value));
            }
            else if (Fixed.TryGetValue(key, out var rule))
                CheckFixed(source, key, rule, faults);
            else if (Ignored.Any(name => $"{key}.".StartsWith($"{Old}.{name}.", StringComparison.Ordinal)))
                ignored.Add(key[(Old.Length + 1)..]);
            else if (!FixedWithTls.ContainsKey(key))
                faults.Add($"{key} is not a key: use {New} for addresses and checkpoint.tls for TLS");
        }

        if (ignored.Count > 0)
            warnings.Add($"these keys of {Old} are ignored: {string.Join(", ", ignored)}");
        if (HoconLeaves.Text(source, Transports) == $"[{Old}]")
            source = ConfigurationFactory.ParseString($"{Transports} = [\"{New}\"]").WithFallback(source);
        return forwarded.Count == 0 ? source : HoconLeaves.Of(forwarded).WithFallback(source);
    }

    /// <param name="config">All sources, translated: one may turn TLS on while another has its keys.</param>
    public static void CheckTls(Config config, List<string> faults)
    {
        if (HoconLeaves.Switch(config, TlsEnabled) != true)
            return;
        foreach (var key in HoconLeaves.Below(config, Block).Where(FixedWithTls.ContainsKey))
            CheckFixed(config, key, FixedWithTls[key], faults);
    }

    /// <summary>Adds the old key that the user wrote to an error about the key that it was forwarded to.</summary>
    public static string NameOldKey(string fault, Config config) =>
        Forwarded.FirstOrDefault(pair => fault.StartsWith($"{pair.Value} ", StringComparison.Ordinal) && config.GetValue(pair.Key) is not null).Key is { } old
            ? $"{fault} (set by {old})"
            : fault;

    /// <returns>Null: today's key stays as it is.</returns>
    private static string? ValueFor(Config source, string key, string newKey, List<string> faults)
    {
        var isSwitch = newKey is TlsEnabled or HostNameCheck;
        var (value, current) = (Read(source, key, isSwitch) ?? "", Read(source, newKey, isSwitch));
        if (current is null || current == value)
            return value;

        // The cluster.conf of each release sets the frame size, so that value is not the user's choice.
        var included = HoconLeaves.Text(CheckpointReference.Cluster(), newKey);
        if (current == included)
            return value;
        if (value != included)
            faults.Add($"{key} and {newKey} have different values: keep only {newKey}");
        return null;
    }

    private static void CheckFixed(Config config, string key, (string Value, string Advice) rule, List<string> faults)
    {
        if (Read(config, key, isSwitch: true)?.Replace(" ", "") != rule.Value)
            faults.Add($"{key} = {HoconLeaves.Text(config, key)}, is no longer supported: {rule.Advice}");
    }

    private static string? Read(Config config, string key, bool isSwitch) =>
        isSwitch && HoconLeaves.Switch(config, key) is { } isOn ? (isOn ? "on" : "off") : HoconLeaves.Text(config, key);
}
