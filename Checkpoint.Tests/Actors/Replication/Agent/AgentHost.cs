using System.Collections.Concurrent;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Event;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Checkpoint.Transport;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>
/// A host's agent with its real links and clock, and no other part of the service: the journal of views is a list that the hosts of a test share, and who is a
/// member the test says. Hosts are missed after 20 s of silence, far beyond what any of this takes.
/// </summary>
internal sealed class AgentHost : IAsyncDisposable
{
    public const int SectionBytesMax = 16 << 20;

    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private static readonly MachineOptions Options = new()
    {
        TickInterval = 5 * AisTime.NanosecondsPerMillisecond,
        Heartbeat = 50 * AisTime.NanosecondsPerMillisecond,
        Detection = 20 * AisTime.NanosecondsPerSecond,
        Lease = 20 * AisTime.NanosecondsPerSecond,
        BytesMax = 1 << 30,
        IncarnationsMax = 100,
        JournalPatience = 5 * AisTime.NanosecondsPerSecond,
        ArrivalPatience = 0,
        TrackersMax = 1,
    };

    private readonly TimeProvider _clock = NanosecondClock.Of(TimeProvider.System);
    private readonly Heard _log;
    private readonly Heard _views;
    private ulong _number;

    private AgentHost(ActorSystem system, SharedRows rows, Checkpoint.Transport.Links.LinkSockets sockets)
    {
        (System, LinkPort) = (system, sockets.Port);
        Id = HostIds.Of(Akka.Cluster.Cluster.Get(system).SelfUniqueAddress);
        _log = Told(typeof(LogEvent));
        _views = Told(typeof(ReplicaAgentProtocol.ViewServing));
        var neighbours = new AgentNeighbours(system.ActorOf(Props.Create(() => new Journal(rows))), system.ActorOf(Props.Create(() => new Ear(Map))));
        var machine = new MachineGate(new HostMachine(Id, Options with { ContentFault = Faults.Throw }, (ulong)Id.Uid), _clock);
        var options = AgentOptions.From(CheckpointReference.Defaults()) with { OwnsProcess = false };
        Agent = system.ActorOf(Props.Create(() => new Parent(ReplicaAgent.Props(machine, Id, _clock, options, neighbours, Faults, MemoryWatch.OfProcess(() => 0), sockets))), "checkpoint")
            .Ask<IActorRef>("agent").Result;
        Agent.Tell(ReplicaAgent.HasArrived.Instance);
    }

    public ActorSystem System { get; }

    /// <summary>Where links of other hosts come in.</summary>
    public int LinkPort { get; }

    public HostId Id { get; }

    public IActorRef Agent { get; }

    public FaultSwitch Faults { get; } = new(FaultSettings.None);

    /// <summary>What the map of sections was told.</summary>
    public Heard Map { get; } = new();


    /// <summary>As the host itself has it in its gossip.</summary>
    public Member Member => Akka.Cluster.Cluster.Get(System).SelfMember;

