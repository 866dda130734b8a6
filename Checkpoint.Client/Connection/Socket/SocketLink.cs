using System.Net.Sockets;
using Checkpoint.Protocol;
using Checkpoint.Transport.Links;

namespace Checkpoint.Client.Connection;

/// <summary>
/// A session at a host's gateway: over the local socket of one on this machine, or over TCP. One thread reads at a time; who asks sends.
/// </summary>
internal sealed class SocketLink : ISessionLink
{
    /// <summary>How long a host may take the farewell. It ends the connection itself when it has.</summary>
    private static readonly TimeSpan LeavePatience = TimeSpan.FromSeconds(1);

    /// <summary>As long as a host waits for a silent client over the network: it closes what the client has open, which by then is attached elsewhere.</summary>
    private static readonly TimeSpan AbandonPatience = TimeSpan.FromSeconds(5);

    private readonly GatewayGreeting _greeting;
    private readonly ClientConnection _connection;
    private readonly TimeProvider _clock;
    private readonly FrameOutbox _outbox;
    private ITimer? _end;
    private bool _resets;

    public SocketLink(GatewayGreeting greeting, ClientConnection connection, TimeProvider clock, string way = "by its local socket")
    {
        (_greeting, Way, _connection, _clock) = (greeting, way, connection, ClientClock.For(clock));
        _outbox = new FrameOutbox(greeting.Socket, greeting.Stream);
    }

    public string Way { get; }

    public ShownReader? Shown => _greeting.Shown;

    public long BytesHeard => _greeting.Reader.BytesRead;

    public SessionProtocol.Welcome Welcome => _greeting.Welcome;

    /// <summary>To the local socket at that path.</summary>
    /// <inheritdoc cref="Connect(string, string, Func{GatewayGreeting}, ConnectionSetup, ClientConnection)"/>
    public static (SocketLink? Link, SessionProtocol.Farewell? Refusal, string Why) Connect(string path, ConnectionSetup setup, ClientConnection connection)
    {
        using var patience = new CancellationTokenSource(AisTime.ToTimeSpan(setup.Times.JoinTimeout), setup.Clock);
        return Connect(path, "by its local socket", () => GatewayGreeting.Connect(path, setup.Hello, setup.AnswerBytesMax, patience.Token), setup, connection);
    }

    /// <summary>Blocks.</summary>
    /// <param name="where">Whom to name when it fails.</param>
    /// <param name="way">See <see cref="Way"/>.</param>
    /// <returns>The link, or why there is none: the host's refusal, or a reason alone.</returns>
    public static (SocketLink? Link, SessionProtocol.Farewell? Refusal, string Why) Connect(
        string where, string way, Func<GatewayGreeting> greet, ConnectionSetup setup, ClientConnection connection)
    {
        try
        {
            return (new SocketLink(greet(), connection, setup.Clock, way), null, "");
        }
        catch (OperationCanceledException)
        {
            return (null, null, $"{where} did not answer within {AisTime.ToTimeSpan(setup.Times.JoinTimeout)}");
        }
        catch (GatewayRefusedException refused)
        {
            return (null, new SessionProtocol.Farewell(refused.Status, refused.Reason), refused.Message);
        }
        catch (Exception e) when (ThreadSocket.Ends(e) || e is WireFormatException or ArgumentException)
        {
            return (null, null, $"{where}: {Causes.Of(e)}");
        }
    }

    /// <summary>Joins with this link, or leaves it.</summary>
    public void Join(int attempt)
    {
        if (_connection.Joined(attempt, Welcome, this))
            new Thread(ReadAll, 256 * 1024) { IsBackground = true, Name = "checkpoint client" }.Start();
    }

    public void Send(SessionProtocol.IMessage message, ReadOnlyMemory<byte> bytes) => _outbox.Add(message, bytes);

    public void Flush() => _outbox.Flush();

    public void Leave(string reason)
    {
        _outbox.Add(new SessionProtocol.Farewell(AisStatus.Ok, reason), default);
        _outbox.Flush();
        EndAfter(LeavePatience);
    }

    public void Abandon()
    {
        _resets = _greeting.Socket.AddressFamily != AddressFamily.Unix; // R2: an orderly close would say that the program has ended.
        EndAfter(AbandonPatience);
    }

    private void EndAfter(TimeSpan patience) => _end = _clock.CreateTimer(_ => End(), null, patience, Timeout.InfiniteTimeSpan);

    private void ReadAll()
    {
        string why;
        try
        {
            // Not over the network: an answer takes longer there, and TLS may hold bytes of which the socket knows nothing.
            var window = _greeting.Socket.AddressFamily == AddressFamily.Unix ? _connection.BusyPoll : TimeSpan.Zero;
            new LinkReader(_greeting.Socket, _greeting.Reader, window, message => _connection.ReceivedAndHeld(this, message)).ReadAll();
            why = "its host ended the connection";
        }
        catch (Exception e) when (ThreadSocket.Ends(e) || e is WireFormatException)
        {
            why = e.Message;
        }

        _connection.Broken(this, why);
        End();
        _greeting.Stream.Dispose(); // What TLS has is not the collector's.
    }

    private void End()
    {
        _outbox.End();
        _end?.Dispose();
        try
        {
            if (_resets)
                _greeting.Socket.LingerState = new(enable: true, seconds: 0);
            _greeting.Socket.Shutdown(_resets ? SocketShutdown.Receive : SocketShutdown.Both); // Wakes the thread that reads.
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // It has ended by itself.
        }

        _greeting.Socket.Dispose();
        _greeting.Shown?.Dispose();
    }
}
