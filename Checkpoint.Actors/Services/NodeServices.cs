using Akka.Actor;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Actors.Transit;
using Checkpoint.Protocol;

namespace Checkpoint.Actors;

/// <summary>What every actor of a node may need of the node: given by constructor, made once by the node guardian.</summary>
/// <param name="Self">This run of this host.</param>
/// <param name="NodeName">The <c>node-name</c> that operators know it by.</param>
/// <param name="Clock">The node's one clock: wall time for AIS times, <see cref="TimeProvider.GetTimestamp"/> for deadlines and leases, in nanoseconds.</param>
public sealed record NodeServices(HostId Self, string NodeName, TimeProvider Clock)
{
    public TimeProvider Clock { get; } = NanosecondClock.Of(Clock);

    /// <summary>The host's ReplicaAgent; set before any session or entity starts.</summary>
    public IActorRef Agent { get; init; } = ActorRefs.Nobody;

    /// <summary>What this host holds, for reads and writes that need no actor; null where all ask the agent.</summary>
    public MachineGate? Machine { get; init; }

    /// <summary>The host's section map.</summary>
    public IActorRef Map { get; init; } = ActorRefs.Nobody;

    /// <summary>Whom to ask for a checkpoint: a command goes to the host of its CheckpointActor until it is answered.</summary>
    public IActorRef Checkpoints { get; init; } = ActorRefs.Nobody;

    /// <summary>Whether this failure of the journal proves that none of the rows is in it. Nothing does, for journals that nobody knows.</summary>
    public Func<Exception, bool> ProvesUnwritten { get; init; } = _ => false;

    /// <summary>Whether this host has yet to count the checkpoints that were lost before its start.</summary>
    public Func<bool> IsCountingLosses { get; init; } = () => false;

    /// <summary>Whether this host may take what it has to keep. The agent tells it of the time.</summary>
    public MemoryWatch Memory { get; init; } = MemoryWatch.OfProcess(() => 0);

    /// <summary>What the clients of this host may hold of its memory.</summary>
    public TransitBudgets Transit { get; init; } = new(SessionOptions.Defaults.NodeInFlightBytesMax, Clock);

    /// <summary>What <c>/metrics</c> tells of calls, clients and the journal.</summary>
    public HostCounters Counters { get; init; } = new();

    /// <summary>The host's session registry.</summary>
    public IActorRef Sessions { get; init; } = ActorRefs.Nobody;

    /// <summary>Tells sessions the members of each view.</summary>
    public IActorRef Members { get; init; } = ActorRefs.Nobody;

    /// <summary>Ends abandoned sessions on all hosts. Null where there is no cluster.</summary>
    public IActorRef? Fences { get; init; }

    /// <summary>Null where there is no cluster.</summary>
    public IActorRef? KeptHandles { get; init; }

    public RedisClients Redis { get; } = new();

    internal MirrorJoins MirrorJoins { get; } = new();

    internal RefusedUnlinks RefusedUnlinks { get; } = new();

    internal EndedPrograms EndedPrograms { get; } = new();

    internal StoppedHosts StoppedHosts { get; } = new();

    internal StoppedHosts StoppedRelays { get; init; } = new();

    internal ReattachHold ReattachHold { get; init; } = new(TimeSpan.Zero);
}
