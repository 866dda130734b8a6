using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Transport;

namespace Checkpoint.Host.Configuration;

/// <summary>The keys that a host, a relay and a mirror all refuse. No fault repeats a value, which may be a password.</summary>
internal static class RefusedKeys
{
    /// <summary>Nothing reads this block, so with <c>enable-ssl = on</c> the process would run without TLS.</summary>
    public static void CheckDotNetty(Config own, List<string> faults) => faults.AddRange(
        ConfigKeys.Below(own, "akka")
            .Select(key => $"akka.{key}")
            .Where(IsDotNetty)
            .Select(key => $"{key} is not supported: use {SocketTransport.Section} for a host's addresses, and checkpoint.tls for TLS"));

    public static bool IsDotNetty(string key) => $"{key}.".StartsWith("akka.remote.dot-netty.", StringComparison.Ordinal);
}
