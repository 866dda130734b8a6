using Checkpoint.Actors.Content;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Simulation.Names;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>
/// Hosts, network, journal and time of one schedule, in one thread. Everything that happens is an event in a queue; the seed decides
/// when, and whether.
/// </summary>
public sealed partial class SimWorld
{
    private static readonly MachineOptions Options = new()
    {
        TickInterval = 10 * Millisecond,
        Heartbeat = 75 * Millisecond,
        Detection = 275 * Millisecond,
        Lease = 500 * Millisecond,
        BytesMax = 2L * 1024 * 1024 * 1024,
        IncarnationsMax = 100_000,
        JournalPatience = 5_000 * Millisecond,
        StoreIdle = 1 * Second,
        FillWindow = 2,
        RoundsMax = 2,
        UnreachablePatience = 600 * Millisecond,
        ArrivalPatience = 0, // Schedules of before stay what they were; the profile may have another one.
        TombstoneTime = 4 * Second, // Above every fault's duration and every deadline here, as the real one is there.
    };

    /// <summary>A vector of three elements is checked, applied and read an element at a time.</summary>
    private static readonly MachineOptions Sliced = Options with { StepWorkMax = 2 * ContentWork.PerElement, SliceWork = 1 };

    /// <summary>Sixteen million events, and nine minutes.</summary>
    private const int OrderBits = 24;

    private readonly SimMap _map;
    private readonly SimFirewall _firewall;
    private ulong _lastReadId;
    /// <summary>Moments, and for events of one moment the order in which they were asked for.</summary>
    private readonly PriorityQueue<int, long> _events = new();

    /// <summary>What happens then, by the number that is in the queue, which moves numbers faster than references; and the numbers that are free.</summary>
    private readonly List<SimEvent> _happenings = [];

    private readonly Stack<int> _free = new();

    /// <summary>Lists for the outputs of steps: one step may lead to another one before all of its outputs are carried out.</summary>
    private readonly Stack<List<MachineOutput>> _outputs = new();

    private long _order;

    public SimWorld(ulong seed, SimProfile profile)
    {
        (Seed, Profile, Random) = (seed, profile, new SimRandom(seed));
        (Checker, Owners, Counters, Names) = (new SimChecker(this), new SimOwners(this), new SimCounters(this), new SimNames(this));
        Remotes = new SimRemotes(this);
        _map = new SimMap(Checker);
        Upgrades = new SimUpgrades(this);
        _firewall = new SimFirewall(this);
        Sickness = new SimSickness(this);
        Stores = profile.Disks ? new SimStores(this) : null;
        for (var slot = 0; slot < profile.Hosts; slot++)
            Start(slot, Random.Between(0, 200) * Millisecond);
    }

    public ulong Seed { get; }

    public SimProfile Profile { get; }

    public SimRandom Random { get; }

    public SimJournal Journal { get; } = new();

    public SimChecker Checker { get; }

    public SimOwners Owners { get; }

    public SimCounters Counters { get; }

    public SimTransactions Transactions => field ??= new(this);

    public SimRedis Redis => field ??= new(this);

    public SimNames Names { get; }

    public SimRemotes Remotes { get; }

    public SimSickness Sickness { get; }

    public SimUpgrades Upgrades { get; }

    /// <summary>Null where hosts have none.</summary>
    public SimStores? Stores { get; }

    public long Time { get; private set; }

    /// <summary>Those of operations that write are odd, and drawn.</summary>
    public ulong NextReadId() => _lastReadId += 2;

    /// <summary>Nanoseconds since 1970, as fine as a clock of .NET tells them.</summary>
    public long Wall => Time - (Time % TimeSpan.NanosecondsPerTick) + (1_700_000_000 * Second);

    /// <summary>Every process that ever ran.</summary>
    public List<SimHost> Hosts { get; } = [];

    public bool IsFaulty { get; set; } = true;

