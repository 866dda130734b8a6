using Akka.Event;
using Checkpoint.Actors.Sessions;
using Checkpoint.Host.Gateway;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Host.Metrics;
using Checkpoint.Protocol;
using Checkpoint.Transport;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Relay;

/// <summary>Gives each client of the local socket a session at a host.</summary>
internal sealed class RelayServer : IServiceState, IDisposable
{
    private const string Unconfirmed = "the hosts have not yet confirmed the end of earlier sessions";
    private const int StackBytes = 256 * 1024;

    /// <summary>Longer than a failover, and shorter than the C library waits for a welcome.</summary>
    private static readonly TimeSpan FenceLimit = TimeSpan.FromSeconds(3);

    private readonly HostClientOptions _options;
    private readonly TimeProvider _clock;
    private readonly RelayHello _relay;
    private readonly OldSessions _old;
    private readonly LastRun _lastRun;
    private readonly PeerLog _peers;
    private readonly LocalListener _listener;
    private readonly ILoggingAdapter _log;
    private readonly WatchedPrograms _programs;
    private readonly HandshakeTurns _handshakes = new();
    private readonly HashSet<RelayedSession> _sessions = [];
    private readonly Lock _recording = new();
    private readonly ClientPlaces _places;
    private bool _isRecorded;
    private int _hasAdvised;

    /// <summary>How many sessions were lost, less those that have since begun without a queue. Guarded by <see cref="_sessions"/>.</summary>
    private int _expected;
    private long _started;
    private long _refused;

    /// <exception cref="IOException">The socket or the data directory cannot be used.</exception>
    public RelayServer(HostClientOptions options, HostConnector connector, ILoggingAdapter log, TimeProvider clock)
    {
        (_options, Connector, _clock, _old, _peers) = (options, connector, clock, new(clock), new(log, clock));
        _log = log;
        _places = new(GatewayOptions.ClientsMaxKey, options.Gateway.ClientsMax);
        _relay = options.NewRun();
        _lastRun = LastRun.In(options.DataDirectory);
        if (_lastRun.Read() is { } run)
        {
            _old.Add(run, OldSessions.AnyProcess);
            _expected = options.Gateway.ClientsMax;
        }

        Hosts = new(connector, _relay, _old, log, clock);
        _programs = new(session => Hosts.Notify(new ProgramEnded(session)));
        _listener = new(options.Gateway, Greet, _peers, clock);
    }

    public HostConnector Connector { get; }

    public KnownHosts Hosts { get; }

    public int Clients => _places.Count;

    public long SessionsStarted => Volatile.Read(ref _started);

    public long ClientsRefused => Volatile.Read(ref _refused);

    public bool WaitsForOthers => true;

    /// <summary>A restart repairs nothing that a relay can wait for.</summary>
    public string? WhyNotLive() => null;

    public string? WhyNotReady() =>
        _listener.Alarm?.What ?? Hosts.Refusal?.Reason ?? (_old.Wait(OldSessions.AnyProcess, TimeSpan.Zero) ? RecordRun() : Unconfirmed);

    public List<Alarm> Alarms() => [.. new[] { _places.Alarm, _listener.Alarm }.OfType<Alarm>()];

    public string Summary() => $"relaying {Clients} clients{(_options.IsMember ? " as a member" : "")}; {Hosts.Routes.Count} hosts serve"
        + (Connector.IsRenewalRefused ? "; they refuse the renewed certificate" : "");

    /// <summary>The sessions end with the process, without a farewell.</summary>
    public void Dispose()
    {
        _listener.Dispose();
        _programs.Dispose();
    }

    internal static bool TryStart(ThreadStart work)
    {
        try
        {
            new Thread(work, StackBytes) { IsBackground = true, Name = "relay client" }.Start();
            return true;
        }
        catch (Exception e) when (e is OutOfMemoryException or ThreadStartException)
        {
            return false;
        }
    }

    /// <returns>Why it has failed, or null.</returns>
    private string? RecordRun()
    {
        lock (_recording)
        {
            try
            {
                if (!_isRecorded || !_lastRun.Exists)
                    _lastRun.Write(_relay.Run);
                _isRecorded = true;
                return null;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                return $"{_options.DataDirectory} cannot be written: {e.Message}";
            }
        }
    }

    private void Greet(Stranger client, Hello hello)
    {
        var refusal = _places.Take(client, hello, client.Peer.ToString(), client.Peer.Process) is { } full ? full
            : !SpareDescriptor.HasRoomFor(hello) ? "no descriptor is left for another client"
            : !TryStart(() => End(client, Serve(client, hello))) ? "no thread is left for another client"
            : null;
        if (refusal is not null)
            End(client, new(AisStatus.NoResources, refusal));
    }

