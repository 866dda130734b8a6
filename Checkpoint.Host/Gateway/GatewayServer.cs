using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;
using Checkpoint.Transport;
using Checkpoint.Transport.Links;

namespace Checkpoint.Host.Gateway;

/// <summary>
/// The Unix socket for the programs of this machine, and the TCP endpoint or the remoting port for those of others.
/// A client that has said Hello gets a Session (<see cref="GatewayClient"/>), or a Farewell from <see cref="ClientPlaces"/>.
/// </summary>
internal sealed class GatewayServer : IDisposable
{
    private readonly GatewayOptions _options;
    private readonly SessionOptions _limits;
    private readonly IActorRef _sessions;
    private readonly MachineGate? _machine;
    private readonly ShownMemory? _shown;
    private readonly TimeProvider _clock;
    private readonly PeerLog _peers;
    private readonly ClientPlaces _places;
    private readonly Lock _gate = new();
    private readonly HashSet<GatewayClient> _clients = [];
    private volatile bool _isStopping;
    private LocalListener? _local;
    private ThreadSockets? _endpoint;
    private ThreadSockets? _remoting;
    private CallTimes? _calls;

    private GatewayServer(
        GatewayOptions options, SessionOptions limits, IActorRef sessions, MachineGate? machine, ShownMemory? shown, TimeProvider clock, ActorSystem system)
    {
        (_options, _limits, _sessions, _machine, _shown, _clock) = (options, limits, sessions, machine, shown, clock);
        Events = EventLoop.Of(system);
        _peers = new PeerLog(system.Log, clock);
        _places = new(GatewayOptions.ClientsMaxKey, options.ClientsMax);
    }

    /// <summary>Listens. Clients get their Session from <paramref name="sessions"/>, the SessionRegistry.</summary>
    /// <param name="limits">What one client may have on its way; its Session answers above it, the gateway stops reading.</param>
    /// <param name="machine">What the host holds, read and written without an actor where the host alone decides; null: Sessions answer everything.</param>
    /// <param name="shown">What clients read without asking; null: nothing.</param>
    /// <param name="endpoint">Where programs of other machines connect; this ends it. Null: nowhere.</param>
    /// <param name="calls">Counts what no Session answers; null: nobody does.</param>
    /// <exception cref="IOException">The directory or the socket cannot be made, or something else is at its place.</exception>
    /// <exception cref="SocketException">The socket cannot be bound.</exception>
    public static GatewayServer Start(
        GatewayOptions options,
        SessionOptions limits,
        IActorRef sessions,
        MachineGate? machine,
        TimeProvider clock,
        ActorSystem system,
        ShownMemory? shown = null,
        ThreadSockets? endpoint = null,
        CallTimes? calls = null)
    {
        var server = new GatewayServer(options, limits, sessions, machine, shown, clock, system) { _calls = calls };
        server._local = new LocalListener(options, server.Greet, server._peers, clock);
        server._endpoint = endpoint;
        if (options.Endpoint is not (null or "off"))
            server._remoting = SocketTransport.Of(system)?.ShareRemotingPort("client");
        foreach (var port in new[] { endpoint, server._remoting })
            port?.Accept(server.HearRemote, (_, heard) => server.Greet(heard.Stranger, heard.Hello));
        return server;
    }

    /// <summary>Reads the clients of this machine.</summary>
    internal EventLoop Events { get; }

    public int ClientCount => _places.Count;

    /// <inheritdoc cref="LocalListener.Alarm"/>
    internal Alarm? SocketAlarm => _local?.Alarm;

    /// <inheritdoc cref="ClientPlaces.Alarm"/>
    internal Alarm? ClientsAlarm => _places.Alarm;

    /// <summary>No new clients; those that are there are cut off.</summary>
    public void Dispose()
    {
        if (_isStopping)
            return;
        _isStopping = true;
        _endpoint?.Dispose();
        _remoting?.Dispose();
        _local?.Dispose();
        List<GatewayClient> clients;
        lock (_gate)
            clients = [.. _clients];
        foreach (var client in clients)
            client.End("the host ends");
    }

    /// <inheritdoc cref="ProcessWatch.Watch"/>
    internal IDisposable? WatchProcess(PeerIdentity peer, Action ended) => peer.Address is null ? ProcessWatch.Watch(Events, peer.Pid, ended) : null;

    internal void Ended(GatewayClient client, PeerIdentity peer, string? fault)
    {
        lock (_gate)
            _clients.Remove(client);
        _places.Release(client);
        if (fault is not null)
            _peers.CutOff(peer, fault);
    }

    /// <summary>On the connection's own thread, in the time that a handshake may take.</summary>
    private (Stranger Stranger, SessionProtocol.Hello Hello) HearRemote(ThreadSocket connection)
    {
        var peer = new PeerIdentity { Address = ((IPEndPoint)connection.Socket.RemoteEndPoint!).Address };
        var stranger = new Stranger(connection, peer, _clock.GetTimestamp());
        try
        {
            SessionProtocol.Hello? hello;
            do
                hello = stranger.Receive();
            while (hello is null);
            return (stranger, hello);
        }
        catch (WireFormatException wrong)
        {
            throw new IOException($"{peer.Address}: {wrong.Message}", wrong);
        }
    }

    private void Greet(Stranger stranger, SessionProtocol.Hello hello)
    {
        var preamble = GatewayFrame.Preamble(SessionProtocol.Version);
        if (_shown is null || stranger.Peer.Address is not null)
            stranger.Connection.Stream.Write(preamble);
        else
            _shown.SendWith(stranger.Socket, preamble);
        var client = new GatewayClient(this, stranger, _limits, _machine, _calls, _clock) { KnowsOtherHosts = hello.KnowsOtherHosts };
        var refusal = SpareDescriptor.HasRoomFor(hello) ? null : LocalListener.NoDescriptor;
        lock (_gate)
        {
            if (_isStopping)
            {
                stranger.Connection.Dispose();
                return;
            }

            refusal ??= _places.Take(client, hello, stranger.Peer.ToString(), stranger.Peer.Process);
            if (refusal is null)
                _clients.Add(client);
        }

        if (refusal is null)
        {
            _sessions.Tell(new SessionRegistry.StartLocal(hello with { Profile = _options.ProfileFor(hello.Profile) }, client));
            return;
        }

        _peers.CutOff(stranger.Peer, refusal);
        client.Send(new SessionProtocol.Farewell(AisStatus.NoResources, refusal));
        client.Close();
    }
}
