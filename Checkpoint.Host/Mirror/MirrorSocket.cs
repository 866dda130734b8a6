using Akka.Event;
using Checkpoint.Actors.Sessions;
using Checkpoint.Host.Gateway;
using Checkpoint.Host.Relay;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Mirror;

/// <summary>A mirror's local socket. Each client has a thread, which ends with its connection or with the process.</summary>
internal sealed class MirrorSocket : IDisposable
{
    private const int OutstandingMax = 64;

    /// <summary>
    /// An export that stands still for so long loses its snapshot. A client waits as long for a heartbeat, because its thread here
    /// answers none during a call.
    /// </summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(10);

    private readonly HostClientOptions _options;
    private readonly Func<MirrorCalls> _newCalls;
    private readonly TimeProvider _clock;
    private readonly PeerLog _peers;
    private readonly LocalListener _listener;
    private readonly ClientPlaces _places;

    public MirrorSocket(HostClientOptions options, Func<MirrorCalls> newCalls, ILoggingAdapter log, TimeProvider clock)
    {
        _options = options;
        _newCalls = newCalls;
        _clock = clock;
        _peers = new(log, clock);
        _places = new(GatewayOptions.ClientsMaxKey, options.Gateway.ClientsMax);
        _listener = new(options.Gateway, Greet, _peers, clock);
    }

    /// <summary>Why no command can connect, or null.</summary>
    public string? WhyClosed => _listener.Alarm?.What;

    public List<Alarm> Alarms() => [.. new[] { _places.Alarm, _listener.Alarm }.OfType<Alarm>()];

    public void Dispose() => _listener.Dispose();

    private void Greet(Stranger client, Hello hello)
    {
        var full = _places.Take(client, hello, client.Peer.ToString(), client.Peer.Process);
        var isStarted = full is null && RelayServer.TryStart(() => Serve(client, hello));
        if (isStarted)
            return;
        var refusal = new Farewell(AisStatus.NoResources, $"mirror {_options.Name}: {full ?? "no thread is left for another client"}");
        _peers.CutOff(client.Peer, refusal.Reason);
        client.Connection.WritePromptly([.. GatewayFrame.Preamble(SessionProtocol.Version), .. HostConnection.FrameOf(refusal)]);
        End(client);
    }

    private void End(Stranger client)
    {
        _places.Release(client);
        client.Connection.Dispose();
    }

    private void Serve(Stranger client, Hello hello)
    {
        try
        {
            using var calls = _newCalls();
            AnswerAll(client, hello, calls);
        }
        catch (Exception e) when (HostConnection.Ends(e) || e is OutOfMemoryException)
        {
            if (!HostConnection.IsClosedByPeer(e))
                _peers.CutOff(client.Peer, e.Message);
        }
        finally
        {
            End(client);
        }
    }

    private void AnswerAll(Stranger client, Hello hello, MirrorCalls calls)
    {
        var stream = client.Connection.Stream;
        var reader = new FrameReader(stream, parcelBytesMax: 1 << 20);
        var writer = new FrameWriter(stream);
        using var stalled = _clock.CreateTimer(_ => client.Connection.Dispose(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        reader.Feed(client.Rest.Span);
        stream.Write(GatewayFrame.Preamble(SessionProtocol.Version));
        writer.Write(WelcomeOf(hello));
        for (var arrival = reader.Read(); arrival is { Message: not (null or Farewell) and var message }; arrival = reader.Read())
        {
            if (message is Heartbeat { IsAnswer: false } beat)
                writer.Write(beat with { IsAnswer = true });
            if (message is not Request request)
                continue;
            var answer = calls.AnswerTo(request);
            stalled.Change(calls.HoldsSnapshot ? SilenceMax : Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            writer.Write(answer);
        }
    }

    private Welcome WelcomeOf(Hello hello) => new(
        SessionProtocol.Version,
        SessionId.New(isRelayed: false),
        _options.Name,
        MirrorProtocol.NoHost,
        HeartbeatInterval: AisTime.NanosecondsPerSecond,
        AisTime.FromTimeSpan(SilenceMax),
        OutstandingMax,
        hello.Profile);
}
