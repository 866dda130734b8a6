using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Transport;
using Checkpoint.Transport.Connections;
using Checkpoint.Transport.Inbound;
using Checkpoint.Transport.Links;
using Checkpoint.Transport.Secrets;
using Checkpoint.Transport.Tcp;
using Checkpoint.Transport.Threads;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Transport;

/// <summary>
/// Akka.Remote over sockets, plain or with mutual TLS. Its frames and address schemes are those of Akka.NET's own TCP transport, so members
/// with either form one cluster. A connection that fails, in its handshake or later, costs that association, is told once a minute, and does
/// nothing else: no system is ended for it. Its keys are in reference.conf.
/// <code>
/// akka.remote {
///   enabled-transports = ["akka.remote.checkpoint-tcp"]
///   checkpoint-tcp.transport-class = "Checkpoint.Transport.SocketTransport, Checkpoint.Transport"
///   checkpoint-tcp.hostname = "127.0.0.1"
/// }
/// </code>
/// </summary>
internal sealed class SocketTransport : Akka.Remote.Transport.Transport
{
    /// <summary>Where its keys stand; <c>akka.remote.enabled-transports</c> names it.</summary>
    public const string Section = SocketTransportOptions.Section;

    /// <summary>The public host name of a system that only opens connections. No other system tries to connect to it.</summary>
    internal const string UnreachableName = "unreachable.invalid";

    /// <summary>Beside those of accepted connections: for the listeners, and for connections to other systems.</summary>
    private const int OutboundThreadsMax = 1024;

    private static readonly WorkerTimers OwnTimers = new(TimeProvider.System);

    /// <summary>Akka makes its transports itself, wraps them in others and keeps them to itself.</summary>
    private static readonly ConditionalWeakTable<ActorSystem, SocketTransport> Running = [];

    private readonly SocketTransportOptions _options;
    private readonly ILoggingAdapter _logger;
    private readonly TimeProvider _clock = TimeProvider.System;

    /// <summary>Null: connections share the thread pool.</summary>
    private readonly WorkerThreads? _threads;
    private readonly Security _security;
    private readonly InboundRules? _rules;
    private readonly OncePerMinute _lines;
    private readonly Handshakes _handshakes;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource<IAssociationEventListener> _listenerPromise = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<SocketAssociation, Task> _associations = new(ReferenceEqualityComparer.Instance); // Akka's compare by address.
    private readonly PeerNames _names = new();
    private readonly ConnectionAcceptor _acceptor;
    private readonly Lock _starting = new();
    private Listener? _listener;
    private Address? _local;
    private int _inbound;
    private bool _isDown;

    /// <summary>Akka finds and calls it by reflection, with exactly these types.</summary>
    /// <exception cref="ConfigurationException">Every fault of the section.</exception>
    /// <exception cref="TlsException">The certificates cannot be used.</exception>
    /// <exception cref="IOException">The file of the secret cannot be used.</exception>
    public SocketTransport(ActorSystem system, Config config)
    {
        (System, Config) = (system, config);
        _options = SocketTransportOptions.Of(config.WithFallback(SocketTransportOptions.Reference));
        if (_options.HasOwnThreads)
            (_clock, _threads) = (OwnTimers, new("akka connection", (2 * _options.ConnectionsMax) + _options.Connections.HandshakesMax + OutboundThreadsMax));
        _logger = Logging.GetLogger(system, this);
        _rules = system.Settings.Setup.Get<InboundRules>() is { HasValue: true } rules ? rules.Value : null;
        _lines = new OncePerMinute(_clock);
        _handshakes = new Handshakes(_options.Connections.HandshakesMax, _options.Connections.HandshakeTimeout, _clock);
        Tls = _options.Tls is null ? null : new TlsSource(_options.Tls, Say);
        _security = new Security(Tls, Secret(_options), _options.Role);
        _acceptor = new ConnectionAcceptor(_security, _options.Connections, _threads, _clock);
        SchemeIdentifier = Tls is null ? "tcp" : "ssl.tcp";
        MaximumPayloadBytes = _options.Connections.FrameMaxBytes;
        Running.AddOrUpdate(system, this);
    }

    /// <summary>Null: plain.</summary>
    public TlsSource? Tls { get; }

    /// <summary>Whether it has a secret or a certificate to show.</summary>
    public bool HasCredentials => _security.Secret is not null || Tls is not null;

    /// <summary>That of a running system, or null when it has another.</summary>
    public static SocketTransport? Of(ActorSystem system) => Running.TryGetValue(system, out var transport) ? transport : null;

    /// <inheritdoc/>
    public override bool IsResponsibleFor(Address remote) => true;

