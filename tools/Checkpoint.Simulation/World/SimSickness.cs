using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>How hosts or links turn bad without failing.</summary>
public enum SicknessKind
{
    None,
    Delay,
    Loss,
    Pauses,

    /// <summary>One link has a delay.</summary>
    Link,

    /// <summary>One link is cut.</summary>
    CutLink,

    /// <summary>Two hosts have a delay.</summary>
    Two,
    All,

    /// <summary>The delay moves to the next host when one leaves.</summary>
    Moving,

    /// <summary>A host has a delay, and another one hangs while the first is on probation.</summary>
    Needed,
}

/// <summary>
/// Makes hosts sick from when the cluster is ready until the faults end. It also plays the process around each machine, which drains
/// a slow host and carries its count to the next run.
/// </summary>
public sealed class SimSickness(SimWorld world)
{
    /// <summary>A tenth of the real times.</summary>
    private static readonly HealthOptions Options = new(20 * Millisecond, LeavesWhenSlow: true, Probation: 500 * Millisecond)
    {
        Period = 100 * Millisecond,
    };

    private readonly Departures[] _departures = [.. Enumerable.Repeat(Departures.None, world.Profile.Hosts)];
    private readonly List<SimHost> _leavers = [];
    private readonly HashSet<SimHost> _ready = [];
    private long? _beganAt;
    private long? _neededAt;
    private int _slot;
    private long _delay;
    private int _evictions;
    private bool _hasLostPrimaries;
    private bool _hasStayed;

    public int Leaves => _leavers.Count;

    private SicknessKind Kind => world.Profile.Sickness;

    private bool IsOn => _beganAt is not null && world.IsFaulty;

    /// <summary>Only without other faults is the outcome known.</summary>
    private bool IsOnlyFault => Kind != SicknessKind.None && world.Profile.IsCalm;

    private int NextSlot => (_slot + 1) % world.Profile.Hosts;

    public HealthOptions OptionsOf(int slot) => Kind == SicknessKind.None ? HealthOptions.Off : Options with { Departures = _departures[slot] };

    public long DelayBetween(int from, int to)
    {
        if (!IsOn)
            return 0;
        var hasFirst = from == _slot || to == _slot;
        var hasSecond = from == NextSlot || to == NextSlot;
        return Kind switch
        {
            SicknessKind.Delay or SicknessKind.Moving or SicknessKind.Needed when hasFirst => _delay,
            SicknessKind.Link when hasFirst && hasSecond => _delay,
            SicknessKind.Two when hasFirst || hasSecond => _delay,
            SicknessKind.All => _delay,
            _ => 0,
        };
    }

    public bool Loses(int from, int to) => Kind == SicknessKind.Loss && IsOn && (from == _slot || to == _slot) && world.Random.Chance(0.2);

    public void OnOutput(SimHost host, MachineOutput output)
    {
        if (Kind == SicknessKind.None)
            return;
        switch (output)
        {
            case MachineOutput.Publish { Event: ReplicaAgentProtocol.HoldsAll }:
                world.At(0, () => OnReady(host));
                break;
            case MachineOutput.Publish { Event: ReplicaAgentProtocol.FoundSlow slow }:
                Leave(host, slow.Reason);
                break;
            case MachineOutput.Reply { Caller: SimSickness } drained:
                _hasLostPrimaries |= drained.Message.Status != AisStatus.Ok;
                world.At(0, () => Retire(host));
                break;
            case MachineOutput.Publish { Event: ReplicaAgentProtocol.LeftOut } when !host.IsRetired:
                _departures[host.Slot] = _departures[host.Slot].AfterEviction();
                break;
            case MachineOutput.Publish { Event: ReplicaAgentProtocol.ProbationEnded }:
                OnProbationEnded(host);
                break;
            case MachineOutput.Log log:
                _hasStayed |= log.Text.Contains("has the last replica", StringComparison.Ordinal);
                break;
        }
    }

    public void OnRow(View row) => _evictions += row.Previous.Except(row.Hosts).Except(row.Dead).Count();

