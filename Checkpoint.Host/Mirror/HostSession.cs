using Checkpoint.Host.Relay;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Mirror;

/// <summary>A mirror's session at a host, for one call at a time.</summary>
internal sealed class HostSession : IDisposable
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan CallLimit = TimeSpan.FromSeconds(30);

    private readonly HostConnection _connection;
    private readonly ITimer _heartbeats;
    private ulong _lastId;

    /// <summary>Why a heartbeat could not be sent. The next call finds only a connection that was disposed of.</summary>
    private volatile Exception? _firstFailure;

    /// <exception cref="Exception">One for which <see cref="Ends"/> is true.</exception>
    public HostSession(HostConnector connector, string address, string mirrorName, TimeProvider clock)
    {
        Address = address;
        var hello = new Hello(SessionProtocol.Version, $"mirror {mirrorName}", AisVersion.B22, Profile.Strict);
        _connection = connector.Open(new(address) { Limit = ConnectLimit }, hello);
        var interval = AisTime.ToTimeSpan(Welcome.SilenceMax) / 5;
        _heartbeats = clock.CreateTimer(_ => SendHeartbeat(), null, interval, interval);
    }

    /// <summary>The one by which it was reached.</summary>
    public string Address { get; }

    public Welcome Welcome => _connection.Welcome;

    /// <summary>Whether the exception concerns only one session or one call.</summary>
    public static bool Ends(Exception e) => e is CheckpointException || HostConnection.Ends(e);

    public static string CauseOf(Exception e) => e switch
    {
        CheckpointException refused => refused.Reason,
        _ when HostConnection.IsClosedByPeer(e) => "it closes the connection: it is starting or stopping, or needs another secret or certificate",
        _ => HostConnection.CauseOf(e),
    };

    /// <exception cref="Exception">One for which <see cref="Ends"/> is true.</exception>
    public Result? Call(Command command, long? budget = null)
    {
        try
        {
            return Ask(command, budget ?? AisTime.FromTimeSpan(CallLimit));
        }
        catch (ObjectDisposedException closed)
        {
            throw new IOException(_firstFailure is { } first ? CauseOf(first) : "the connection has ended", closed);
        }
    }

    public void Dispose()
    {
        _heartbeats.Dispose();
        Send(new Farewell(AisStatus.Ok, "the mirror has ended the session"));
        _connection.Dispose();
    }

    private Result? Ask(Command command, long budget)
    {
        _lastId++;
        _connection.Write(HostConnection.FrameOf(new Request(_lastId, budget, command)));
        while (true)
        {
            var message = HostConnection.MessageOf(_connection.Frames.Read(framesMax: 1));
            if (message is Farewell farewell)
                throw new IOException(farewell.Reason);
            if (message is Answer answer)
                return answer.Status == AisStatus.Ok ? answer.Body : throw new CheckpointException(answer.Status, answer.Reason);
        }
    }

    private void SendHeartbeat() => Send(new Heartbeat(0, IsAnswer: false));

    private void Send(IMessage message)
    {
        try
        {
            _connection.Write(HostConnection.FrameOf(message));
        }
        catch (Exception e) when (HostConnection.Ends(e))
        {
            _firstFailure ??= e;
            _connection.Abort(); // The next call reports it.
        }
    }
}
