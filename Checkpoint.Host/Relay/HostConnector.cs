using System.Security.Authentication;
using Checkpoint.Protocol;
using Checkpoint.Transport.Connections;
using Checkpoint.Transport.Tls;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Relay;

/// <summary>
/// Opens a relay's sessions. Only a host can tell whether a renewed certificate is good, so the last one that a host has accepted
/// stays in reserve. Thread-safe.
/// </summary>
internal sealed class HostConnector(Security security, string relayName, Action<string> warn)
{
    private volatile TlsCredentials? _accepted;
    private volatile TlsCredentials? _refused;

    /// <summary>The files have a certificate that a host has refused, so the one before it is in use.</summary>
    public bool IsRenewalRefused => _refused is not null;

    /// <summary>Null without TLS.</summary>
    public TlsCredentials? InUse => _accepted ?? security.Tls?.Current;

    private Hello Plain => new(SessionProtocol.Version, $"relay {relayName}", AisVersion.B22, Profile.Strict);

    /// <inheritdoc cref="HostConnection.Open"/>
    public HostConnection Open(HostRoute route, Hello hello)
    {
        if (security.Tls?.Current is not { } newest)
            return HostConnection.Open(security, route, hello);
        var accepted = _accepted;
        try
        {
            var connection = OpenWith(newest);
            _accepted = newest;
            _refused = null;
            return connection;
        }
        catch (Exception e) when (accepted is not null && accepted != newest && (HostConnection.IsClosedByPeer(e) || e is AuthenticationException))
        {
            var connection = OpenWith(accepted);
            if (_refused != newest)
                warn($"the host at {route.Address} refuses the renewed certificate, so the one before it stays in use. "
                    + "Issue it from the hosts' authority, and do not restart this process until then");
            _refused = newest;
            return connection;
        }

        HostConnection OpenWith(TlsCredentials credentials) => HostConnection.Open(security with { Tls = new(credentials) }, route, hello);
    }

    /// <summary>Opens the relay's own session.</summary>
    /// <inheritdoc cref="HostConnection.Open"/>
    public HostConnection OpenControl(HostRoute route, RelayHello relay)
    {
        try
        {
            return Open(route, Plain with { Relay = relay with { IsControl = true } });
        }
        catch (Exception e) when (HostConnection.IsClosedByPeer(e))
        {
            throw new IOException("it closes the connection: it is starting, has no gateway.endpoint, needs another secret or certificate, "
                + "or runs a release before 0.9");
        }
    }

    /// <summary>Shows a renewed certificate to a host, so that a bad one is noticed even if no program connects.</summary>
    public void TryRenewal(IReadOnlyList<HostRoute> routes)
    {
        if (routes is not [var route, ..] || security.Tls?.Current is not { } newest || newest == _accepted || newest == _refused)
            return;
        try
        {
            Open(route, Plain).Dispose();
        }
        catch (Exception e) when (HostConnection.Ends(e))
        {
            warn($"the renewed certificate could not be tried at {route.Address}: {HostConnection.RefusalOf(e)}");
        }
    }
}
