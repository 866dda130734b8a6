using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Redis;

/// <summary>Serves checkpoints to Redis clients. docs/REDIS.md describes what they see.</summary>
public sealed class RedisServer : IDisposable
{
    internal static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(100);

    private const int ScriptThreads = 2;
    private const int TicksPerCheck = 10;

    /// <summary>At the limit, a connection that has not logged in for this long gives its place to a new one.</summary>
    private static readonly TimeSpan LoginTime = TimeSpan.FromMilliseconds(200);

    private readonly Socket _listener;
    private readonly ConcurrentDictionary<Connection, Task> _connections = new();
    private readonly Dictionary<RedisGrant, Database> _databases = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _scripts = new(ScriptThreads);
    private readonly InterpreterPool _interpreters;
    private readonly MajorityWatch _majority;

    /// <summary>The alarms that are in the log and have not ended.</summary>
    private HashSet<(string Database, string Limit)> _logged = [];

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
        _majority = new(host);
        Buffers = new(host.InFlightMaxBytes);
        Accounts = new(options.UsersFile, host, _interpreters, Counters);
        Logins = new(Accounts, host, Counters);
        Subscribers = new(host);
        _stop.Token.Register(Subscribers.Stop);
        Feeds = new(host, _majority, Subscribers, options.Timeout);
        UserConnections = new(options.ConnectionsMax);
        StartedAt = host.Clock.GetTimestamp();
        Sentinel = new(host, address);
        Accounts.Reload();
        Sentinel.Update();
        listener.Listen();
        _ = Task.Run(() => RepeatAsync(AcceptAsync));
        _ = Task.Run(() => RepeatAsync(TickAsync));
    }

    public RedisCounters Counters { get; } = new();

    /// <summary>As of the last second.</summary>
    public IReadOnlyList<DatabaseFill> Fills { get; private set; } = [];

    /// <summary>Whether Sentinel sends clients here. This host then becomes the primary of the databases that they write.</summary>
    public bool IsPrimary => Sentinel.NamesThisHost && !_stop.IsCancellationRequested;

    /// <summary>Null without TLS.</summary>
    internal TlsSource? Tls { get; }

    /// <inheritdoc cref="Accounts.Digest"/>
    public ulong UsersDigest => Accounts.Digest;

    /// <summary>Clients load their scripts again when it changes.</summary>
    internal string RunId { get; } = RandomNumberGenerator.GetHexString(40, lowercase: true);

    internal DnsEndPoint Address { get; }

    internal RedisOptions Options { get; }

    internal IRedisHost Host { get; }

    internal BufferBudget Buffers { get; }

    internal Accounts Accounts { get; }

    internal Sentinel Sentinel { get; }

    internal Logins Logins { get; }

    internal SubscriberCounts Subscribers { get; }

    internal Feeds Feeds { get; }

    internal UserConnections UserConnections { get; }

    /// <summary>A timestamp of the host's clock.</summary>
    internal long StartedAt { get; }

    internal IEnumerable<Connection> Connections => _connections.Select(pair => pair.Key);

    private IEnumerable<DatabaseFill> NearlyFull => Fills.Where(fill => fill.Ratio >= RedisKeys.WarningRatio);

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

    /// <summary>For operators.</summary>
    public SessionProtocol.NodeRedis Report()
    {
        var accounts = Accounts.All.OrderBy(account => account.Name, StringComparer.Ordinal).ToList();
        var buffered = Connections.ToLookup(connection => connection.Buffers.User, connection => connection.Buffers.Bytes);
        var users = accounts.ConvertAll(account =>
        {
            var (median, p99) = Host.LatencyOf(account.Name);
            return new SessionProtocol.RedisUserRow(
                account.Name, UserConnections.Of(account.Name), buffered[account.Name].Sum(), account.Activity[UserCount.Commands], median, p99);
        });
        return new(users, [.. accounts.SelectMany(DatabasesOf)]);
    }

    /// <inheritdoc cref="Report"/>
    public SessionProtocol.RedisRefusals Refusals() =>
        new([.. Accounts.All.OrderBy(account => account.Name, StringComparer.Ordinal).SelectMany(account => account.Activity.Refusals.Rows())]);

    /// <inheritdoc cref="Report"/>
    public IEnumerable<Alarm> Alarms() => NearlyFull.Select(fill => fill.Alarm);

    /// <summary>How many connections of each user wait in a blocking command.</summary>
    public Dictionary<string, int> BlockedClients()
    {
        var blocked = Connections.Where(connection => connection.Client.Blocker.IsBlocked).CountBy(connection => connection.Buffers.User).ToDictionary();
        return Accounts.All.ToDictionary(account => account.Name, account => blocked.GetValueOrDefault(account.Name));
    }

    /// <summary>It throws nothing, because the host cannot go on without the actor that calls it.</summary>
    public void Receive(PeerMessage.ForRedis message)
    {
        try
        {
            Dispatch(message);
        }
        catch (Exception bug) // Senders expect that a message may get lost.
        {
            Host.ReportBug($"the Redis server has dropped a {message.GetType().Name} message", bug);
        }
    }

    public void Dispose()
    {
        _stop.Cancel();
        _listener.Dispose();
        foreach (var connection in _connections.Keys)
            connection.Dispose();
        Feeds.EndAll();
        _interpreters.Dispose();
    }

    internal Database DatabaseOf(RedisGrant grant)
    {
        lock (_databases)
        {
            if (_databases.TryGetValue(grant, out var known))
                return known;
            var memory = new MemoryGuard(grant, Host, () => Accounts.LimitOf(grant), Options.Timeout);
            var database = new Database(grant, Host, _majority, Options.Timeout, _scripts, Counters, memory);
            _databases[grant] = database;
            return database;
        }
    }

    /// <summary>Those of a user's databases that exist.</summary>
    internal IEnumerable<SessionProtocol.RedisDatabaseRow> DatabasesOf(Account account)
    {
        foreach (var (number, grant) in account.Grants.Index())
        {
            if (Host.UsageOf(grant.Checkpoint) is not { } usage)
                continue;
            var limit = Accounts.LimitOf(grant);
            yield return new(account.Name, number, grant.Name, usage, limit?.MaxBytes ?? 0, limit?.IsCache == true, EvictedOf(grant));
        }
    }

    /// <param name="whose">It has no port, because the log merges equal lines.</param>
    internal void OnDropped(string whose, string why)
    {
        Counters.Add(RedisCount.Dropped);
        Host.Warn($"a Redis connection {whose} was closed: {why}");
    }

    private Handled Dispatch(PeerMessage.ForRedis message) => message switch
    {
        PeerMessage.CloseUnused close => TakeCloseUnused(close),
        PeerMessage.Subscribers counts => TakeSubscribers(counts),
        PeerMessage.SubscribersConfirmed confirmed => TakeSubscribersConfirmed(confirmed),
        PeerMessage.TurnWanted turn => TakeTurnWanted(turn),
    };

    private Handled TakeCloseUnused(PeerMessage.CloseUnused close)
    {
        CloseUnused(close.Name);
        return Handled.Yes;
    }

    private Handled TakeSubscribers(PeerMessage.Subscribers counts)
    {
        Subscribers.Receive(counts);
        return Handled.Yes;
    }

    private Handled TakeSubscribersConfirmed(PeerMessage.SubscribersConfirmed confirmed)
    {
        Subscribers.Receive(confirmed);
        return Handled.Yes;
    }

    private Handled TakeTurnWanted(PeerMessage.TurnWanted turn)
    {
        DatabasesNamed(turn.Name).ForEach(database => database.OnTurnAsked(turn.Key, turn.Losses));
        return Handled.Yes;
    }

    /// <summary>Closes a checkpoint unless a client has selected it. The next command would open it again.</summary>
    private void CloseUnused(CheckpointName name)
    {
        if (!Connections.Any(connection => connection.Client.Selection.Grant?.Checkpoint.Equals(name) == true))
            DatabasesNamed(name).ForEach(database => database.Close());
    }

    private List<Database> DatabasesNamed(CheckpointName name)
    {
        lock (_databases)
            return [.. _databases.Where(pair => pair.Key.Checkpoint.Equals(name)).Select(pair => pair.Value)];
    }

    private long EvictedOf(RedisGrant grant)
    {
        lock (_databases)
            return _databases.GetValueOrDefault(grant with { MayWrite = true })?.Evicted ?? 0;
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
        if (_majority.IsCutOff)
        {
            TurnAway(socket, MajorityWatch.Refusal);
            return;
        }

        var hasPlace = Counters[RedisCount.Connections] < Options.ConnectionsMax || TryMakePlace();
        if (hasPlace)
        {
            _ = ServeAsync(new Connection(this, socket, id));
            return;
        }

        OnDropped($"from {((IPEndPoint)socket.RemoteEndPoint!).Address}", LimitText());
        TurnAway(socket, Client.TooManyClients);
    }

    private string LimitText() => $"checkpoint.redis.connections-max = {Options.ConnectionsMax} is reached"
        + (UserConnections.Largest is { } user ? $", and the user {user} holds most of them" : "");

    /// <summary>Connections that never log in must not take the places that are kept for each user.</summary>
    private bool TryMakePlace()
    {
        var oldest = Connections
            .Where(one => one.Client.Account is null && !one.Buffers.IsClosed)
            .MinBy(one => one.Client.Login.AnonymousSince);
        if (oldest is null || Host.Clock.GetElapsedTime(oldest.Client.Login.AnonymousSince) < LoginTime)
            return false;
        OnDropped(oldest.Client.Whose, $"it has not logged in, and {LimitText()}");
        oldest.Dispose();
        return true;
    }

    private void TurnAway(Socket socket, string error)
    {
        if (Tls is null)
            socket.Send(Encoding.ASCII.GetBytes($"-{error}\r\n"), SocketFlags.None, out _);
        socket.Dispose();
    }

    private async Task ServeAsync(Connection connection)
    {
        Counters.Add(RedisCount.Connections);

        // It is listed before it runs, so that no client is answered and yet missing from CLIENT LIST or from an event.
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _connections[connection] = ended.Task;
        try
        {
            await Task.Run(() => connection.RunAsync(_stop.Token));
        }
        catch (Exception bug)
        {
            Host.Warn($"a Redis connection failed: {bug}");
        }
        finally
        {
            _connections.TryRemove(connection, out _);
            Counters.Add(RedisCount.Connections, -1);
            ended.SetResult();
        }
    }

    private async Task TickAsync(long tick)
    {
        await Task.Delay(TickInterval, Host.Clock, _stop.Token);
        foreach (var (channel, message) in Sentinel.Update())
            foreach (var (connection, _) in _connections)
                connection.Publish(channel, message);
        CheckMajority();
        Subscribers.Tick();
        if (tick % TicksPerCheck != 0)
            return;
        Accounts.Reload();
        foreach (var (connection, _) in _connections)
            connection.Check(Host.Clock.GetTimestamp());
        CheckDatabases();
        CheckMemory();
        Feeds.Check();
    }

    /// <summary>A client would stay with a host that is cut off for as long as its connection is open.</summary>
    private void CheckMajority()
    {
        var wasCutOff = _majority.IsCutOff;
        _majority.Update();
        if (!_majority.IsCutOff)
            return;
        if (!wasCutOff)
            Host.Warn("Redis connections are closed and refused until this host reaches a majority of the hosts again");
        foreach (var (connection, _) in _connections)
            connection.Close();
    }

    private void CheckMemory()
    {
        List<SessionProtocol.RedisDatabaseRow> all = [];
        foreach (var account in Accounts.All.OrderBy(account => account.Name, StringComparer.Ordinal))
        {
            var own = DatabasesOf(account).DistinctBy(database => database.Name).ToList();
            account.Activity.PeakBytes = Math.Max(account.Activity.PeakBytes, own.Sum(database => database.Usage.Bytes));
            all.AddRange(own);
        }

        Fills = [.. DatabaseFill.Of(Host, [.. all.DistinctBy(database => database.Name)])];
        foreach (var fill in NearlyFull.Where(fill => !_logged.Contains((fill.Database.Name, fill.Limit))))
            Host.Warn($"{fill.Alarm.What}. Next: {fill.Alarm.Advice}");
        _logged = [.. NearlyFull.Select(fill => (fill.Database.Name, fill.Limit))];
    }

    private void CheckDatabases()
    {
        lock (_databases)
        {
            var granted = Accounts.All.SelectMany(account => account.Grants).ToHashSet();

            // A cache is trimmed even if no client has selected it.
            foreach (var grant in granted.Where(grant => Accounts.LimitOf(grant) is { IsCache: true }))
                DatabaseOf(grant);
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