    /// <summary>Times that a machine asked to go on.</summary>
    public long Slices { get; private set; }

    /// <summary>Told of every output that is not the world's own business.</summary>
    public Action<SimHost, MachineOutput> Told { get; set; } = (_, _) => { };

    public Action<SimHost> Started { get; set; } = _ => { };

    /// <summary>Told of every message between hosts.</summary>
    public Action<HostMessage> Sent { get; set; } = _ => { };

    public List<string>? Trace { get; set; }

    public SimHost? Running(int slot) => Hosts.Find(host => host.Slot == slot && host.IsAlive);

    public IEnumerable<SimHost> Alive => Hosts.Where(host => host.IsAlive);

    public void At(long delay, Action action) => AtTime(Time + delay, new SimEvent(action));

    /// <summary>Both in one number, which is compared faster than two. What is due after minutes never happens: no schedule takes that long.</summary>
    private void AtTime(long time, SimEvent happening)
    {
        if (++_order >> OrderBits != 0)
            throw new InvalidOperationException($"{_order} events are more than a schedule may have");
        if (!_free.TryPop(out var number))
        {
            number = _happenings.Count;
            _happenings.Add(default);
        }

        _happenings[number] = happening;
        _events.Enqueue(number, (Math.Min(time, long.MaxValue >> OrderBits) << OrderBits) + _order);
    }

    public void RunUntil(long time)
    {
        while (_events.TryPeek(out var number, out var at) && at >> OrderBits <= time)
        {
            _events.Dequeue();
            var next = _happenings[number];
            _free.Push(number);
            Time = at >> OrderBits;
            if (next.Input is { } input)
                Step(next.Host!, input);
            else
                next.Action!();
        }

        Time = time;
    }

    /// <summary>Until the condition holds, or the time is over.</summary>
    public bool RunUntil(Func<bool> condition, long timeMax, long interval = 20 * Millisecond)
    {
        var end = Time + timeMax;
        while (!condition())
        {
            if (Time >= end)
                return false;
            RunUntil(Math.Min(end, Time + interval));
        }

        return true;
    }

    /// <summary>It happens at that host as soon as it runs, if it lives.</summary>
    public void Do(SimHost host, Action action)
    {
        if (host.Runs)
            action();
        else if (host.IsAlive)
            host.Stalled.Enqueue(action);
    }

    public void Step(SimHost host, MachineInput input)
    {
        if (host is { IsAlive: true, Mailbox: { } mailbox })
            mailbox.Add(input);
        else if (host.Runs)
            Take(host, input);
        else if (host.IsAlive)
            StepLater(host, input);
    }

    private void StepLater(SimHost host, MachineInput input) => host.Stalled.Enqueue(() => Take(host, input));

    private void Take(SimHost host, MachineInput input)
    {
        Trace?.Add($"{Time / 1000,10} {host.Id} <- {input}");
        var outputs = _outputs.TryPop(out var spare) ? spare : [];
        host.Gate.Step(input, outputs);
        host.Machine.Verify();
        foreach (var output in outputs)
            if (output is MachineOutput.Send send)
                Send(host, send);
            else
                CarryOut(host, output);
        outputs.Clear();
        _outputs.Push(outputs);
    }

    public void Crash(SimHost host)
    {
        Trace?.Add($"{Time / 1000,10} {host.Id} crashes");
        host.IsAlive = false;
        Checker.OnEnded(host);
        Names.OnEnded(host);
        foreach (var other in Alive)
            if (Random.Chance(0.7))
                At(Random.Between(1, 30) * Millisecond, () => Step(other, new MachineInput.Suspect(host.Id)));
        At(Random.Between(50, 400) * Millisecond, TellMembership);
        At(Random.Between(100, 1500) * Millisecond, () => Start(host.Slot, 0));
    }

    public void Pause(SimHost host, long duration)
    {
        host.IsPaused = true;
        At(duration, () => Resume(host));
    }

