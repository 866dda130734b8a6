using Akka.Actor;
using Checkpoint.Transport.Secrets;

namespace Checkpoint.Client.Connection;

/// <summary>
/// For a client with neither a secret nor a certificate. A host that asks for a secret drops such a client without a reason,
/// so this asks the host, and closes the client with the reason instead of letting it retry until its timeout.
/// </summary>
internal sealed class MissingSecretCheck(ClientConnection connection, IEnumerable<ActorPath> contacts)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The latest probe of each contact point. An application's own actor system has other peers too, which are left alone.
    /// </summary>
    private readonly Dictionary<Address, Task> _probes = contacts.Select(contact => contact.Address).Distinct()
        .ToDictionary(address => address, _ => Task.CompletedTask);

    /// <summary>Call this when a connection to <paramref name="address"/> has failed. Not thread-safe.</summary>
    public void Start(Address address)
    {
        if (_probes.TryGetValue(address, out var latest) && latest.IsCompleted)
            _probes[address] = ProbeAsync(address.Host!, address.Port!.Value);
    }

    private async Task ProbeAsync(string host, int port)
    {
        if (!await SecretProbe.AsksForSecretAsync(host, port, ProbeTimeout).ConfigureAwait(false))
            return;
        connection.Deny(
            $"the host at {host}:{port} asks for the cluster's secret, and this client has none. Set the environment variable "
            + "CHECKPOINT_SECRET_FILE, or the option SecretFile, to the file of the hosts' checkpoint.secret-file");
    }
}
