using System.Globalization;
using Akka.Actor;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Host.Metrics;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using Checkpoint.Transport;

namespace Checkpoint.Host.Lifecycle;

/// <summary>How far a host is in its life, and what its agent says now: for those who watch it. Any thread may ask.</summary>
public sealed class HostState(TimeProvider clock) : IServiceState
{
    private static readonly TimeSpan AgentPatience = TimeSpan.FromSeconds(1);

    /// <summary>So old an answer of the agent, or its silence, is good enough: however many ask, it is asked once in this time.</summary>
    private static readonly TimeSpan GoodFor = TimeSpan.FromMilliseconds(500);

    /// <summary>Ten times the longest heartbeat interval. Peers have evicted a host whose agent was silent for this long.</summary>
    private static readonly TimeSpan HungAfter = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private ReplicaAgentProtocol.AgentFigures? _figures;
    private long? _askedAt;
    private volatile CheckpointNode? _node;
    private volatile string? _leaving;
    private volatile bool _isOpen;
    private volatile bool _awaitsJournal;

    /// <value>Null until the service's actors run.</value>
    public CheckpointNode? Node => _node;

    /// <value>Where it answers HTTP, known before its first actor system; null: nowhere.</value>
    public System.Net.IPEndPoint? Http { get; set; }

    /// <value>Null while it serves no Redis clients.</value>
    public RedisServer? Redis { get; set; }

    /// <summary>The last views that this host has adopted, the oldest first.</summary>
    public IReadOnlyList<ViewChange> ViewChanges { get; set; } = [];

    public TimeProvider Clock => clock;

    /// <summary>Why no program can connect to the local socket, or null.</summary>
    public Func<Alarm?> SocketAlarm { get; set; } = () => null;

    /// <summary>The start reads its store or waits for others, which has no time limit.</summary>
    public bool AwaitsStores { get; set; }

    /// <summary>What a host that starts on probation says until its agent runs; null for any other.</summary>
    public string? EarlyProbation { get; set; }

    public bool WaitsForOthers => AwaitsStores || (_node is null && EarlyProbation is not null)
        || _node is { Serving.IsCompleted: true } or { ProbationEnded.IsCompleted: false };

    /// <summary>An actor system begins its start.</summary>
    public void Begins() => (_node, _isOpen, _leaving, EarlyProbation) = (null, false, null, null);

    /// <summary>The start has tried the journal in vain, and tries again.</summary>
    public void AwaitsJournal() => _awaitsJournal = true;

    /// <summary>The service's actors run.</summary>
    public void Joined(CheckpointNode node) => (_node, _awaitsJournal) = (node, false);

    /// <summary>The gateway takes clients.</summary>
    public void Opened() => _isOpen = true;

    public void Leaves(string why) => _leaving = why;

    /// <summary>
    /// For supervisors that kill what fails. A host that waits for peers or the journal is live: it may have the last replica. So is one that starts or
    /// leaves, since both have a time limit of their own. Never blocks.
    /// </summary>
    /// <returns>One line; null: it is live.</returns>
    public string? WhyNotLive() => _leaving is null && _node?.Services.Machine?.Silence is { } silence && silence >= HungAfter
        ? string.Create(CultureInfo.InvariantCulture, $"its replication agent hangs: no progress for {silence.TotalSeconds:0} s")
        : null;

    /// <summary>Of a host that serves, in a few words.</summary>
    public string Summary() => Read() is { Agent: { } agent, Counters: { } counters }
        ? $"serving in view {agent.ViewNumber} with {agent.ViewHosts.Count} {(agent.ViewHosts.Count == 1 ? "host" : "hosts")}: "
            + $"{agent.Checkpoints} checkpoints, {counters.Clients} clients"
        : "serving";

    /// <summary>For metrics.</summary>
    public HostReading Read() => new(Figures(), _node?.Services.Counters)
    {
        AwaitsJournal = _awaitsJournal,
        Redis = Redis,
        CertificateExpires = _node is { } node ? SocketTransport.Of(node.System)?.Tls?.Current.Expires : null,
    };

    /// <returns>Null while there is no agent, or when it is silent.</returns>
    private ReplicaAgentProtocol.AgentFigures? Figures()
    {
        lock (_gate)
        {
            if (_node is not { } node)
                return null;
            if (_askedAt is { } askedAt && clock.GetElapsedTime(askedAt) < GoodFor)
                return _figures;
            _figures = Ask(node);
            _askedAt = clock.GetTimestamp();
            return _figures;
        }
    }

    public string? WhyNotReady() => WhyNotReadyForNetwork() ?? SocketAlarm()?.What;

    /// <returns>One line; null: it serves, and has everything that its view has.</returns>
    public string? WhyNotReadyForNetwork()
    {
        if (_leaving is { } leaving)
            return $"it leaves: {leaving}";
        if (_node is not { } node)
            return EarlyProbation ?? (_awaitsJournal ? "it starts: it waits for the journal" : "it starts: it has not joined yet");
        if (Figures() is not { } agent)
            return "its replication does not respond";
        if (!node.ProbationEnded.IsCompleted)
            return agent.Alarms.FirstOrDefault(alarm => alarm.Kind == Alarm.Probation)?.What ?? "this host is on probation";
        if (!agent.ViewHosts.Contains(node.Services.Self))
            return agent.Alarms.FirstOrDefault(alarm => alarm.Kind is Alarm.StoreMissing or Alarm.AddressChanged)?.What ?? "it is in no view yet";
        if (!agent.Serving || agent.Alarms.Any(alarm => alarm.Kind == Alarm.FailoverBlocked))
            return WhyNotServing(agent);
        if (!_isOpen)
            return "its gateway is not open yet";
        var own = agent.Hosts.Rows.First(row => row.Host == node.Services.Self);
        return node.Filled.IsCompleted ? null : $"it does not hold every checkpoint yet ({own.Text})";
    }

    /// <summary>
    /// A host whose store fails stays ready: it serves from memory. So does one with stuck commits, because they are stuck at every host,
    /// and a load balancer would take away the reads and the other checkpoints too.
    /// </summary>
    /// <returns>One line; null: neither is the case.</returns>
    public string? WhyDegraded() => Figures()?.Alarms.FirstOrDefault(alarm => alarm.Kind is Alarm.StoreFailing or Alarm.CommitsStuck)?.What;

    /// <summary>A view that has served does so no more without a lease: a starved host may lose it though it hears all others.</summary>
    public static string WhyNotServing(ReplicaAgentProtocol.AgentFigures agent)
    {
        if (agent.Alarms.FirstOrDefault(alarm => alarm.StopsService) is { } alarm)
            return alarm.What.ReplaceLineEndings(" ");
        if (agent.Unheard.Count > 0)
            return $"view {agent.ViewNumber} does not serve: {string.Join(", ", agent.Unheard.Select(host => host.Address))} not responding";
        return agent.WithoutLease is { } time
            ? string.Create(CultureInfo.InvariantCulture, $"no lease for {time / (double)AisTime.NanosecondsPerSecond:0.0} s: this host or the others are starved or cut off")
            : $"view {agent.ViewNumber} does not serve yet";
    }

    private static ReplicaAgentProtocol.AgentFigures? Ask(CheckpointNode node)
    {
        try
        {
            return node.Services.Agent.Ask<ReplicaAgentProtocol.AgentFigures>(new ReplicaAgentProtocol.GetAgentFigures(0), AgentPatience).GetAwaiter().GetResult();
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }
}