    private void End(Stranger client, Farewell? refusal)
    {
        _places.Release(client);
        if (refusal is not null)
        {
            Interlocked.Increment(ref _refused);
            if (refusal.Status != AisStatus.TryAgain)
                _peers.CutOff(client.Peer, refusal.Reason);
            var frame = HostConnection.FrameOf(refusal with { Reason = $"relay {_options.Name}: {refusal.Reason}" });
            client.Connection.WritePromptly([.. GatewayFrame.Preamble(SessionProtocol.Version), .. frame]);
        }

        client.Connection.Dispose();
    }

    /// <returns>Null after a session has ended; otherwise why there was none.</returns>
    private Farewell? Serve(Stranger client, Hello hello)
    {
        var began = _clock.GetTimestamp();
        if (Hosts.Refusal is { } unserved)
            return unserved;
        if ((EndOldSessions(client.Peer.Pid, hello) ? RecordRun() : Unconfirmed) is { } trouble)
            return new(AisStatus.TryAgain, trouble);
        hello = hello with { Relay = _relay, Profile = _options.Gateway.ProfileFor(hello.Profile) };
        if (!_handshakes.Wait(FenceLimit - _clock.GetElapsedTime(began)))
            return new(AisStatus.TryAgain, "too many clients are connecting");
        using var host = Connect(hello, out var refusal);
        _handshakes.Release();
        if (host is null)
        {
            _peers.CutOff(client.Peer, refusal.Reason); // The control sessions are up, so nothing else reports this.
            return refusal;
        }

        return Carry(new(client, host, hello, AdviseMembership, _clock));
    }

    private void AdviseMembership()
    {
        if (_options.IsMember)
            return;
        var isFirst = Interlocked.Exchange(ref _hasAdvised, 1) == 0;
        if (isFirst)
            _log.Warning("a program has asked for the members of the cluster, but {0}", RelayHello.NoMember);
    }

    /// <param name="refusal">That of the last host that was tried.</param>
    private HostConnection? Connect(Hello hello, out Farewell refusal)
    {
        refusal = new(AisStatus.TryAgain, "no host serves");
        foreach (var route in Hosts.Routes)
        {
            try
            {
                return Connector.Open(route, hello);
            }
            catch (Exception e) when (HostConnection.Ends(e))
            {
                refusal = new((e as GatewayRefusedException)?.Status ?? AisStatus.TryAgain, $"{route.Address}: {HostConnection.RefusalOf(e)}");
            }
        }

        return null;
    }

    private Farewell? Carry(RelayedSession session)
    {
        if (!TryStart(session.CopyToHost))
            return new(AisStatus.NoResources, "no thread is left for another client");
        Interlocked.Increment(ref _started);
        Register(session);
        session.CopyToClient();
        _old.Add(session.Key, session.Process);
        lock (_sessions)
        {
            _sessions.Remove(session);
            if (!session.IsEndedByClient)
                _expected = Math.Min(_expected + 1, _options.Gateway.ClientsMax);
            Monitor.PulseAll(_sessions);
        }

        session.Abort();
        Hosts.Fence(session.Key);
        _programs.Remove(session);
        return null;
    }

    /// <summary>While returning clients wait in line for their handshakes, the hosts must keep their handles beyond the grace period.</summary>
    private void Register(RelayedSession session)
    {
        _programs.Add(session);
        bool isQueued;
        lock (_sessions)
        {
            _sessions.Add(session);
            isQueued = _expected > 0 && Clients - _sessions.Count >= HandshakeTurns.AtOnce;
            if (!isQueued)
                _expected = Math.Max(0, _expected - 1);
        }

        if (isQueued)
            Hosts.Notify(new ProgramsMoving());
    }

    /// <summary>R3. A session that its client has closed ends by itself, so that its farewell comes before the fence.</summary>
    private bool EndOldSessions(int process, Hello hello)
    {
        var began = _clock.GetTimestamp();
        lock (_sessions)
        {
            var own = _sessions.Where(session => session.Process == process).ToList();
            foreach (var abandoned in own.Where(session => session.MayBeReplacedBy(hello) && !session.IsClosed))
                abandoned.Abort();
            var ending = own.FindAll(session => session.IsClosed);
            while (_sessions.Overlaps(ending))
                if (FenceLimit - _clock.GetElapsedTime(began) is not { Ticks: > 0 } left || !Monitor.Wait(_sessions, left))
                    return false;
        }

        return _old.Wait(process, FenceLimit - _clock.GetElapsedTime(began)) && _old.Keys.Length < _options.Gateway.ClientsMax;
    }
}
