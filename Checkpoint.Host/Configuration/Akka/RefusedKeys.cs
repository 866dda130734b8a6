using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Transport;

namespace Checkpoint.Host.Configuration;

/// <summary>Blocks that Akka knows, and that a configuration must not set. No fault repeats a value, which may be a password.</summary>
internal static class RefusedKeys
{
    public const string DotNetty = "akka.remote.dot-netty";
    public const string Sharding = "akka.cluster.sharding";

    /// <summary>Nothing reads this block, so with <c>enable-ssl = on</c> the process would run without TLS.</summary>
    public static void CheckDotNetty(Config own, List<string> faults) =>
        Refuse(own, DotNetty, $"use {SocketTransport.Section} for a host's addresses, and checkpoint.tls for TLS", faults);

    public static void CheckSharding(Config own, List<string> faults) =>
        Refuse(own, Sharding, "remove it, because the host configures Akka's sharding itself", faults);

    private static void Refuse(Config own, string block, string advice, List<string> faults) => faults.AddRange(
        ConfigKeys.Below(own, "akka")
            .Select(key => $"akka.{key}")
            .Where(key => $"{key}.".StartsWith($"{block}.", StringComparison.Ordinal))
            .Select(key => $"{key} is not supported: {advice}"));
}
