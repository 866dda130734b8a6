using Akka.Actor;
using Checkpoint.Transport;

namespace Checkpoint.Client.Connection;

/// <summary>For a client that has never had a session. When every contact point that answers refuses it, this closes the client with the reason.</summary>
internal sealed class WrongCredentialsCheck(ClientConnection connection, SocketTransport transport, IReadOnlyList<ActorPath> contacts)
{
    /// <summary>A host that stops ends handshakes too, but not again and again.</summary>
    private const int TimesSure = 3;

    private static readonly TimeSpan KnockTimeout = TimeSpan.FromSeconds(2);

    private Task _check = Task.CompletedTask;

    /// <summary>Call this when a connection has failed. Not thread-safe.</summary>
    public void Start()
    {
        if (_check.IsCompleted)
            _check = CheckAsync();
    }

    private async Task CheckAsync()
    {
        var knocks = await Task.WhenAll(contacts.Select(contact => KnockAsync(contact.Address))).ConfigureAwait(false);
        var refusing = Array.FindIndex(knocks, knock => knock.Outcome == KnockOutcome.Refused);
        if (refusing < 0 || knocks.Any(knock => knock.Outcome is KnockOutcome.Admitted or KnockOutcome.Silent))
            return;
        var address = contacts[refusing].Address;
        connection.Deny(
            $"the host at {address.Host}:{address.Port} and this client refuse each other: {knocks[refusing].Reason.TrimEnd('.')}. "
            + "The option SecretFile must name the hosts' secret, and Tls a valid certificate from their authority");
    }

    private async Task<Knock> KnockAsync(Address address)
    {
        for (var times = 1; ; times++)
        {
            var knock = await transport.KnockAsync(address.Host!, address.Port!.Value, KnockTimeout, CancellationToken.None).ConfigureAwait(false);
            if (knock.Outcome != KnockOutcome.Refused || times == TimesSure)
                return knock;
        }
    }
}