    /// <inheritdoc/>
    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var addresses = await ResolveAsync(_options.Hostname).ConfigureAwait(false);
        _listener = new Listener(new IPEndPoint(addresses[0], _options.Port), _clock, _threads);
        _local = new Address(SchemeIdentifier, System.Name, _options.PublicHostname, _options.PublicPort > 0 ? _options.PublicPort : _listener.Port);
        LateAssociations.Begin((ExtendedActorSystem)System);
        _ = StartAsync(() => ServeAsync(_listener, _local));
        return (_local, _listenerPromise);
    }

    /// <summary>Connections of the system's own beside remoting's, by the same rules.</summary>
    /// <param name="port">To listen on; 0: a free one.</param>
    /// <exception cref="SocketException">The port is in use.</exception>
    public async Task<LinkSockets> ListenForLinksAsync(int port) => new(
        await ListenAsync(port, "link").ConfigureAwait(false),
        (host, to) => Connect(host, to, _options.Connections.HandshakeTimeout),
        _options.Connections.FrameMaxBytes);

    /// <inheritdoc cref="ListenForLinksAsync"/>
    /// <param name="kind">What connects there, for the log.</param>
    public async Task<ThreadSockets> ListenAsync(int port, string kind)
    {
        var addresses = await ResolveAsync(_options.Hostname).ConfigureAwait(false);
        return new ThreadSockets(new Listener(new IPEndPoint(addresses[0], port), _clock, _threads), _security, _options.Connections, _clock, kind, Say);
    }

    /// <summary>Connections to the remoting port that begin with the gateway's preamble.</summary>
    /// <param name="kind">What connects there, for the log.</param>
    public ThreadSockets ShareRemotingPort(string kind) => _acceptor.Gateway = new ThreadSockets(null, _security, _options.Connections, _clock, kind, Say);

    /// <summary>To such a port of another system. Blocks until both sides know each other.</summary>
    /// <param name="limit">For that, and for all that is read and written until <see cref="ThreadSocket.EndLimit"/>.</param>
    /// <exception cref="Exception">Of <see cref="ThreadSocket.Ends"/>: there is no connection.</exception>
    public ThreadSocket Connect(string host, int port, TimeSpan limit) => ThreadSocket.Connect(_security, host, port, limit, _clock);

    /// <summary>Connects to another system's remoting port, proves the secret and the certificate, and closes. Akka hears nothing of it, on either side.</summary>
    /// <param name="limit">For the connection and the handshake together.</param>
    public async Task<ConnectionProbe> ProbeAsync(string host, int port, TimeSpan limit, CancellationToken stop)
    {
        using var late = new CancellationTokenSource(limit, _clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, stop);
        ReadTrackingStream? heard = null;
        try
        {
            using var socket = await TcpConnector.ConnectAsync(host, port, either.Token).ConfigureAwait(false);
            if (Equals(socket.LocalEndPoint, socket.RemoteEndPoint)) // TCP can connect a socket to itself, where nobody listens.
                return new ConnectionProbe(ProbeOutcome.Absent, "connection refused");
            heard = new ReadTrackingStream(socket);
            var (stream, _) = await _security.AsClientAsync(socket, host, either.Token, heard).ConfigureAwait(false);
            await stream.DisposeAsync().ConfigureAwait(false);
            return new ConnectionProbe(ProbeOutcome.Admitted);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.TooManyOpenSockets or SocketError.NoBufferSpaceAvailable)
        {
            throw; // This process could make no socket, which says nothing about the other side.
        }
        catch (Exception e) when (Fails(e) && !stop.IsCancellationRequested)
        {
            var outcome = heard is null ? ProbeOutcome.Absent
                : late.IsCancellationRequested ? ProbeOutcome.Silent
                : heard.HasReceived ? ProbeOutcome.Refused
                : ProbeOutcome.Closed;
            return new ConnectionProbe(outcome, Told(e));
        }
    }

    /// <summary>The address that the system at <paramref name="remote"/> gave as its own when it was last connected to. Akka delivers only to that one.</summary>
    public Address OwnNameOf(Address remote) =>
        (remote.Host, remote.Port) is ({ } host, { } port) && _names.OwnNameOf((host, port)) is var own ? remote.WithHost(own.Host).WithPort(own.Port) : remote;

    /// <summary>The alias or forwarded port by which a client reaches the system of that name; null when it connects to the name itself.</summary>
    public (string Host, int Port)? RouteTo(string host, int port) => _options.Role == Role.Client ? _names.RouteTo((host, port)) : null;

    /// <exception cref="InvalidAssociationException">Without an inner exception: Akka would log its whole stack at each attempt.</exception>
    public override Task<AssociationHandle> Associate(Address remote) => _threads?.RunAsync(() => AssociateAsync(remote)).Unwrap() ?? AssociateAsync(remote);

    /// <summary>Sends what waits, ends every connection, and does not fail; also when it is called again.</summary>
    public override async Task<bool> Shutdown()
    {
        lock (_starting)
            _isDown = true;
        _listener?.Dispose();
        _listenerPromise.TrySetCanceled();
        await _stop.CancelAsync().ConfigureAwait(false);
        var running = _associations.ToArray();
        foreach (var (association, _) in running)
            association.Close();
        var all = Task.WhenAll(running.Select(one => one.Value));
        await Task.WhenAny(all, Task.Delay(_options.Connections.CloseTimeout, _clock)).ConfigureAwait(false);
        foreach (var (association, _) in running)
            association.Abort();
        await all.ConfigureAwait(false);
        return true;
    }

    /// <summary>A host makes it: what another process made might be closed to the hosts.</summary>
    private static SharedSecret? Secret(SocketTransportOptions options)
    {
        if (options.SecretFile.Length == 0)
            return null;
        return options.Role == Role.Host && !OperatingSystem.IsWindows() ? SecretFile.ReadOrMake(options.SecretFile) : SecretFile.Read(options.SecretFile);
    }

    private static async Task<IPAddress[]> ResolveAsync(string name)
    {
        if (IPAddress.TryParse(name.Trim('[', ']'), out var address))
            return [address];
        // As clients reach a name: by its first address.
        return await Dns.GetHostAddressesAsync(name).ConfigureAwait(false);
    }

    private async Task<AssociationHandle> AssociateAsync(Address remote)
    {
        if (_local is not { } local || remote.Host is not { } host || remote.Port is not { } port)
            throw new InvalidAssociationException($"{remote} is not an address that can be connected to");
        if (host == UnreachableName)
            throw new InvalidAssociationException($"{remote} takes no connections");
        (host, port) = RouteTo(host, port) ?? (host, port);
        using var limit = new CancellationTokenSource(_options.Connections.HandshakeTimeout, _clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, _stop.Token);
        try
        {
            var (connection, peer) = _threads is null ? await ConnectAsync(host, port, either.Token).ConfigureAwait(false) : ConnectBlocking(host, port);
            return Begin(connection, peer, local, remote, (host, port)) ?? throw new InvalidAssociationException("the transport is shutting down");
        }
        catch (Exception e) when (Fails(e))
        {
            var why = limit.IsCancellationRequested ? $"no connection within {_options.Connections.HandshakeTimeout.TotalSeconds:0.#} s" : Told(e);
            Say($"connecting to {host}:{port} failed: {why}");
            throw new InvalidAssociationException($"{host}:{port}: {why}"); // By this form a host's log knows that it has been said.
        }
    }

    private async Task<(IFrameConnection Connection, Role? Peer)> ConnectAsync(string host, int port, CancellationToken stop)
    {
        var socket = await TcpConnector.ConnectAsync(host, port, stop).ConfigureAwait(false);
        try
        {
            TcpKeepAlive.Enable(socket, TcpKeepAlive.ShortTimeout);
            var (stream, peer) = await _security.AsClientAsync(socket, host, stop).ConfigureAwait(false);
            return (new FrameConnection(socket, stream, _options.Connections, _clock), peer);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private (IFrameConnection Connection, Role? Peer) ConnectBlocking(string host, int port)
    {
        var socket = Connect(host, port, _options.Connections.HandshakeTimeout);
        TcpKeepAlive.Enable(socket.Socket, TcpKeepAlive.ShortTimeout);
        return (new ThreadConnection(socket, _options.Connections, _threads!, _clock), socket.Peer);
    }

    /// <summary>With threads of its own the work gets one, and blocks it instead of awaiting anything.</summary>
    private Task StartAsync(Func<Task> work) => _threads?.RunAsync(work).Unwrap() ?? work();

    private async Task ServeAsync(Listener listener, Address local)
    {
        // Before that nobody takes an association; connections wait in the backlog.
        var promised = ((Task)_listenerPromise.Task).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_threads is not null)
            promised.GetAwaiter().GetResult();
        await promised;
        if (!_listenerPromise.Task.IsCompletedSuccessfully)
            return; // Shut down before it began.
        var akka = await _listenerPromise.Task.ConfigureAwait(false);
        await listener.AcceptAsync(
            socket => _ = StartAsync(() => TakeInAsync(socket, local, akka)),
            e => Say($"a connection could not be accepted: {e.Message}")).ConfigureAwait(false);
    }

    private async Task TakeInAsync(Socket socket, Address local, IAssociationEventListener akka)
    {
        IPEndPoint? peer = null;
        try
        {
            peer = (IPEndPoint)socket.RemoteEndPoint!;
            socket.NoDelay = true;
            if (await _handshakes.RunAsync(socket, stop => _acceptor.AcceptAsync(socket, stop), _stop.Token).ConfigureAwait(false) is not var (connection, role))
                return;
            TcpKeepAlive.Enable(socket, TcpKeepAlive.ShortTimeout);

            // Provisional: Akka learns the other system's address from its first message.
            var remote = new Address(SchemeIdentifier, System.Name, peer.Address.ToString(), peer.Port);
            if (Begin(connection, role, local, remote, reached: null) is { } association)
                akka.Notify(new InboundAssociation(association));
        }
        catch (Exception e) when (Fails(e))
        {
            socket.Dispose();
            if (!_stop.IsCancellationRequested)
                Say($"a connection from {peer?.Address} was refused: {Told(e)}");
        }
    }

    /// <param name="reached">What this side has connected to; null: the other side has connected.</param>
    /// <returns>Null, and all is closed, when the transport is shutting down.</returns>
    /// <exception cref="IOException">There are too many that others have made.</exception>
    private SocketAssociation? Begin(IFrameConnection connection, Role? peer, Address local, Address remote, (string Host, int Port)? reached)
    {
        var isInbound = reached is null;
        var association = new SocketAssociation(local, remote, connection, Takes, _clock);
        lock (_starting)
        {
            if (_isDown)
            {
                connection.Dispose();
                return null;
            }

            if (isInbound && _inbound >= _options.ConnectionsMax)
            {
                connection.Dispose();
                throw new IOException($"there are {_options.ConnectionsMax} connections already");
            }

            _inbound += isInbound ? 1 : 0;
            _associations.TryAdd(association, StartAsync(() => RunAsync(association, isInbound)));
        }

        return association;

        bool Takes(byte[] frame)
        {
            if (reached is { } address && AkkaFrame.OriginAddress(frame) is { } own)
                LearnName(address, remote, own);
            reached = null;
            return Lets(peer, remote, frame);
        }
    }

    /// <exception cref="FrameException">A client has asked for another name. The other side would drop its messages, so it connects again by the right one.</exception>
    private void LearnName((string Host, int Port) reached, Address asked, (string Host, int Port) own)
    {
        _names.Learn(reached, own);
        if (_options.Role == Role.Client && !PeerNames.AreSame((asked.Host!, asked.Port!.Value), own))
            throw new FrameException($"it calls itself {own.Host}:{own.Port}");
    }

    /// <exception cref="FrameException">It is no frame of Akka's, or its sender says that it is what it is not.</exception>
    private bool Lets(Role? peer, Address remote, byte[] frame)
    {
        if (_rules is null || peer is not { } role || role == Role.Host)
            return true;
        if (role == Role.Client && AkkaFrame.OriginSystem(frame) == System.Name)
            throw new FrameException($"a client cannot be of the system {System.Name}, whose members would be told what is for others");
        if (AkkaFrame.Read(frame) is not { } message || _rules.Allows(role, message))
            return true;
        Say($"a message from {remote.Host} to '{message.Path}' was dropped: a {role.ToString().ToLowerInvariant()} may not send that "
            + $"(serializer {message.SerializerId}, manifest '{message.Manifest}')");
        return false;
    }

    private async Task RunAsync(SocketAssociation association, bool isInbound)
    {
        if (_threads is null)
            await Task.Yield(); // It is in the table before it can end: another thread has to wait for the lock.
        try
        {
            // Who connects has another port each time, and the line would be another one.
            if (await association.RunAsync().ConfigureAwait(false) is { } why)
                Say($"{(isInbound ? $"a connection from {association.RemoteAddress.Host}" : $"the connection with {association.RemoteAddress}")} ended: {Told(why)}");
        }
        finally
        {
            lock (_starting)
            {
                _associations.TryRemove(association, out _);
                _inbound -= isInbound ? 1 : 0;
            }
        }
    }

    private static bool Fails(Exception e) =>
        e is SocketException or IOException or AuthenticationException or OperationCanceledException or TimeoutException or ObjectDisposedException
            or InvalidOperationException or ArgumentException;

    /// <summary>TLS says what went wrong in the inner exception, and that there is one in the outer.</summary>
    private static string Told(Exception e) => e.InnerException is { } inner ? $"{e.Message} {inner.Message}" : e.Message;

    private void Say(string line)
    {
        if (_lines.Take(line) is { } now)
            _logger.Warning(now);
    }
}
