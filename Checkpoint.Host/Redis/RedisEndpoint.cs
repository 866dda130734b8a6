using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Node;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Host.Redis;

/// <summary>
/// The port for Redis clients. It is bound before the host joins, since its hello names it, and opens when the host serves.
/// </summary>
internal sealed class RedisEndpoint : IDisposable
{
    /// <summary>For commands that have begun when the host is told to stop.</summary>
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(2);

    private readonly RedisOptions _options;
    private readonly Socket _socket;
    private readonly DnsEndPoint _address;
    private SocketGroup? _clients;
    private RedisServer? _server;

    /// <exception cref="StartFailedException">The port is in use.</exception>
    public RedisEndpoint(ActorSystem system, RedisOptions options)
    {
        _options = options;
        _socket = Starting(() => RedisServer.Bind(options.Endpoint));
        var certificate = options.Tls is { } tls ? Starting(() => TlsCredentials.Load(tls)) : null;
        var hostName = Cluster.Get(system).SelfAddress.Host!.Trim('[', ']');
        var bound = (IPEndPoint)_socket.LocalEndPoint!;
        _address = AnnouncedAddress.Of(options.Announced, bound, hostName, name => certificate?.IsFor(name) ?? true);
        if (certificate?.IsFor(_address.Host) == false)
            system.Log.Warning(
                "Sentinel announces this host as {0}, which checkpoint.redis.certificate does not name, so clients that check names will "
                + "refuse it: set checkpoint.redis.announce to a name of the certificate, or add this one to the certificate",
                _address.Host);
    }

    public DnsEndPoint Announced => _address;

    /// <exception cref="StartFailedException">The port or a file cannot be used.</exception>
    public RedisServer Open(CheckpointNode node, HostConfiguration configuration)
    {
        _clients = Starting(() => new SocketGroup(EventLoop.Of(node.System)));
        var server = _server = Starting(() => new RedisServer(_socket, _address, _options, new RedisHost(node, configuration, _address, _clients)));
        node.Services.Redis.Report = server.Report;
        node.Services.Redis.Refusals = server.Refusals;
        node.Services.Redis.Alarms = server.Alarms;
        node.Services.Redis.Receive = server.Receive;
        node.System.Log.Info("Redis clients are served at {0}://{1}", _options.Tls is null ? "redis" : "rediss", _socket.LocalEndPoint);
        CoordinatedShutdown.Get(node.System).AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "stop-redis", async () =>
        {
            await server.StopAsync().WaitAsync(StopPatience, node.Services.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return Akka.Done.Instance;
        });
        return server;
    }

    public void Dispose()
    {
        _server?.Dispose();
        _clients?.Dispose();
        _socket.Dispose();
    }

    private T Starting<T>(Func<T> step)
    {
        try
        {
            return step();
        }
        catch (Exception e) when (e is SocketException or TlsException or IOException)
        {
            throw new StartFailedException($"checkpoint.redis.endpoint {_options.Endpoint} cannot be opened: {e.Message}", e);
        }
    }
}
