using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Redis;

/// <summary>Serves checkpoints to Redis clients. docs/REDIS.md describes what they see.</summary>
public sealed class RedisServer : IDisposable
{
    internal static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(100);

    private const int ScriptThreads = 2;
    private const int TicksPerCheck = 10;

    private readonly Socket _listener;
    private readonly ConcurrentDictionary<Connection, Task> _connections = new();
    private readonly Dictionary<RedisGrant, Database> _databases = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _scripts = new(ScriptThreads);
    private readonly InterpreterPool _interpreters;

    /// <summary>Begins to accept clients.</summary>
    /// <param name="listener">From <see cref="Bind"/>. The server takes it over.</param>
    /// <param name="address">Where clients reach it.</param>
    /// <exception cref="TlsException">The certificate cannot be used.</exception>
    /// <exception cref="SocketException">The port is in use.</exception>
    public RedisServer(Socket listener, DnsEndPoint address, RedisOptions options, IRedisHost host)
    {
        (_listener, Address, Options, Host) = (listener, address, options, host);
        Tls = options.Tls is { } tls ? new(tls, host.Warn) : null;
        _interpreters = new(options, host.Clock);
        Buffers = new(host.InFlightMaxBytes);
        Accounts = new(options.UsersFile, host, _interpreters, Counters);
        Sentinel = new(host, address);
        Accounts.Reload();
        Sentinel.Update();
        listener.Listen();
        _ = Task.Run(() => RepeatAsync(AcceptAsync));
        _ = Task.Run(() => RepeatAsync(TickAsync));
    }

    public RedisCounters Counters { get; } = new();

    /// <summary>Null without TLS.</summary>
    public TlsSource? Tls { get; }

    /// <summary>Clients load their scripts again when it changes.</summary>
    internal string RunId { get; } = RandomNumberGenerator.GetHexString(40, lowercase: true);

    internal DnsEndPoint Address { get; }

    internal RedisOptions Options { get; }

    internal IRedisHost Host { get; }

    internal BufferBudget Buffers { get; }

    internal Accounts Accounts { get; }

    internal Sentinel Sentinel { get; }

    /// <summary>Takes the port. Clients are refused until a server has the socket, so they try another host.</summary>
    /// <exception cref="SocketException">The port is in use.</exception>
    public static Socket Bind(IPEndPoint endpoint)
    {
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endpoint.Address.Equals(IPAddress.IPv6Any))
                socket.DualMode = true;
            socket.Bind(endpoint);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Reads no more commands, and ends when those that have begun are answered.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        _listener.Dispose();
        await Task.WhenAll(_connections.Values);
    }

    public void Dispose()
    {
        _stop.Cancel();
        _listener.Dispose();
        foreach (var connection in _connections.Keys)
            connection.Dispose();
        _ = Task.WhenAll(_connections.Values).ContinueWith(_ => _interpreters.Dispose(), TaskScheduler.Default);
    }

    internal Database DatabaseOf(RedisGrant grant)
    {
        lock (_databases)
            return _databases.GetValueOrDefault(grant) ?? (_databases[grant] = new(grant, Host, Options.Timeout, _scripts, Counters));
    }

    internal void OnDropped(string why)
    {
        Counters.Add(RedisCount.Dropped);
        Host.Warn($"a Redis connection was closed: {why}");
    }

    private async Task RepeatAsync(Func<long, Task> step)
    {
        for (var number = 1L; !_stop.IsCancellationRequested; number++)
        {
            try
            {
                await step(number);
            }
            catch (Exception) when (_stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure) // Such as a lack of descriptors, which may pass.
            {
                Host.Warn($"the Redis server goes on after an error: {failure.Message}");
                await Task.Delay(TickInterval, Host.Clock);
            }
        }
    }

    private async Task AcceptAsync(long id)
    {
        var socket = await _listener.AcceptAsync(_stop.Token);
        if (Counters[RedisCount.Connections] >= Options.ConnectionsMax)
        {
            if (Tls is null)
                socket.Send("-ERR max number of clients reached\r\n"u8, SocketFlags.None, out _);
            socket.Dispose();
            OnDropped($"checkpoint.redis.connections-max = {Options.ConnectionsMax} is reached");
            return;
        }

        _ = ServeAsync(new Connection(this, socket, id));
    }

    private async Task ServeAsync(Connection connection)
    {
        Counters.Add(RedisCount.Connections);
        try
        {
            await (_connections[connection] = Task.Run(() => connection.RunAsync(_stop.Token)));
        }
        catch (Exception bug)
        {
            Host.Warn($"a Redis connection failed: {bug}");
        }
        finally
        {
            _connections.TryRemove(connection, out _);
            Counters.Add(RedisCount.Connections, -1);
        }
    }

    private async Task TickAsync(long tick)
    {
        await Task.Delay(TickInterval, Host.Clock, _stop.Token);
        if (Sentinel.Update() is { } change)
            foreach (var (connection, _) in _connections)
                connection.Publish(Sentinel.Channel, change);
        if (tick % TicksPerCheck != 0)
            return;
        Accounts.Reload();
        foreach (var (connection, _) in _connections)
            connection.Check(Host.Clock.GetTimestamp());
        CheckDatabases();
    }

    private void CheckDatabases()
    {
        lock (_databases)
        {
            var granted = Accounts.Grants.ToHashSet();
            foreach (var (grant, database) in _databases)
            {
                if (granted.Contains(grant))
                    database.Check();
                else
                    database.Close();
            }
        }
    }
}