    public static async Task<AgentHost> StartAsync(SharedRows rows, string role = "checkpoint")
    {
        var system = ActorSystem.Create("checkpoint", ReleaseRole.AddTo(ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = WARNING
              stdout-loglevel = OFF
              loggers = []
              coordinated-shutdown {
                run-by-actor-system-terminate = off
                run-by-clr-shutdown-hook = off
                exit-clr = off
              }
              remote.checkpoint-tcp.hostname = "127.0.0.1"
              cluster.roles = ["{{role}}"]
            }
            """).WithFallback(CheckpointReference.Cluster()).WithFallback(CheckpointReference.Actors())));
        var cluster = Akka.Cluster.Cluster.Get(system);
        await cluster.JoinAsync(cluster.SelfAddress).WaitAsync(Patience);
        return new AgentHost(system, rows, await SocketTransport.Of(system)!.ListenForLinksAsync(0));
    }

    /// <summary>As gossip would tell each of them of the others; then one view of them all serves.</summary>
    public static async Task JoinAsync(params AgentHost[] hosts)
    {
        foreach (var host in hosts)
            foreach (var other in hosts.Where(other => other != host))
                host.Agent.Tell(new ClusterEvent.MemberUp(other.Member));
        foreach (var host in hosts)
            await host.ServesAsync(hosts);
    }

    /// <summary>The next line of the log that has these words.</summary>
    public Task<LogEvent> LogsAsync(string words) => _log.OfAsync<LogEvent>(line => line.ToString().Contains(words, StringComparison.Ordinal));

    public Task<ReplicaAgentProtocol.ViewServing> ServesAsync(params AgentHost[] hosts) =>
        _views.OfAsync<ReplicaAgentProtocol.ViewServing>(view => view.Hosts.Order().SequenceEqual(hosts.Select(host => host.Id).Order()));

    /// <param name="seconds">Until the call's deadline.</param>
    public Task<T> AskAsync<T>(Func<ulong, long, ReplicaAgentProtocol.AgentCommand> command, int seconds = 10) =>
        Agent.Ask<T>(command(++_number, _clock.GetTimestamp() + (seconds * AisTime.NanosecondsPerSecond)), Patience);

    public async Task<(AisStatus Status, IncarnationId Incarnation)> CreateAsync(string name)
    {
        var id = new IncarnationId(Guid.NewGuid());
        var attributes = new CreationAttributes(CreationFlags.WriteAllReplicas, SectionBytesMax, 0, 64, SectionBytesMax, 64);
        var done = await AskAsync<ReplicaAgentProtocol.Done>((number, deadline) => new ReplicaAgentProtocol.Control(
            number, id, new ControlBody.Create(IncarnationState.Of(id, new CheckpointName(name), attributes, Id, AisTime.Now(_clock))), deadline));
        return (done.Status, id);
    }

    public async Task<ContentResult> ChangeAsync(IncarnationId incarnation, ContentOp op, int seconds = 10) => (await AskAsync<ReplicaAgentProtocol.ChangeAnswer>((number, deadline) =>
        new ReplicaAgentProtocol.Change(number, incarnation, new SessionId(new Guid((int)Id.Uid, 0, 0, new byte[8])), 7, op, deadline), seconds)).Result;

    public async Task<byte[]> ReadAsync(IncarnationId incarnation, SectionId section) =>
        (await AskAsync<ReplicaAgentProtocol.QueryAnswer>((number, deadline) => new ReplicaAgentProtocol.Query(
            number, incarnation, new QueryBody.Read([new ReadElement(section, 0, ReadElement.Whole)]), deadline))).Data().Single().ToArray();

    /// <summary>Its process ends, and says nothing to anybody.</summary>
    public async Task KillAsync()
    {
        ((ExtendedActorSystem)System).Abort();
        await System.WhenTerminated.WaitAsync(Patience);
    }

    public async ValueTask DisposeAsync() => await KillAsync();

    private Heard Told(Type type)
    {
        var heard = new Heard();
        System.EventStream.Subscribe(System.ActorOf(Props.Create(() => new Ear(heard))), type);
        return heard;
    }

    /// <summary>The journal of views.</summary>
    internal sealed class SharedRows
    {
        public ConcurrentQueue<ViewRow> Rows { get; } = new();

        public volatile bool IsAway;
    }

    /// <summary>What an actor was told, in order, for one who waits at a time.</summary>
    internal sealed class Heard
    {
        private readonly Channel<object> _all = Channel.CreateUnbounded<object>();

        public void Add(object message) => _all.Writer.TryWrite(message);

        /// <summary>The next one that fits; what is before it is forgotten.</summary>
        public async Task<T> OfAsync<T>(Func<T, bool> fits)
        {
            using var limit = new CancellationTokenSource(Patience);
            await foreach (var message in _all.Reader.ReadAllAsync(limit.Token))
                if (message is T wanted && fits(wanted))
                    return wanted;
            throw new InvalidOperationException("nothing more comes");
        }
    }

    private sealed class Ear : ReceiveActor
    {
        public Ear(Heard heard) => ReceiveAny(heard.Add);
    }

    private sealed class Parent : ReceiveActor
    {
        public Parent(Props agent)
        {
            var child = Context.ActorOf(agent, "agent");
            ReceiveAny(_ => Sender.Tell(child));
        }
    }

    private sealed class Journal : ReceiveActor
    {
        public Journal(SharedRows rows)
        {
            Receive<ViewJournalProtocol.Read>(_ => Sender.Tell(rows.IsAway ? new ViewJournalProtocol.Away(0, "the test took it") : new ViewJournalProtocol.Rows([.. rows.Rows])));
            Receive<ViewJournalProtocol.Append>(append =>
            {
                lock (rows)
                {
                    var won = append.Row.Number == 1 + (rows.Rows.LastOrDefault()?.Number ?? 0);
                    if (won)
                        rows.Rows.Enqueue(append.Row);
                    Sender.Tell(new ViewJournalProtocol.Appended(append.Row.Number, won, rows.Rows.FirstOrDefault(row => row.Number == append.Row.Number), [.. rows.Rows]));
                }
            });
        }
    }
}
