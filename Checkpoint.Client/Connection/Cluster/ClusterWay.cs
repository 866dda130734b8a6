using Akka.Actor;

namespace Checkpoint.Client.Connection;

/// <summary>
/// How a client finds hosts through the cluster. Everything of a client that needs Akka begins here: one that has a socket loads none of it, and starts at once.
/// </summary>
internal sealed class ClusterWay
{
    private readonly CheckpointClientOptions _options;
    private readonly ClientConnection _connection;
    private readonly ConnectionSetup _setup;
    private ActorSystem? _system;

    /// <summary>Null as long as no host has made the secret, without which no actor system starts.</summary>
    private volatile Task<IActorRef>? _finder;

    /// <exception cref="ArgumentException">No actor system starts with these options.</exception>
    public ClusterWay(CheckpointClientOptions options, ClientConnection connection, ConnectionSetup setup)
    {
        (_options, _connection, _setup) = (options, connection, setup);
        if (!IsSecretAwaited)
            _finder = Task.FromResult(Begin());
    }

    private bool IsSecretAwaited => _options is { ActorSystem: null, SecretFile.Length: > 0 } && !File.Exists(_options.SecretFile);

    /// <summary>Called under the connection's lock, so a system that begins late does so elsewhere.</summary>
    public void Join(ConnectionEffect.Join join)
    {
        if (_finder is null && IsSecretAwaited)
            _connection.Unreachable(_options.SecretFile, $"there is no such file yet; a host makes it at its first start{(_options.Tls is null ? "" : ". If the hosts use TLS without a secret, leave SecretFile empty")}");
        else
            _ = JoinAsync(_finder ??= Task.Run(Begin), join);
    }

    /// <summary>They share this actor system, and add the present host, because the contact points may be gone by now.</summary>
    public CheckpointClientOptions OptionsForSecondSession() => _options with
    {
        ActorSystem = _system,
        ContactPoints = _connection.Host is { } host ? [.. _options.ContactPoints.Union([host.Address])] : _options.ContactPoints,
    };

    public async Task EndAsync()
    {
        if (_finder is { } begun)
            await ((Task)begun).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_system is null)
            return;
        if (_options.ActorSystem is null)
            await _system.Terminate().ConfigureAwait(false);
        else
            _system.Stop(await _finder!.ConfigureAwait(false));
    }

    /// <summary>What keeps a system from beginning late may pass, as what keeps hosts away does: the next attempt tries it again.</summary>
    private async Task JoinAsync(Task<IActorRef> finder, ConnectionEffect.Join join)
    {
        try
        {
            (await finder.ConfigureAwait(false)).Tell(new ClusterFinder.Find(join));
        }
        catch (ArgumentException fault)
        {
            _connection.Unreachable(_options.SecretFile, fault.Message);
            _finder = null;
        }
    }

    private IActorRef Begin()
    {
        _system = _options.ActorSystem ?? ClientSystem.Create(_options);
        if (_options.ActorSystem is not null)
            ClientSystem.Adopt(_system, _options);
        var contacts = _options.ContactPoints.Select(contact => Receptionist(_system, contact)).ToList();
        return _system.ActorOf(ClusterFinder.Props(_connection, _setup, contacts, _options.Transport));
    }

    private ActorPath Receptionist(ActorSystem system, string contact)
    {
        var (host, port) = CheckpointClientOptions.ParseContact(contact)!.Value;
        var scheme = ((ExtendedActorSystem)system).Provider.DefaultAddress.Protocol;
        return ActorPath.Parse($"{scheme}://{_options.ClusterName}@{host}:{port}/system/receptionist");
    }
}