    /// <summary>Checks what the sickness has led to, just before it ends.</summary>
    public void End()
    {
        if (!IsOnlyFault)
            return;
        var mayLeave = world.Profile.Hosts > 2;
        var hasLasted = world.Time - _beganAt > 3 * Second;
        if (Kind is SicknessKind.Delay or SicknessKind.Link && mayLeave && hasLasted && Leaves == 0 && !_hasStayed)
            world.Checker.Fail("L3", $"no host has left for the sickness {Kind} of host{_slot}");
        if (Kind == SicknessKind.CutLink && _evictions > 1)
            world.Checker.Fail("L5", $"one cut link has caused {_evictions} evictions");
        if (world.Time - _neededAt > 2 * Second && world.Profile.Hosts == 3 && world.Running(_slot)!.Machine.IsOnProbation)
            world.Checker.Fail("L5", $"host{_slot} stays on probation beside {world.Journal.Newest}");
    }

    public void CheckAtRest()
    {
        if (IsOnlyFault && _evictions == 0 && !_hasLostPrimaries)
            world.Checker.CheckNoWriteLost();
    }

    private void OnReady(SimHost host)
    {
        world.Step(host, MachineInput.Arrived.Instance);
        _ready.Add(host);
        if (_beganAt is not null || _ready.Count < world.Profile.Hosts || !world.IsFaulty)
            return;
        _beganAt = world.Time;
        _slot = world.Random.Below(world.Profile.Hosts);
        _delay = world.Random.Between(25, 70) * Millisecond;
        if (Kind == SicknessKind.Pauses)
            Stutter();
        if (Kind != SicknessKind.CutLink)
            return;
        world.Cut(_slot, NextSlot, 60 * Second);
        world.Cut(NextSlot, _slot, 60 * Second);
    }

    private void Stutter()
    {
        if (!IsOn)
            return;
        if (world.Running(_slot) is { } host)
            world.Pause(host, 160 * Millisecond);
        world.At(260 * Millisecond, Stutter);
    }

    private void Leave(SimHost host, string reason)
    {
        CheckLeave(host, world.Journal.Rows.Single(row => row.Number == host.Machine.Serves.View));
        _leavers.Add(host);
        _departures[host.Slot] = _departures[host.Slot].AfterLeave(reason);
        var drain = new ReplicaAgentProtocol.DrainHost(0, host.ClockAt(world.Time) + Second);
        world.At(0, () => world.Step(host, new MachineInput.Local(drain, this)));
    }

    private void CheckLeave(SimHost host, View view)
    {
        if (_leavers.Exists(other => view.Contains(other.Id)))
            world.Checker.Fail("L4", $"{host.Id} is the second host that leaves {view}");
        if (_ready.Count(other => other != host && view.Contains(other.Id)) < 2)
            world.Checker.Fail("L4", $"{host.Id} leaves fewer than two full hosts in {view}");

        // A host that hangs can find verdicts when it wakes.
        var hasHung = _neededAt is not null && host.Slot == NextSlot;
        if (!IsOnlyFault || hasHung)
            return;
        var isSick = host.Slot == _slot || (Kind is SicknessKind.Link or SicknessKind.CutLink && host.Slot == NextSlot);
        if (!isSick || Kind is SicknessKind.All or SicknessKind.Two || _leavers.Exists(other => other.Slot != host.Slot))
            world.Checker.Fail("L4", $"{host.Id} leaves for the sickness {Kind} of host{_slot}");
    }

    private void Retire(SimHost host) => world.Do(host, () =>
    {
        host.IsRetired = true;
        world.Step(host, MachineInput.Retire.Instance);
        world.At(300 * Millisecond, () => world.Crash(host));
        if (Kind == SicknessKind.Moving)
            _slot = NextSlot;
        if (Kind == SicknessKind.Needed)
            world.At(500 * Millisecond, HangAnother);
    });

    private void HangAnother()
    {
        if (!IsOn || world.Running(NextSlot) is not { } other)
            return;
        _neededAt = world.Time;
        world.Pause(other, 60 * Second);
    }

    private void OnProbationEnded(SimHost host)
    {
        if (IsOnlyFault && IsOn && Kind is SicknessKind.Delay or SicknessKind.Link)
            world.Checker.Fail("L5", $"{host.Id} returns although it is still slow");
        _departures[host.Slot] = _departures[host.Slot].AfterProbation();
        world.At(world.Random.Between(20, 200) * Millisecond, world.TellMembership);
    }
}
