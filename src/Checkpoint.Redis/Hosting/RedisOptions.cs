using System.Net;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Redis;

/// <summary>The block <c>checkpoint.redis</c>; checkpoint.reference.conf explains each key.</summary>
public sealed record RedisOptions
{
    public required IPEndPoint Endpoint { get; init; }

    /// <value>Null: derived from the endpoint. Port 0: that of the endpoint.</value>
    public required DnsEndPoint? Announced { get; init; }

    public required string UsersFile { get; init; }

    /// <value>Null: no TLS.</value>
    public required TlsOptions? Tls { get; init; }

    public required TimeSpan Timeout { get; init; }

    public required int ConnectionsMax { get; init; }

    public required int RequestMaxBytes { get; init; }

    public required long UnreadMaxBytes { get; init; }

    public required long ScriptMemoryMaxBytes { get; init; }

    public required int ScriptInstructionsMax { get; init; }
}