    public void Resume(SimHost host)
    {
        if (!host.IsPaused)
            return;
        host.IsPaused = false;
        while (host.Stalled.TryDequeue(out var action))
            Do(host, action);
    }

    public void Heal()
    {
        _cuts.Clear();
        _aloneSince.Clear();
        _firewall.End();
        Sickness.End();
        Journal.IsAway = false;
        foreach (var host in Hosts)
        {
            host.Throws = null;
            Resume(host);
        }

        IsFaulty = false;
    }

    private void Start(int slot, long delay) => At(delay, () =>
    {
        if (Running(slot) is not null)
            return;
        var rate = 1 + ((Random.Below((2 * Profile.DriftPerMille) + 1) - Profile.DriftPerMille) / 1000.0);
        var id = new HostId($"host{slot}:1", (long)(Random.Next() >> 2));
        SimHost host = null!;
        var options = (Profile.Slices ? Sliced : Options) with
        {
            ContentFault = (step, _, op) => Throw(host, step, op),
            ArrivalPatience = Profile.ArrivalPatience,
            FirstProtocol = Profile.FirstProtocol,
            OldestProtocol = Upgrades.DrawOldestProtocol(id),
            Health = Sickness.OptionsOf(slot),
        };
        if (Profile.Idles)
            options = options with { IdleAfter = Millisecond };
        if (Profile.Gathers)
            options = options with { GatherAfter = 1, GatherInterval = 100 * Millisecond };
        if (Stores is not null)
            options = options with { Levels = SimStores.Levels, HoldsJournal = Profile.HoldsJournal };
        host = new SimHost(
            id, slot, options, Random.Next(), Profile.Programs > 0 || Profile.Disks ? null : new SimShown(), this, Random.Between(1, 1000) * Second, rate, Stores?.Open(slot));
        Trace?.Add($"{Time / 1000,10} {id} starts");
        host.Mailbox = Profile.Queues ? new SimMailbox(this, host, input => Take(host, input)) : null;
        host.Tick = () => Tick(host);
        Hosts.Add(host);
        Tick(host);
        Started(host);
        Upgrades.OnStarted(host);
        _firewall.OnStarted(host);
        At(Random.Between(20, 200) * Millisecond, TellMembership);
    });

    private void Throw(SimHost host, ContentStep step, ContentOp? op)
    {
        if (host.Throws == step || (Profile.PoisonPerMille > 0 && step == Profile.PoisonStep && SimClient.IsPoison(op)))
            throw new InjectedFaultException($"the schedule throws in {step} at {host.Id}");
    }

    private void Tick(SimHost host)
    {
        if (!host.IsAlive)
            return;
        if (!host.IsPaused && host.ClockAt(Time) >= host.Machine.NextTickAt)
            Step(host, MachineInput.Tick.Instance);
        At(Options.TickInterval, host.Tick);
    }

    public void TellMembership()
    {
        var members = Alive.Where(host => _firewall.IsMember(host) && !host.Machine.IsOnProbation).ToList();
        HostId[] up = [.. members.Select(host => host.Id)];
        foreach (var host in members)
        {
            HostId[] unreachable = [.. members.Where(other => _firewall.Separates(host, other)).Select(other => other.Id)];
            Step(host, new MachineInput.Membership(up, unreachable) { Releases = up.ToDictionary(id => id, Upgrades.ReleaseOf) });
        }
    }

