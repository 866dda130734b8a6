using Checkpoint.Actors.Diagnostics;

namespace Checkpoint.Simulation;

/// <summary>How bad the world of one schedule is, drawn from its seed. Times are nanoseconds.</summary>
public sealed record SimProfile
{
    public const long Millisecond = 1_000_000;
    public const long Second = 1_000 * Millisecond;

    public static readonly SimProfile Calm = new();

    public int Hosts { get; init; } = 3;

    /// <summary>With three seconds as many schedules find a tenth more of what is planted, and cost a third more.</summary>
    public long FaultTime { get; init; } = 2 * Second;

    public double Loss { get; init; }

    public double Duplication { get; init; }

    public long DelayMax { get; init; } = 2 * Millisecond;

    /// <summary>Probability of a delay between DelayMax and thirty times that.</summary>
    public double LongDelay { get; init; }

    /// <summary>Messages to one host may overtake each other.</summary>
    public bool Reorders { get; init; }

    /// <summary>Rates of clocks lie within this many per mille around the true one.</summary>
    public int DriftPerMille { get; init; }

    /// <summary>Mean time between two faults.</summary>
    public long FaultInterval { get; init; } = 400 * Millisecond;

    /// <summary>A client waits at most so long between two calls. Busy ones make calls meet each other; slow ones let faults meet hosts at rest.</summary>
    public long CallIntervalMax { get; init; } = 60 * Millisecond;

    public double Crashes { get; init; }

    public double Cuts { get; init; }

    public double OneWayCuts { get; init; }

    public double Pauses { get; init; }

    public double JournalOutages { get; init; }

    public double Drains { get; init; }

    /// <summary>How often work on content begins to throw at one host, for a while.</summary>
    public double Throws { get; init; }

    /// <summary>Of so many in a thousand writes no host can do what they say.</summary>
    public int PoisonPerMille { get; init; }

    /// <summary>Where such a write throws, at every host.</summary>
    public ContentStep PoisonStep { get; init; } = ContentStep.Apply;

    /// <summary>Vectors are worked on in slices, with everything that may happen between them.</summary>
    public bool Slices { get; init; }

    /// <summary>Client processes of each host that create ephemeral sections and end.</summary>
    public int Sessions { get; init; }

    /// <summary>Client processes of each host that count in one section.</summary>
    public int Counters { get; init; }

    /// <summary>Clients on each host that commit transactions.</summary>
    public int Transactors { get; init; }

    /// <summary>Redis connections on each host.</summary>
    public int RedisClients { get; init; }

    /// <summary>They set the next number whatever has happened since they read the last one.</summary>
    public bool CountsWithoutCondition { get; init; }

    /// <summary>Client processes at a time that create, open, close and unlink checkpoints by name, through the entities; nobody else is there then.</summary>
    public int Programs { get; init; }

    /// <summary>Those programs live long, and do little else than to open collocated checkpoints and set their active replicas.</summary>
    public bool SetsActiveReplicas { get; init; }

    /// <summary>Programs on other machines (<see cref="SimRemotes"/>); nobody else is there then.</summary>
    public int RemoteClients { get; init; }

    /// <summary>How long hosts that came in are not left out for their silence. No host says here that its start is over.</summary>
    public long ArrivalPatience { get; init; }

    /// <summary>A dead process on the same machine is known to be dead.</summary>
    public bool KernelKnows { get; init; } = true;

    /// <summary>Asynchronous updates gather although calls are as far apart as they are here.</summary>
    public bool Gathers { get; init; }

    /// <summary>Inputs wait in the hosts' mailboxes (<see cref="SimMailbox"/>).</summary>
    public bool Queues { get; init; }

    /// <summary>Replicas become idle, and entities are passivated, between any two calls.</summary>
    public bool Idles { get; init; }

    /// <summary>Each host has a store (<see cref="SimStores"/>).</summary>
    public bool Disks { get; init; }

    /// <summary>C programs that track each checkpoint.</summary>
    public int Standbys { get; init; }

    /// <summary>Instances of a program with replicated state; nobody else is there then.</summary>
    public int Leaders { get; init; }

    /// <summary>Names are recorded as moved to another site, and released.</summary>
    public bool Moves { get; init; }

    /// <summary>As with etcd or Kubernetes.</summary>
    public bool HoldsJournal { get; init; }

    /// <summary>The protocol with which the cluster is founded.</summary>
    public int FirstProtocol { get; init; } = Protocol.HostProtocol.Version;

    /// <summary>See <see cref="SimUpgrades"/>.</summary>
    public bool Upgrades { get; init; }

    public FirewallKind Firewall { get; init; }

    public SicknessKind Sickness { get; init; }

    /// <summary>Nothing but a firewall or a sickness makes a host fail or seem to.</summary>
    public bool IsCalm => Loss + LongDelay + Crashes + Cuts + OneWayCuts + Pauses + JournalOutages + Drains + Throws == 0;

