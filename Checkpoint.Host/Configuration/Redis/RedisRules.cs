using System.Net;
using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Host.Configuration;

/// <summary>Reads <c>checkpoint.redis</c>.</summary>
internal static class RedisRules
{
    private const string Users = "redis.users-file";
    private const string PlainTcp = "redis.plain-tcp";

    /// <param name="fileOf">The absolute path that a key names, or an empty one.</param>
    /// <returns>Null without an endpoint.</returns>
    public static RedisOptions? Read(OptionsReader reader, IPEndPoint? endpoint, Func<string, string> fileOf)
    {
        var tls = new TlsOptions { Certificate = fileOf("redis.certificate"), Key = fileOf("redis.key") };
        var options = new RedisOptions
        {
            Endpoint = endpoint!,
            Announced = ReadAnnounced(reader),
            UsersFile = fileOf(Users),
            Tls = tls.Certificate.Length > 0 ? tls : null,
            Timeout = reader.Duration("redis.timeout", TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(60)),
            ConnectionsMax = reader.Number("redis.connections-max", 1, 1_000_000),
            RequestMaxBytes = (int)reader.Bytes("redis.request-max", 16 << 10, 64 << 20),
            UnreadMaxBytes = reader.Bytes("redis.unread-max", 64 << 10, 1 << 30),
            ScriptMemoryMaxBytes = reader.Bytes("redis.script-memory-max", 1 << 20, 1 << 30),
            ScriptInstructionsMax = reader.Number("redis.script-instructions-max", 10_000, 1_000_000_000),
        };
        var allowsPlainTcp = reader.Switch(PlainTcp);
        if (endpoint is null)
            return null;
        CheckUsers(reader, options.UsersFile);
        if (options.Tls is not null && allowsPlainTcp)
            reader.Fault(PlainTcp, "must be off with checkpoint.redis.certificate, because the endpoint then accepts only TLS");
        else if (options.Tls is not null)
            CheckCertificate(reader, tls);
        else if (!IPAddress.IsLoopback(endpoint.Address) && !allowsPlainTcp)
            reader.Fault("redis.certificate", $"must be set: {endpoint} is not a loopback address, and clients send their passwords. "
                + $"On a network that you trust, set checkpoint.{PlainTcp} = on instead");
        else if (tls.Key.Length > 0)
            reader.Fault("redis.certificate", "must be set with checkpoint.redis.key");
        return options;
    }

    public static void WarnIfUnused(Config own, List<string> warnings)
    {
        if (own.HasPath("checkpoint.redis") && !own.HasPath("checkpoint.redis.endpoint"))
            warnings.Add("the block checkpoint.redis has no effect without checkpoint.redis.endpoint");
    }

    public static void WarnIfUnencrypted(RedisOptions? options, List<string> warnings)
    {
        if (options is { Tls: null } && !IPAddress.IsLoopback(options.Endpoint.Address))
            warnings.Add($"checkpoint.{PlainTcp} is on, so Redis clients send passwords and data to {options.Endpoint} unencrypted. "
                + "Unless you trust that network, set checkpoint.redis.certificate instead");
    }

    private static DnsEndPoint? ReadAnnounced(OptionsReader reader)
    {
        var text = reader.Text("redis.announce");
        if (text.Length == 0)
            return null;

        // The scheme is unknown to Uri, so it has no default port.
        var isAddress = Uri.TryCreate($"announce://{text}", UriKind.Absolute, out var address)
            && text.AsSpan().IndexOfAny("/@?# ") < 0
            && address is { Port: not 0, HostNameType: UriHostNameType.Dns or UriHostNameType.IPv4 or UriHostNameType.IPv6 };
        if (isAddress)
            return new(address!.IdnHost, Math.Max(0, address.Port));
        reader.Fault("redis.announce", $"= {text}, must be a name or an IP address, optionally with :PORT");
        return null;
    }

    private static void CheckUsers(OptionsReader reader, string path)
    {
        try
        {
            if (path.Length == 0)
                reader.Fault(Users, "must be set with checkpoint.redis.endpoint; 'checkpoint users set' makes such a file");
            else
                UsersFile.Read(path);
        }
        catch (Exception unusable) when (UsersFile.IsUnusable(unusable))
        {
            reader.Fault(Users, $"cannot be used: {unusable.Message}");
        }
    }

    private static void CheckCertificate(OptionsReader reader, TlsOptions tls)
    {
        try
        {
            TlsCredentials.Load(tls);
        }
        catch (TlsException unusable)
        {
            reader.Fault(unusable.Setting == "certificate" ? "redis.certificate" : "redis.key", $"cannot be used: {unusable.Message}");
        }
    }
}
