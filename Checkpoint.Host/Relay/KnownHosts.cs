using System.Net;
using Akka.Event;
using Checkpoint.Protocol;
using Checkpoint.Transport;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Relay;

/// <summary>
/// Keeps a control session at each host, on a thread of its own. These sessions show which hosts serve, report new hosts, and carry the
/// fences of <see cref="OldSessions"/>. The threads end with the process.
/// </summary>
internal sealed class KnownHosts(HostConnector connector, RelayHello relay, OldSessions old, ILoggingAdapter log, TimeProvider clock)
{
    private const int FencesPerHeartbeat = 64;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly Random _random = new(relay.Run.GetHashCode());
    private readonly List<Entry> _entries = [];
    private IReadOnlyList<string> _view = [];

    /// <summary>A control session was opened, or a fence confirmed.</summary>
    public Action Changed { get; set; } = () => { };

    /// <summary>Why no client can be served; null if one can. VERSION if hosts have to be upgraded first, or else TRY_AGAIN.</summary>
    public Farewell? Refusal
    {
        get
        {
            lock (_gate)
            {
                return Connected.DistinctBy(entry => entry.Cluster).Select(entry => entry.Address).ToList() switch
                {
                    [] => new(
                        _entries.Exists(entry => entry.IsTooOld) ? AisStatus.Version : AisStatus.TryAgain,
                        $"no host serves ({string.Join("; ", _entries.Select(entry => $"{entry.Address}: {entry.Trouble}"))})"),
                    [_] => null,
                    var several => new(AisStatus.TryAgain, $"{string.Join(" and ", several)} are hosts of different clusters"),
                };
            }
        }
    }

    /// <summary>The hosts that serve, in this relay's random order of preference. Those with an overdue heartbeat come last.</summary>
    /// <remarks>Each has the IP address of its control session, so no client waits for DNS.</remarks>
    public IReadOnlyList<HostRoute> Routes
    {
        get
        {
            lock (_gate)
                return [.. Connected.OrderBy(IsLate).DistinctBy(entry => entry.OwnAddress).Select(entry => new HostRoute(entry.Address, entry.Peer))];
        }
    }

    private IEnumerable<Entry> Connected => _entries.Where(entry => entry.Connection is not null);

    public void Start(IEnumerable<string> addresses)
    {
        lock (_gate)
            foreach (var address in addresses)
                Add(new(address, isGiven: true));
    }

    /// <summary>Sends a fence now. Each control session repeats it with its heartbeats.</summary>
    public void Fence(ulong key)
    {
        HostConnection? connection;
        lock (_gate)
            connection = Connected.MaxBy(entry => entry.HeardAt)?.Connection;
        if (connection is not null)
            Send(connection, FenceFrame(key));
    }

    /// <summary>Sends a notice once to each host. A host that misses it keeps to the usual grace period.</summary>
    public void Notify(IMessage notice)
    {
        List<HostConnection> connections;
        lock (_gate)
            connections = [.. Connected.Select(entry => entry.Connection!)];
        var frame = HostConnection.FrameOf(notice);
        foreach (var connection in connections)
            Send(connection, frame);
    }

