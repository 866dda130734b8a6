using Akka.Actor;
using Checkpoint.Protocol;
using Checkpoint.Transport;

namespace Checkpoint.Host.Compatibility;

/// <summary>Recognizes hosts of the first release. They know neither the handshake nor the hello in which later hosts compare their protocol versions.</summary>
/// <param name="hasHandshake">This host has a secret or TLS, so whoever admits it is of a later release.</param>
internal sealed class OlderHosts(ActorSystem system, bool hasHandshake, TimeProvider clock)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>Asks only where the knock suggests an older host, because a current one logs the question as a refused connection.</summary>
    /// <returns>Why this host cannot join the one at that address; null when no older host has answered.</returns>
    public async Task<string?> RefusalAsync(Address address, Knock knock, CancellationToken stop)
    {
        var tls = SocketTransport.Of(system)!.Tls;
        var mayBeOlder = knock.Outcome switch
        {
            KnockOutcome.Closed => true,
            KnockOutcome.Refused => tls is not null && !knock.Reason.Contains("another secret", StringComparison.Ordinal),
            KnockOutcome.Silent => tls is not null, // See ShardingProbe.Repeat.
            KnockOutcome.Admitted => !hasHandshake,
            _ => false,
        };
        return mayBeOlder && await ShardingProbe.FindsRegionAsync(address, tls?.Current, Patience, clock, stop)
            ? $"the host at {address.Host}:{address.Port} is of an older release: it speaks host protocol 1, and this host speaks {HostProtocol.Version}. "
                + "They cannot form a cluster. Save the content, stop all older hosts, and then start this one (docs/UPGRADING.md)"
            : null;
    }

    /// <summary>The same for an address that has not been knocked at.</summary>
    public async Task<string?> RefusalAsync(Address address, CancellationToken stop) =>
        await RefusalAsync(address, await SocketTransport.Of(system)!.KnockAsync(address.Host!, address.Port!.Value, Patience, stop), stop);
}
