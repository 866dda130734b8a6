using Akka.Actor;
using Akka.Configuration;

namespace Checkpoint.Client.Connection;

/// <summary>
/// How a client finds hosts through the cluster. Everything of a client that needs Akka begins here: one that has a socket loads none of it, and starts at once.
/// </summary>
internal sealed class ClusterWay
{
    private readonly CheckpointClientOptions _options;
    private readonly ClientConnection _connection;
    private readonly ConnectionSetup _setup;
    private readonly Config _inherited;
    private readonly bool _usesOwnSecret;
    private ActorSystem? _system;
    private ContactBook? _contacts;

    /// <summary>The application's system, until it has shut down. The client then goes on in one of its own.</summary>
    private ActorSystem? _borrowed;

    /// <summary>The finder in the application's system has stopped, and the next attempt replaces it.</summary>
    private bool _isFinderGone;

    /// <summary>Null as long as no host has made the secret, without which no actor system starts.</summary>
    private volatile Task<IActorRef>? _finder;

    /// <exception cref="ArgumentException">No actor system starts with these options.</exception>
    public ClusterWay(CheckpointClientOptions options, ClientConnection connection, ConnectionSetup setup)
    {
        (_options, _connection, _setup) = (options, connection, setup);
        _inherited = ApplicationSystem.SettingsOf(options);
        _borrowed = ApplicationSystem.IsUsable(options) ? options.ActorSystem : null;
        _usesOwnSecret = _borrowed is null && options.SecretFile.Length > 0;
        if (!IsSecretAwaited)
            _finder = Task.FromResult(Begin());
    }

    private bool IsSecretAwaited => _usesOwnSecret && !File.Exists(_options.SecretFile);

    /// <summary>Called under the connection's lock, so a system that begins late does so elsewhere.</summary>
    public void Join(ConnectionEffect.Join join)
    {
        if (Interlocked.Exchange(ref _isFinderGone, false))
            (_borrowed, _finder) = (null, null);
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
        if (_system != _options.ActorSystem)
            await _system.Terminate().ConfigureAwait(false);
        else if (_finder is { IsCompletedSuccessfully: true } finder)
            _system.Stop(await finder.ConfigureAwait(false));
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
        if (_borrowed is { } borrowed)
        {
            ClientSystem.Adopt(borrowed, _options);
            try
            {
                return StartFinder(borrowed, () => OnBorrowedEnded(borrowed));
            }
            catch (InvalidOperationException) when (IsShuttingDown(borrowed))
            {
                _borrowed = null; // It has shut down already, and starts no actor.
            }
        }

        return StartFinder(ClientSystem.Create(_options, _inherited), Close);
    }

    /// <summary>A system actor outlives the application's actors, which may save while they stop.</summary>
    private IActorRef StartFinder(ActorSystem system, Action stopped)
    {
        _system = system;
        _contacts ??= new ContactBook([.. _options.ContactPoints.Select(contact => Receptionist(system, contact))]);
        var props = ClusterFinder.Props(_connection, _setup, _contacts, _options.Transport, stopped);
        return ((ExtendedActorSystem)system).SystemActorOf(props, $"checkpoint-client-{Guid.NewGuid():N}");
    }

    /// <summary>After an orderly shutdown the application's other services may still save. An abort ends the client too.</summary>
    private void OnBorrowedEnded(ActorSystem borrowed)
    {
        if (IsShuttingDown(borrowed))
            Volatile.Write(ref _isFinderGone, true);
        else
            Close();
    }

    /// <summary>It does not start the extension, which would add its hook to the application's exit.</summary>
    private static bool IsShuttingDown(ActorSystem system) =>
        system.TryGetExtension<CoordinatedShutdown>(out var shutdown) && shutdown.ShutdownReason is not null;

    private void Close() => _connection.Close("the client's actor system has ended");

    private ActorPath Receptionist(ActorSystem system, string contact)
    {
        var (host, port) = CheckpointClientOptions.ParseContact(contact)!.Value;
        var scheme = ((ExtendedActorSystem)system).Provider.DefaultAddress.Protocol;
        return ActorPath.Parse($"{scheme}://{_options.ClusterName}@{host}:{port}/system/receptionist");
    }
}