    private void CarryOut(SimHost host, MachineOutput output)
    {
        Sickness.OnOutput(host, output);
        Upgrades.OnOutput(host, output);
        switch (output)
        {
            case MachineOutput.Continue:
                // Not drawn: schedules without slices stay what they were. A slice waits behind what has come by then, and now and then for long.
                At((++Slices % 16 == 0 && IsFaulty ? 400 : 1 + (Slices % 5)) * (Millisecond / 20), () => Step(host, MachineInput.Continue.Instance));
                break;
            case MachineOutput.AppendView append:
                At(JournalDelay(), () => Append(host, append.Row));
                break;
            case MachineOutput.ReadViews:
                At(JournalDelay(), () => Step(host, Journal.IsAway ? MachineInput.JournalAway.Instance : new MachineInput.ViewRow(Journal.Newest)));
                break;
            case MachineOutput.Probe probe:
                if (Hosts.Find(other => other.Id == probe.Host) is { IsAlive: false } && (Profile.KernelKnows || !IsFaulty))
                    At(Random.Between(1, 5) * Millisecond, () => Step(host, new MachineInput.KnownDead(probe.Host, "the kernel says so")));
                else if (Hosts.Find(other => other.Id == probe.Host) is { IsAlive: false } || (IsFaulty && probe.Host.Uid % 4 == 0))
                    At(Millisecond, () => Step(host, new MachineInput.Refuses(probe.Host))); // Its machine does, or a filter before a host that lives.
                break;
            case MachineOutput.Publish { Event: ReplicaAgentProtocol.LeftOut }:
                host.IsLeftOut = true;
                Checker.OnEnded(host);
                Names.OnEnded(host);
                var ending = Random.Between(5, 50) * Millisecond;
                if (!host.IsRetired || !Profile.Disks) // Otherwise it ends after its last commit: see DowningRules.
                    At(ending, () => Crash(host));
                break;
            case MachineOutput.Map { Message: Actors.Map.SectionMapProtocol.Save save }:
                Stores!.Commit(host, save.Changes);
                break;
            case MachineOutput.AppendRedo append:
                Stores!.Append(host, append.Batch);
                Told(host, output);
                break;
            case MachineOutput.Map map:
                _map.Take(host, map.Message);
                break;
            case MachineOutput.Reply { Caller: SimUpgrades } reply:
                Upgrades.OnReply(reply.Message);
                break;
            case MachineOutput.Reply { Caller: SimRemoteSession session } reply:
                session.OnReply(reply.Message);
                break;
            case MachineOutput.Log log:
                Trace?.Add($"{Time / 1000,10} {host.Id} LOG {log.Text}");
                Checker.OnOutput(host, log);
                break;
            default:
                Trace?.Add($"{Time / 1000,10} {host.Id} -> {output}");
                Checker.OnOutput(host, output);
                Told(host, output);
                break;
        }
    }

    public long JournalDelay() => Random.Chance(0.9) ? Random.Between(1, 10) * Millisecond : Random.Between(20, 900) * Millisecond;

    private void OnRow(View row)
    {
        Checker.OnRow(row);
        Upgrades.OnRow(row);
        _firewall.OnRow(row);
        Sickness.OnRow(row);
        Names.OnView();
    }

    private void Append(SimHost host, View row)
    {
        if (Profile.HoldsJournal && IsFaulty && Random.Chance(0.1))
        {
            At(Random.Between(1, 2000) * Millisecond, () =>
            {
                if (Journal.TryAppend(row))
                    OnRow(row);
            });
            Step(host, MachineInput.JournalAway.Instance);
            return;
        }

        if (Journal.IsAway)
        {
            // It may have come to the journal, and only the answer is lost.
            if (Random.Chance(0.3) && Journal.TryAppend(row))
                OnRow(row);
            Step(host, MachineInput.JournalAway.Instance);
            return;
        }

        var won = Journal.TryAppend(row);
        if (won)
            OnRow(row);
        At(JournalDelay(), () => Step(host, new MachineInput.ViewAppended(row.Number, won, Journal.Newest)));
    }

    /// <summary>One of both: something happens, or a host is told something. Nearly all are messages, which so need no closures.</summary>
    private readonly record struct SimEvent(Action? Action, SimHost? Host, MachineInput? Input)
    {
        public SimEvent(Action action)
            : this(action, null, null)
        {
        }

        public SimEvent(SimHost host, MachineInput input)
            : this(null, host, input)
        {
        }
    }
}
