using System.Net.Sockets;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;
using Checkpoint.Transport.Links;

namespace Checkpoint.Host.Gateway;

/// <summary>
/// The Unix socket of a host or a relay. One thread accepts connections, checks their rights and reads their hellos.
/// <code>
///   accepted --peer may not--> closed
///      `--> stranger --Hello--> greeted
///               `-- rubbish, handshake-timeout, pushed out by newer strangers --> closed
/// </code>
/// </summary>
internal sealed class LocalListener : IDisposable
{
    public const string NoDescriptor = "this host has no descriptor left for another client";

    private const string Forbidden = "neither of the host's user nor of its group";

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan FileInterval = TimeSpan.FromSeconds(1);

    private readonly GatewayOptions _options;
    private readonly Action<Stranger, SessionProtocol.Hello> _greet;
    private readonly PeerLog _peers;
    private readonly TimeProvider _clock;
    private readonly LinkedList<Stranger> _strangers = new();
    private readonly ManualResetEventSlim _stopping = new();
    private readonly SpareDescriptor _spare = new();
    private readonly Thread _thread;
    private readonly Lock _fileGate = new();
    private SocketFile _file;
    private long _fileCheckedAt;
    private volatile Alarm? _alarm;

    /// <param name="greet">Takes the connection over, and must not wait.</param>
    /// <exception cref="IOException">The directory or the socket cannot be made, or something else is at its place.</exception>
    /// <exception cref="SocketException">The socket cannot be bound.</exception>
    public LocalListener(GatewayOptions options, Action<Stranger, SessionProtocol.Hello> greet, PeerLog peers, TimeProvider clock)
    {
        (_options, _greet, _peers, _clock) = (options, greet, peers, clock);
        _file = new(options.SocketPath);
        _thread = new Thread(Run, 256 * 1024) { IsBackground = true, Name = "gateway" };
        _thread.Start();
    }

    /// <summary>Set while the socket's file is gone and cannot be made again.</summary>
    public Alarm? Alarm => _alarm;

    public void Dispose()
    {
        _stopping.Set();
        lock (_fileGate)
            _file.Listener.Shutdown(SocketShutdown.Both); // This wakes the thread.
        _thread.Join();
        _stopping.Dispose();
        _file.Dispose();
        _spare.Dispose();
    }

    private void Run()
    {
        List<Socket> ready = [];
        while (!_stopping.IsSet)
        {
            ready.Clear();
            ready.Add(_file.Listener);
            foreach (var stranger in _strangers)
                ready.Add(stranger.Socket);
            try
            {
                Socket.Select(ready, null, null, _strangers.Count > 0 ? LookInterval : FileInterval);
                if (ready.Contains(_file.Listener) && !_stopping.IsSet)
                    Accept();
            }
            catch (SocketException e)
            {
                // Out of file descriptors, or a connection that was gone before it was accepted.
                _peers.CutOff(default, $"it could not be accepted: {e.Message}");
                if (!_spare.Refuse(_file.Listener, NoDescriptor))
                    _stopping.Wait(LookInterval);
            }

            HearStrangers(ready);
            KeepFile();
        }

        foreach (var stranger in _strangers)
            stranger.Socket.Dispose();
    }

    /// <summary>Cleaners of temporary files remove sockets. Connected clients do not notice, but no new one would get in.</summary>
    private void KeepFile()
    {
        if (_clock.GetElapsedTime(_fileCheckedAt) < FileInterval)
            return;
        _fileCheckedAt = _clock.GetTimestamp();
        lock (_fileGate)
            _alarm = _file.IsInPlace ? null : MakeFileAgain();
    }

    /// <returns>Null if that has worked.</returns>
    private Alarm? MakeFileAgain()
    {
        var path = _options.SocketPath;
        try
        {
            var made = new SocketFile(path);
            _file.Dispose();
            _file = made;
            _peers.Warn($"the socket {path} was removed by another program, and is made again");
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SocketException)
        {
            return new(
                Alarm.SocketLost,
                $"no program can connect to {path}, because the socket was removed and cannot be made again: {e.Message}",
                "check what has its place, and that its directory exists and is writable. It then returns without a restart",
                []);
        }
    }

    private void Accept()
    {
        var socket = _file.Listener.Accept();
        try
        {
            var peer = PeerIdentity.Of(socket);
            var mayConnect = peer.MayConnect(socket);
            if (!mayConnect)
            {
                _peers.CutOff(peer, Forbidden);
                TurnAway(socket);
            }

            _strangers.AddLast(new Stranger(ThreadSocket.Of(socket), peer, _clock.GetTimestamp()) { IsTurnedAway = !mayConnect });
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            socket.Dispose(); // Gone already.
        }
    }

    /// <summary>
    /// Says why, so that it does not try for ever. A new connection's buffer takes these few bytes at once. The connection stays until its Hello has
    /// been read: a peer whose Hello finds it closed hears no more of what was said.
    /// </summary>
    private static void TurnAway(Socket socket)
    {
        using var stream = new NetworkStream(socket, ownsSocket: false);
        stream.Write(GatewayFrame.Preamble(SessionProtocol.Version));
        new FrameWriter(stream).Write(new SessionProtocol.Farewell(AisStatus.Access, Forbidden));
    }

    private void HearStrangers(List<Socket> ready)
    {
        var heard = ready.ToHashSet();
        for (var node = _strangers.First; node is not null;)
        {
            var (stranger, next) = (node.Value, node.Next);
            if (heard.Contains(stranger.Socket) ? !Hear(stranger) : IsTooLate(stranger))
                _strangers.Remove(node);
            node = next;
        }
    }

    /// <returns>False when it is a stranger no longer.</returns>
    private bool Hear(Stranger stranger)
    {
        try
        {
            if (stranger.Receive() is not { } hello)
                return !IsTooLate(stranger);
            if (stranger.IsTurnedAway)
                stranger.Socket.Dispose();
            else
                _greet(stranger, hello);
            return false;
        }
        catch (Exception e) when (e is WireFormatException or SocketException)
        {
            CutOff(stranger, e.Message);
            return false;
        }
    }

    private bool IsTooLate(Stranger stranger)
    {
        var isPushedOut = _strangers.Count > GatewayOptions.StrangersMax && _strangers.First!.Value == stranger;
        if (!isPushedOut && _clock.GetElapsedTime(stranger.Since) < _options.HandshakeTimeout)
            return false;
        CutOff(stranger, isPushedOut ? $"more than {GatewayOptions.StrangersMax} connections without a Hello" : $"no Hello within {_options.HandshakeTimeout}");
        return true;
    }

    private void CutOff(Stranger stranger, string why)
    {
        _peers.CutOff(stranger.Peer, why);
        stranger.Socket.Dispose();
    }
}
