using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading.Channels;
using Checkpoint.Actors.Content;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using Checkpoint.Tests.Processes;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Redis;

/// <summary>A host without process, actors or real time. Hosts that get the same content form one cluster. Thread-safe.</summary>
internal sealed class FakeRedisHost(FakeContent content, long inFlightMaxBytes) : IRedisHost, IDisposable
{
    public const string Secret = "the-secret-of-the-cluster";

    private readonly Channel<string> _warnings = Channel.CreateUnbounded<string>();
    private readonly EventLoop _loop = new(busyPoll: TimeSpan.Zero);
    private SocketGroup? _sockets;

    public ServerClock Clock { get; } = new(content.Clock.GetUtcNow());

    TimeProvider IRedisHost.Clock => Clock;

    public long InFlightMaxBytes => inFlightMaxBytes;

    public long MemoryMaxBytes { get; set; } = 2L << 30;

    public long MemoryBytes { get; set; }

    /// <summary>The transactions that the server has sent, including those that failed.</summary>
    public ConcurrentQueue<ContentOp.Transaction> Commits { get; } = new();

    /// <summary>While this is set, each commit ends with this status and is not applied.</summary>
    public AisStatus? CommitFailure { get; set; }

    public string CommitFailureReason { get; set; } = "this host is out of memory";

    public RefusalCause CommitFailureCause { get; set; } = RefusalCause.MemoryFull;

    /// <summary>A commit with more data is refused, as by hosts whose memory is full.</summary>
    public long CommitMaxBytes { get; set; } = long.MaxValue;

    /// <summary>Commits wait for it on their way to the primary, as they do while another host hangs.</summary>
    public Task CommitDelay { get; set; } = Task.CompletedTask;

    /// <summary>What this host still reads, because later updates are on a slow link. They arrive before the answer to a commit.</summary>
    public ConcurrentDictionary<SectionId, FoundSection> StaleSections { get; } = new();

    /// <summary>Every key has an uncommitted change, as while another host keeps writing it, so no lookup is answered at once.</summary>
    public bool IsAlwaysPending { get; set; }

    /// <summary>The host cannot read its own replica, so only lookups that wait are answered.</summary>
    public bool IsQuarantined { get; set; }

    /// <summary>Called before each lookup that waits.</summary>
    public Action OnLookup { get; set; } = () => { };

    /// <summary>Called before each read of a range.</summary>
    public Action OnPeek { get; set; } = () => { };

    /// <summary>Called before each read of the lease. While time stands still, a test runs code inside a queue's step with it.</summary>
    public Action OnLeaseRead { get; set; } = () => { };

    /// <summary>Called before each call of a session, on the caller's thread.</summary>
    public Action OnAsk { get; set; } = () => { };

    /// <summary>Called before each read of the primary's clock, with which every run of a batch begins.</summary>
    public Action OnClockRead { get; set; } = () => { };

    public bool HasLease { get; set; } = true;

    bool IRedisHost.HasLease
    {
        get
        {
            OnLeaseRead();
            return HasLease;
        }
    }

    public TimeSpan FailoverWithoutLease { get; set; }

    /// <summary>The endpoints of the view's hosts. Without them, each server names itself as the master.</summary>
    public IReadOnlyList<DnsEndPoint>? View { get; set; }

    public HostId Self { get; } = new($"{Guid.NewGuid()}", 1);

    /// <summary>The servers of the other hosts in its view.</summary>
    public ConcurrentDictionary<HostId, RedisServer> Others { get; } = new();

    /// <summary>While this is set, all that it sends to its peers is lost.</summary>
    public bool IsMute { get; set; }

    public int CopiesOf(IEnumerable<CheckpointName> names) => Others.Count;

    public IReadOnlyList<HostId> Peers() => [.. Others.Keys];

    public void Send(HostId peer, PeerMessage.ForRedis message)
    {
        var bytes = PeerMessageCodec.Encode(message);
        if (!IsMute && Others.TryGetValue(peer, out var server))
            server.Host.Post(() => server.Receive((PeerMessage.ForRedis)PeerMessageCodec.Decode(bytes)));
    }

    public IReadOnlyList<DnsEndPoint>? Endpoints() => View;

    public bool IsSecret(ReadOnlySpan<byte> password) => Ascii.Equals(password, Secret);

    public ContentUsage? UsageOf(CheckpointName name) => content.Find(name)?.Usage;

    public long? PrimaryClockOffset(CheckpointName name)
    {
        OnClockRead();
        return 0;
    }

    public System.Collections.Concurrent.ConcurrentQueue<string> Notices { get; } = new();

    public void Inform(string message) => Notices.Enqueue(message);

    public long FootprintOf(int keyLength, long size) => SectionTable.FootprintOf(keyLength, size);

    public void RecordLatency(string user, TimeSpan latency, int commands)
    {
    }

    public (long Median, long P99) LatencyOf(string user) => default;

    public IHostSession StartSession() => new FakeHostSession(this, content);

    public void Post(Action action) => _loop.Post(action);

    public IDisposable? Watch(Socket socket, Action<bool> changed) => (_sockets ??= new(_loop)).Add(socket.SafeHandle, changed);

    public void Dispose()
    {
        _sockets?.Dispose();
        _loop.Dispose();
    }

    public void Warn(string message) => _warnings.Writer.TryWrite(message);

    public void ReportBug(string what, Exception bug) => Warn($"ERROR {what}: {bug}");

    /// <summary>Takes the oldest warning, and waits for one if there is none.</summary>
    public Task<string> NextWarningAsync() => _warnings.Reader.ReadAsync().AsTask().WaitAsync(HostUnderTest.Patience);

    /// <summary>Takes warnings up to the first one with this text, and waits for it if there is none.</summary>
    public async Task<string> WarningWithAsync(string text)
    {
        var warning = await NextWarningAsync();
        return warning.Contains(text, StringComparison.Ordinal) ? warning : await WarningWithAsync(text);
    }

    /// <summary>Every commit of this host's sessions passes here on its way to the shared content.</summary>
    public async Task<Answer> CommitAsync(FakeCheckpoint checkpoint, Change change)
    {
        var delay = CommitDelay;
        var failure = change.Op.DataBytes > CommitMaxBytes ? AisStatus.NoResources : CommitFailure;
        Commits.Enqueue((ContentOp.Transaction)change.Op);
        await delay;
        StaleSections.Clear();
        return failure is { } status ? new(0, status, CommitFailureReason) { Cause = CommitFailureCause } : checkpoint.Execute(change);
    }
}