    /// <summary>Tells the hosts that the relay stops, so that they keep the handles of its programs until it returns.</summary>
    /// <returns>The addresses of those that have not confirmed it in time.</returns>
    public async Task<IReadOnlyList<string>> AnnounceStopAsync()
    {
        List<Entry> told;
        lock (_gate)
            told = [.. Connected];
        Notify(Heartbeat.RelayStops);
        var allKnow = Task.WhenAll(told.Select(entry => entry.KnowsOfStop.Task));
        await allKnow.WaitAsync(StopPatience, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return [.. told.Where(entry => !entry.KnowsOfStop.Task.IsCompleted).Select(entry => entry.Address)];
    }

    private static void Send(HostConnection connection, byte[] frame)
    {
        try
        {
            connection.Write(frame);
        }
        catch (Exception e) when (HostConnection.Ends(e))
        {
            connection.Abort(); // Its thread reports it.
        }
    }

    private static byte[] FenceFrame(ulong key) => HostConnection.FrameOf(new Heartbeat(key, IsAnswer: false));

    private bool IsLate(Entry entry) => clock.GetElapsedTime(entry.HeardAt) > 2 * entry.Connection!.HeartbeatInterval;

    private void Add(Entry entry)
    {
        _entries.Insert(_random.Next(_entries.Count + 1), entry);
        new Thread(() => Keep(entry)) { IsBackground = true, Name = "relay control" }.Start();
    }

    private void Keep(Entry entry)
    {
        while (true)
        {
            try
            {
                using var connection = OpenControl(entry);
                entry.Peer = connection.Peer;
                Listen(entry, connection);
            }
            catch (Exception e) when (HostConnection.Ends(e))
            {
                lock (_gate)
                {
                    if (!IsWanted(entry) && _entries.Remove(entry))
                        return;
                    var trouble = HostConnection.CauseOf(e);
                    if (entry.Connection is not null || trouble != entry.Trouble)
                        log.Warning("the host at {0} cannot be used: {1}", entry.Address, trouble);
                    (entry.Connection, entry.Trouble) = (null, trouble);
                    entry.IsTooOld = e is GatewayRefusedException { Status: AisStatus.Version };
                }
            }

            Task.Delay(RetryPause, clock).Wait();
        }
    }

    /// <summary>The name comes first, because the host may have moved. Whatever is wrong with it, the last address may still work.</summary>
    private HostConnection OpenControl(Entry entry)
    {
        try
        {
            return connector.OpenControl(new(entry.Address), relay);
        }
        catch (Exception e) when (HostConnection.Ends(e) && entry is { Peer: not null, IsName: true })
        {
            var connection = connector.OpenControl(new(entry.Address, entry.Peer), relay);
            log.Warning("{0} cannot be used by its name ({1}), so its last address {2} is used", entry.Address, HostConnection.CauseOf(e), entry.Peer);
            return connection;
        }
    }

    /// <summary>A learned address is dropped when it has left the view, or a given one leads to the same host.</summary>
    private bool IsWanted(Entry entry) => entry.IsGiven || (_view.Contains(entry.Address) && !IsReachedAsGiven(entry.Address));

    private bool IsReachedAsGiven(string address) => Connected.Any(other => other.IsGiven && other.OwnAddress == address);

    /// <summary>Ends only by an exception.</summary>
    private void Listen(Entry entry, HostConnection connection)
    {
        while (true)
        {
            var frame = connection.Frames.Read(framesMax: 1);
            entry.HeardAt = clock.GetTimestamp();
            switch (frame.Span.SequenceEqual(HostConnection.HeartbeatFrame) ? Heartbeat.OfRelay : HostConnection.MessageOf(frame))
            {
                case Heartbeat { IsFence: true } fence:
                    old.Confirm(fence.Number);
                    Changed();
                    continue;
                case Heartbeat answer when answer.Number == Heartbeat.RelayStops.Number:
                    entry.KnowsOfStop.TrySetResult();
                    continue;
                case ViewHosts view:
                    Learn(entry, connection, view);
                    Changed();
                    break;
                case Farewell farewell:
                    throw new IOException(farewell.Reason);
            }

            connection.Write(HostConnection.HeartbeatFrame);
            foreach (var key in old.Keys.Take(FencesPerHeartbeat))
                connection.Write(FenceFrame(key));
        }
    }

    private void Learn(Entry entry, HostConnection connection, ViewHosts view)
    {
        lock (_gate)
        {
            if (entry.Connection is null)
                log.Info("connected to {0} at {1}", connection.Welcome.HostName, entry.Address);
            (entry.Connection, entry.Cluster, _view) = (connection, view.Cluster, view.Addresses);
            foreach (var address in _view.Where(address => !IsReachedAsGiven(address) && _entries.All(known => known.Address != address)))
                Add(new(address, isGiven: false));
            foreach (var second in Connected.Where(other => !other.IsGiven && IsReachedAsGiven(other.Address)))
                second.Connection!.Abort();
        }
    }

    private sealed class Entry(string address, bool isGiven)
    {
        public string Address => address;

        public bool IsGiven => isGiven;

        public bool IsName => !IPEndPoint.TryParse(address, out _);

        /// <summary>The IP address of its last control session.</summary>
        public IPAddress? Peer { get; set; }

        public HostConnection? Connection { get; set; }

        /// <summary>The address by which the view knows the host.</summary>
        public string? OwnAddress => Connection?.Welcome.Host.Address;

        public Guid Cluster { get; set; }

        public long HeardAt { get; set; }

        public TaskCompletionSource KnowsOfStop { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public string Trouble { get; set; } = "no answer yet";

        /// <summary>The last attempt has failed because of the host's release.</summary>
        public bool IsTooOld { get; set; }
    }
}
