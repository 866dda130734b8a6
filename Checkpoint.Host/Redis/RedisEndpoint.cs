using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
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
    private RedisServer? _server;

    /// <exception cref="StartFailedException">The port is in use.</exception>
    public RedisEndpoint(ActorSystem system, RedisOptions options)
    {
        _options = options;
        _socket = Starting(() => RedisServer.Bind(options.Endpoint));
        var bound = (IPEndPoint)_socket.LocalEndPoint!;
        var isAny = bound.Address.Equals(IPAddress.Any) || bound.Address.Equals(IPAddress.IPv6Any);
        _address = new(isAny ? Cluster.Get(system).SelfAddress.Host!.Trim('[', ']') : $"{bound.Address}", bound.Port);
    }

    public HostLimit Told => RedisHost.Told(_address);

    /// <exception cref="StartFailedException">The port or a file cannot be used.</exception>
    public RedisServer Open(CheckpointNode node, HostConfiguration configuration)
    {
        var server = _server = Starting(() => new RedisServer(_socket, _address, _options, new RedisHost(node, configuration, _address)));
        node.System.Log.Info("Redis clients are served at {0}://{1}", _options.Tls is null ? "redis" : "rediss", _socket.LocalEndPoint);
        CoordinatedShutdown.Get(node.System).AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "stop-redis", async () =>
        {
            await Task.WhenAny(server.StopAsync(), Task.Delay(StopPatience, node.Services.Clock));
            return Akka.Done.Instance;
        });
        return server;
    }

    public void Dispose()
    {
        _server?.Dispose();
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