    /// <summary>That of a schedule in a long run: the seed says all.</summary>
    public static SimProfile Of(ScheduleKind kind, ulong seed)
    {
        var drawn = Draw(new SimRandom(seed ^ 0xC0FFEE)) with { Gathers = seed % 3 == 0, Queues = seed % 5 == 0, Idles = seed % 7 < 4 };
        return kind switch
        {
            ScheduleKind.Faulty => drawn,
            ScheduleKind.Sliced => drawn with { Slices = true },
            ScheduleKind.Throwing => drawn.Throwing(seed, seed % 2 == 0 ? ContentStep.Apply : ContentStep.TakeIn),
            ScheduleKind.Owners => drawn with { Sessions = 2, Slices = seed % 4 == 0 },
            ScheduleKind.Names => drawn with { Programs = 5 },
            ScheduleKind.Actives => drawn with { Programs = 5, SetsActiveReplicas = true, Crashes = 2, FaultTime = 4 * Second },
            ScheduleKind.Disks => drawn with { Hosts = 1 + (int)(seed % 4), Disks = true, Slices = seed % 3 == 1, FaultTime = 3 * Second },
            ScheduleKind.Journals => Of(ScheduleKind.Disks, seed) with { HoldsJournal = true },
            ScheduleKind.Standbys => Of(ScheduleKind.Disks, seed) with { Standbys = 2 },
            ScheduleKind.Moves => Of(ScheduleKind.Disks, seed) with { Moves = true },
            ScheduleKind.Leaders => drawn with { Leaders = 3, Slices = seed % 3 == 1, FaultTime = 4 * Second },
            ScheduleKind.Upgrades => drawn with { FirstProtocol = SimUpgrades.Earlier, Upgrades = true, Crashes = 2 },
            ScheduleKind.Remotes => drawn with { RemoteClients = seed % 20 == 0 ? 100 : 6, FaultTime = 3 * Second },
            ScheduleKind.Transactions => drawn with { Transactors = 2, Slices = seed % 2 == 0 },
            ScheduleKind.Redis => drawn with { RedisClients = 3, Slices = seed % 4 == 0 },
            ScheduleKind.Firewalls => (seed % 2 == 0 ? drawn : Calm with { Hosts = drawn.Hosts, CallIntervalMax = drawn.CallIntervalMax }) with
            {
                Firewall = (FirewallKind)(1 + (seed % 3)),
                FaultTime = 5 * Second,
            },
            ScheduleKind.Sick => drawn.Sick(seed),
            _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "no such kind"),
        };
    }

    /// <param name="poison">Where updates throw that no host can apply.</param>
    public SimProfile Throwing(ulong seed, ContentStep poison) => this with { Throws = 2, PoisonPerMille = (int)(seed % 3) * 10, PoisonStep = poison };

    public static SimProfile Draw(SimRandom random)
    {
        var isLossy = random.Chance(0.5);
        return new SimProfile
        {
            Hosts = 2 + random.Below(4),
            Loss = isLossy ? random.Below(60) / 1000.0 : 0,
            Duplication = random.Chance(0.4) ? random.Below(100) / 1000.0 : 0,
            DelayMax = random.Pick([Millisecond / 2, 2 * Millisecond, 20 * Millisecond]),
            LongDelay = random.Chance(0.3) ? 0.02 : 0,
            Reorders = random.Chance(0.5),
            DriftPerMille = random.Below(30),
            FaultInterval = random.Between(150, 900) * Millisecond,
            Crashes = random.Chance(0.7) ? 1 : 0,
            Cuts = random.Chance(0.6) ? 1 : 0,
            OneWayCuts = random.Chance(0.4) ? 1 : 0,
            Pauses = random.Chance(0.5) ? 1 : 0,
            JournalOutages = random.Chance(0.3) ? 0.7 : 0,
            Drains = random.Chance(0.3) ? 0.5 : 0,
            KernelKnows = random.Chance(0.6),
            CallIntervalMax = random.Pick([60, 150, 250, 400]) * Millisecond,
        };
    }

    /// <summary>A verdict needs a view that lasts, so other faults are rare, and every second schedule has none.</summary>
    private SimProfile Sick(ulong seed)
    {
        var sickness = (SicknessKind)(1 + (seed / 2 % (ulong)SicknessKind.Needed));
        var others = seed % 2 == 0 ? this with { FaultInterval = 4 * FaultInterval, DelayMax = Calm.DelayMax } : Calm with { Hosts = Hosts };
        return others with
        {
            Sickness = sickness,
            CallIntervalMax = 2 * CallIntervalMax,
            FaultTime = (sickness is SicknessKind.Moving or SicknessKind.Needed ? 6 : 4) * Second,
        };
    }
}
