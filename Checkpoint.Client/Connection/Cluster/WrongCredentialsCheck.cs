using Akka.Actor;
using Checkpoint.Transport;

namespace Checkpoint.Client.Connection;

/// <summary>
/// For a client that has never had a session. When every contact point that answers refuses it, this closes the client with the reason.
/// </summary>
internal sealed class WrongCredentialsCheck(ClientConnection connection, SocketTransport transport, IReadOnlyList<ActorPath> contacts)
{
    /// <summary>A stopping host also aborts handshakes, but not this many in a row.</summary>
    private const int ProbesToConfirm = 3;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    private Task _check = Task.CompletedTask;

    /// <summary>Call this when a connection has failed. Not thread-safe.</summary>
    public void Start()
    {
        if (_check.IsCompleted)
            _check = CheckAsync();
    }

    private async Task CheckAsync()
    {
        var probes = await Task.WhenAll(contacts.Select(contact => ProbeAsync(contact.Address))).ConfigureAwait(false);
        var refusing = Array.FindIndex(probes, probe => probe.Outcome == ProbeOutcome.Refused);
        if (refusing < 0 || probes.Any(probe => probe.Outcome is ProbeOutcome.Admitted or ProbeOutcome.Silent))
            return;
        var address = contacts[refusing].Address;
        connection.Deny(
            $"the host at {address.Host}:{address.Port} and this client refuse each other: {probes[refusing].Reason.TrimEnd('.')}. "
            + "The option SecretFile must name the hosts' secret, and Tls a valid certificate from their authority");
    }

    private async Task<ConnectionProbe> ProbeAsync(Address address)
    {
        for (var times = 1; ; times++)
        {
            var probe = await transport.ProbeAsync(address.Host!, address.Port!.Value, ProbeTimeout, CancellationToken.None)
                .ConfigureAwait(false);
            if (probe.Outcome != ProbeOutcome.Refused || times == ProbesToConfirm)
                return probe;
        }
    }
}
