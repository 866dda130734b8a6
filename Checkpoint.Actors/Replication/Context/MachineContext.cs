using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>What the parts of one machine share: who it is, the present step's time, and where outputs go.</summary>
internal sealed class MachineContext(HostId self, MachineOptions options, ulong seed)
{
    private List<MachineOutput> _outputs = [];
    private readonly ulong _seed = seed;
    private ulong _random = seed;
    private ulong _lastId;
    private long _calms;
    private MachineJobs? _jobs;

    public HostId Self { get; } = self;

    public MachineOptions Options { get; } = options;

    /// <summary>From the ordering of an update until it is stable, where somebody waits for that.</summary>
    public Durations Rounds { get; } = new();

    /// <summary>From the last word of a host that is left out until this one has the view without it.</summary>
    public Durations Decided { get; } = new();

    /// <summary>From there until that view serves: its hosts have come over, the lease of the one left out has ended, and each checkpoint has its orderer.</summary>
    public Durations Started { get; } = new();

    public TakeoverLog Takeovers { get; } = new();

    public LinkBacklogs Backlogs { get; } = new();

    /// <summary>The number of the view that this host has adopted.</summary>
    public long View { get; set; }

    /// <summary>That view has <see cref="ProtocolFor.RefusalCauses"/>.</summary>
    public bool StatesCauses { get; set; }

    /// <summary>When it adopted that view, by its monotonic clock.</summary>
    public long AdoptedAt { get; set; }

    /// <summary>Until when this host has its lease, by its monotonic clock.</summary>
    public Func<long> LeaseUntil { get; set; } = () => long.MinValue;

    /// <value>Nanoseconds. Never more than a whole lease: a host that is alone in its view may be in another one soon.</value>
    public long LeaseLeft => LeaseUntil() is var until && until > Now ? Math.Min(until - Now, Options.Lease) : 0;

    /// <summary>Monotonic nanoseconds.</summary>
    public long Now { get; private set; }

    /// <summary>Nanoseconds since 1970 UTC.</summary>
    public long Wall { get; private set; }

    /// <summary>
    /// The number of the present calm: while nothing but time and heartbeats comes, what somebody found out about all incarnations stays true. 0: there is none.
    /// </summary>
    public long Calm { get; private set; }

    /// <summary>What is too much for one step.</summary>
    public MachineJobs Jobs => _jobs ??= new MachineJobs(this);

    /// <param name="isCalm">This step takes in nothing but time or a heartbeat, and nothing was under way before it.</param>
    public void Begin(long now, long wall, List<MachineOutput> outputs, bool isCalm = false)
    {
        Calm = !isCalm ? 0 : Calm != 0 ? Calm : ++_calms;
        Now = Math.Max(Now, now);
        Wall = wall;
        _outputs = outputs;
    }

    /// <summary>A message is not sent again while the link may still hold it.</summary>
    public bool IsResendDue(HostId to, long resendAt) => Now >= resendAt && !Backlogs.HoldsOlderThan(to, resendAt);

    public void Out(MachineOutput output) => _outputs.Add(output);

    public void Send(HostId to, HostMessage message) => _outputs.Add(new MachineOutput.Send(to, message));

    public void Reply(object caller, ReplicaAgentProtocol.IReply reply) => _outputs.Add(new MachineOutput.Reply(caller, reply));

    public void Log(MachineOutput.LogLevel level, string text) => _outputs.Add(new MachineOutput.Log(level, text));

    /// <summary>Unique in this run of this host.</summary>
    public ulong NextId() => ++_lastId;

    /// <summary>SplitMix64: the same seed gives the same numbers.</summary>
    public ulong NextRandom()
    {
        return Mix(_random += 0x9E3779B97F4A7C15UL);
    }

    /// <summary>For a cluster's first view. It takes none of the numbers above.</summary>
    public Guid NewIdentity()
    {
        Span<byte> bytes = stackalloc byte[16];
        System.Buffers.Binary.BinaryPrimitives.WriteUInt64LittleEndian(bytes, Mix(~_seed));
        System.Buffers.Binary.BinaryPrimitives.WriteUInt64LittleEndian(bytes[8..], Mix(~_seed ^ (ulong)Self.Uid));
        return new Guid(bytes);
    }

    private static ulong Mix(ulong z)
    {
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9UL;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EBUL;
        return z ^ (z >> 31);
    }
}
