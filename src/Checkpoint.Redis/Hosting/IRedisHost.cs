using System.Net;
using System.Net.Sockets;

namespace Checkpoint.Redis;

/// <summary>What the Redis server needs of the host that it runs in. Thread-safe.</summary>
public interface IRedisHost
{
    /// <summary>Its timestamps are nanoseconds.</summary>
    TimeProvider Clock { get; }

    /// <summary>Bytes that one session may have in flight. All connections together may buffer as many.</summary>
    long InFlightMaxBytes { get; }

    /// <summary>What the content of all checkpoints may take.</summary>
    long MemoryMaxBytes { get; }

    /// <summary>What it takes.</summary>
    long MemoryBytes { get; }

    /// <summary>Whether a majority of the hosts has lately confirmed this one.</summary>
    bool HasLease { get; }

    /// <summary>For how long the silence of another host can leave this one without its lease, before a failover ends that.</summary>
    TimeSpan FailoverWithoutLease { get; }

    HostId Self { get; }

    /// <summary>The number of other hosts that have every acknowledged write of these checkpoints. Not for the event loop.</summary>
    int CopiesOf(IEnumerable<CheckpointName> names);

    /// <summary>Those of the other hosts that may serve Redis clients.</summary>
    IReadOnlyList<HostId> Peers();

    /// <summary>Takes a message to the Redis server of a peer, without waiting. It may get lost.</summary>
    void Send(HostId peer, PeerMessage.ForRedis message);

    /// <summary>The Redis endpoints of the view's hosts, the oldest host first. Null while this host does not serve.</summary>
    IReadOnlyList<DnsEndPoint>? Endpoints();

    bool IsSecret(ReadOnlySpan<byte> password);

    /// <returns>Null if this host has no such checkpoint.</returns>
    ContentUsage? UsageOf(CheckpointName name);

    /// <summary>The nanoseconds by which the wall clock of that checkpoint's primary is ahead of <see cref="Clock"/>.</summary>
    /// <returns>Null if the host is too busy to say.</returns>
    long? PrimaryClockOffset(CheckpointName name);

    /// <summary>What one key adds to <see cref="ContentUsage.Bytes"/>.</summary>
    long FootprintOf(int keyLength, long size);

    /// <summary>Counts the time from the arrival of some commands to their replies.</summary>
    void RecordLatency(string user, TimeSpan latency, int commands);

    /// <summary>Of all that was recorded, in nanoseconds.</summary>
    (long Median, long P99) LatencyOf(string user);

    IHostSession StartSession();

    /// <summary>Runs it on the host's event loop, after all that was posted before. It must be short, and throw nothing.</summary>
    void Post(Action action);

    /// <param name="changed">Called on the event loop when the socket has got input or room for output. It is told whether the input has ended.</param>
    /// <returns>To be disposed of before the socket is. Null if the kernel takes no more.</returns>
    IDisposable? Watch(Socket socket, Action<bool> changed);

    /// <summary>Logs what a user has done. Unlike a warning, it is logged each time.</summary>
    void Inform(string message);

    void Warn(string message);

    /// <summary>Logs an error for an exception that no code should throw, and that the server survives.</summary>
    void ReportBug(string what, Exception bug);
}

/// <summary>A session like that of any client. Once disposed of, it ends when its calls are answered. Thread-safe.</summary>
public interface IHostSession : IDisposable
{
    /// <summary>It answers new calls with TRY_AGAIN.</summary>
    bool IsEnded { get; }

    /// <summary>Gets the changes and gaps of a handle that tracks, on a thread of the host that it must not hold up.</summary>
    Action<SessionProtocol.IMessage>? Tracker { get; set; }

    /// <summary>A change that is refused for now is not repeated.</summary>
    /// <param name="answered">Called once, on a thread of the host that it must not hold up.</param>
    void Ask(SessionProtocol.Command command, TimeSpan timeout, Action<SessionProtocol.Answer> answered);

    /// <summary>Looks a section up on the calling thread, if the host can answer without waiting.</summary>
    /// <param name="state">Lookups that get the same number have seen one state of the checkpoint.</param>
    FoundSection? TryLookup(ulong handle, SectionId id, long bytes, out long state);

    /// <summary>
    /// Reads a range of a section as this host has committed it, whatever is pending. That may be stale, so it counts only if the
    /// section has the sequence that a lookup has found.
    /// </summary>
    FoundSection? TryPeek(ulong handle, SectionId id, long offset, int bytes);

    /// <summary>
    /// Whether this host knows that all updates of a section after the first sequence, up to the last one, were no writes for WATCH.
    /// </summary>
    /// <returns>Null if it cannot tell without waiting.</returns>
    bool? TryIsBookkeeping(ulong handle, SectionId id, long first, long last);

    /// <summary>The last update that may have deleted a section, and the last one that this host has applied.</summary>
    /// <returns>Null if it cannot tell without waiting.</returns>
    (long Deleted, long Applied)? TryLastDeletionOf(ulong handle, SectionId id);

    /// <summary>Sections as this host has committed them, or all for null. That state is recent enough only after a lookup.</summary>
    ISectionSnapshot? TrySnapshot(ulong handle, IReadOnlyCollection<SectionId>? ids);
}
