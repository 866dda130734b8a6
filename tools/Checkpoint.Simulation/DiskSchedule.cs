using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Simulation.Standbys;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>
/// A schedule whose hosts have stores. First clients work under faults of all kinds, including power cuts, and one disk may be damaged or
/// replaced. After recovery all hosts stop or lose power once more, and no saved checkpoint may lose anything.
/// </summary>
public sealed class DiskSchedule : ISchedule
{
    private readonly DiskChecker _checker;
    private readonly SimStandbys _standbys;
    private readonly SimMoves _moves;
    private readonly SimStores _stores;
    private readonly SimRandom _random;
    private (int Slot, int View, SortedDictionary<long, byte[]> Rows) _image = (0, 0, []);
    private ulong _number;
    private bool _isHarmed;
    private bool _isWorking = true;

    /// <summary>Hosts only stop cleanly from now on, so every acknowledged write must survive.</summary>
    private bool _isStopping;

    public DiskSchedule(ulong seed, SimProfile profile)
    {
        World = new SimWorld(seed, profile) { Told = OnOutput };
        (_checker, _stores, _random) = (new DiskChecker(World), World.Stores!, World.Random);
        _standbys = new SimStandbys(World);
        _moves = new SimMoves(World, _checker);
        _stores.Loaded = _checker.OnLoaded;
        _stores.Deleted = (slot, id) => _checker.OnAbsent(_checker.Checkpoints[id], $"disk {slot}");
        World.Started = host => host.Machine.Replicas.Applied = (replica, entry) => _checker.OnApplied(host, replica, entry);
        if (profile.HoldsJournal)
            _checker.Checkpoints.Add(
                JournalCheckpoint.Id,
                new(IncarnationState.Of(JournalCheckpoint.Id, JournalCheckpoint.Name, JournalCheckpoint.Attributes, new("", 0), 0), SaveLevel.Background) { IsCreated = true });
    }

    public SimWorld World { get; }

    public int Calls { get; private set; }

    public int Faults { get; private set; }

    public int ViewChanges => World.Journal.Rows.Count;

    /// <summary>How often a view has restored a checkpoint from a store.</summary>
    public int Restores => _checker.Restores;

    /// <summary>How often a standby's own copy was compared with its checkpoint.</summary>
    public int CheckedCopies => _standbys.Checked;

    /// <summary>How many writes to a moved checkpoint were refused.</summary>
    public int MoveRefusals => _moves.Refusals;

    public int MergedCallbacks => _standbys.MergedCallbacks;

    /// <summary>With standbys, a few checkpoints get all the writes and none is deleted.</summary>
    private bool HasStandbys => World.Profile.Standbys > 0;

    private IEnumerable<DiskCheckpoint> Saved => _checker.Checkpoints.Values.Where(checkpoint => checkpoint.Level != SaveLevel.Memory);

    public void Run()
    {
        World.At(300 * Millisecond, Work);
        World.At(900 * Millisecond, NextFault);
        if (World.Profile.Moves)
            World.At(300 * Millisecond, _moves.Begin);
        World.RunUntil(World.Profile.FaultTime + Second);
        World.Heal();
        Array.ForEach(_stores.Disks, disk => disk.IsFull = false);
        _isWorking = false;
        World.RunUntil(World.Time + Second);
        Settle("after the last fault", mayLose: true);
        CheckStandbys();
        CheckRedoLogs();
        foreach (var checkpoint in Saved)
            if (World.Running(0)!.Machine.Replicas.Peek(checkpoint.State.Incarnation) is { } replica)
                checkpoint.Promised = replica.Mark;
            else
                (checkpoint.IsGone, checkpoint.Promised) = (true, 0);

        _isHarmed = false;
        if (_random.Chance(0.5))
            StopAll();
        else
            CutPower(harms: true);
        Settle("after the last restart", mayLose: false);
        CheckStandbys();
        foreach (var checkpoint in Saved.Where(checkpoint => !checkpoint.IsGone))
            if (World.Alive.Select(host => host.Machine.Replicas.Peek(checkpoint.State.Incarnation)?.Table).Select(table => table is null ? null : SimChecker.Bytes(table)).Distinct().Count() > 1)
                World.Checker.Fail("S18", $"{checkpoint.State.Name} differs");
    }

    /// <summary>A log that outlives the commit of its updates would fill the disk.</summary>
    private void CheckRedoLogs()
    {
        if (!World.RunUntil(() => _stores.Disks.All(disk => disk.Redo.List().Count == 0), 2 * Second))
            World.Checker.Fail("D8", "an idle store keeps its redo log");
        foreach (var checkpoint in Saved)
            checkpoint.IsPromisedByKernel = false;
    }

    private void CheckStandbys()
    {
        if (!HasStandbys)
            return;
        _standbys.Check();
        Settle("after the standbys have caught up", mayLose: false);
    }

    private void OnOutput(SimHost host, MachineOutput output)
    {
        SimStandbys.OnOutput(output);
        if (output is MachineOutput.Publish { Event: ViewServing serving })
            _checker.OnStarted(host, serving.ViewNumber);
        if (output is MachineOutput.AppendRedo append)
            _checker.Checkpoints[append.Batch.Incarnation].InRedoLog.UnionWith(append.Batch.Updates.Select(update => update.Sequence));
        if (output is not MachineOutput.Reply { Caller: Action<IReply> answered } reply)
            return;
        Calls++;
        answered(reply.Message);
    }

    private void Ask(SimHost host, AgentCommand command, Action<IReply> answered) =>
        World.Step(host, new MachineInput.Local(command, answered));

    private void Work()
    {
        if (_isWorking && World.Alive.Where(host => host.Runs && !host.IsRetired).ToArray() is { Length: > 0 } hosts)
            Call(_random.Pick(hosts));
        World.At(_random.Between(2, World.Profile.CallIntervalMax / Millisecond / 3) * Millisecond, Work);
    }

    private void Call(SimHost host)
    {
        var live = _checker.Checkpoints.Values
            .Where(checkpoint => checkpoint is { IsCreated: true, WasDeletionAsked: false, IsGone: false }).ToArray();
        var deadline = host.ClockAt(World.Time) + (_random.Between(300, 2000) * Millisecond);
        if (World.IsFaulty && (live.Length == (World.Profile.HoldsJournal ? 1 : 0) || _random.Chance(HasStandbys ? 0.01 : 0.06)))
            Create(host, deadline);
        if (live.Length == 0)
            return;
        var checkpoint = _random.Pick(live);
        var (id, before) = (checkpoint.State.Incarnation, checkpoint.Last);
        if (id == JournalCheckpoint.Id)
            Write(host, checkpoint, deadline);
        else if (World.IsFaulty && !HasStandbys && _random.Chance(0.03))
        {
            checkpoint.WasDeletionAsked = true;
            Ask(host, new Control(++_number, id, new ControlBody.Delete(), deadline), _ => { });
        }
        else if (_random.Chance(0.1))
            Ask(host, new Query(++_number, id, new QueryBody.Synchronize(), deadline), Answered(checkpoint, () => checkpoint.Last >> 40 == before >> 40 ? before : 0));
        else if (_random.Chance(0.05) && checkpoint.Promised > 0)
            Ask(host, new GetLive(++_number, checkpoint.State.Name), reply => Answered(checkpoint, () => 0)(reply is Live { Status: AisStatus.Ok, Incarnations.Count: 0 } ? Absent : reply));
        else
            Write(host, checkpoint, deadline);
    }

    private static Done Absent => new(0, AisStatus.NotExist, "it has no incarnation");

    private void Create(SimHost host, long deadline)
    {
        var name = new CheckpointName($"{_random.Pick(["f", "f", "f", "b", "b", "m"])}{_checker.Checkpoints.Count}");
        var attributes = SimCheckpoint.Attributes with { Flags = (CreationFlags)_random.Pick<int>(HasStandbys ? [1, 2, 10, 10] : [1, 1, 2, 9]) };
        var checkpoint = new DiskCheckpoint(IncarnationState.Of(new(_random.Guid()), name, attributes, host.Id, 0), SimStores.Levels.Of(name));
        _checker.Checkpoints.Add(checkpoint.State.Incarnation, checkpoint);
        Ask(host, new Control(++_number, checkpoint.State.Incarnation, new ControlBody.Create(checkpoint.State), deadline), reply =>
        {
            checkpoint.IsCreated = reply.Status == AisStatus.Ok;
            if (checkpoint is { IsCreated: true, Level: SaveLevel.Fsync })
                checkpoint.Promised = 1;
            if (checkpoint.IsCreated)
                PromiseIfAlone(host, checkpoint, 1);
            if (checkpoint.IsCreated && HasStandbys)
                _standbys.OnCreated(checkpoint);
        });
    }

    private void Write(SimHost host, DiskCheckpoint checkpoint, long deadline)
    {
        var (number, section) = (++_number, _random.Pick(DiskCheckpoint.Sections));
        var data = BitConverter.GetBytes(number);
        ContentOp op = _random.Below(10) switch
        {
            < 2 => new ContentOp.DeleteSection(section),
            >= 8 when HasStandbys && _random.Chance(0.6) => new ContentOp.Set(section, ReadOnlyMemory<byte>.Empty, AisTime.End),
            < 5 => new ContentOp.Write([.. Enumerable.Range(0, 3).Select(index => new WriteElement(new($"s{_random.Below(2)}"), 8 * index, data))]),
            < 7 => new ContentOp.Set(new($"s{_random.Below(2)}"), data, AisTime.End),
            _ => new ContentOp.Set(section, data, AisTime.End),
        };
        var isSynchronous = checkpoint.State.Attributes.Flags.IsSynchronous();
        var answered = _moves.OnWrite(checkpoint)
            + Answered(checkpoint, () => isSynchronous ? checkpoint.SequenceOf[number] : 0);
        Ask(host, new Change(number, checkpoint.State.Incarnation, new(_random.Guid()), number, op, deadline), reply =>
        {
            answered(reply);
            if (reply.Status == AisStatus.Ok && isSynchronous)
                PromiseIfAlone(host, checkpoint, checkpoint.SequenceOf[number]);
        });
    }

    /// <summary>D8: what a host answers while it has the only full replica survives a crash, unless it has an alarm.</summary>
    private void PromiseIfAlone(SimHost host, DiskCheckpoint checkpoint, long sequence)
    {
        var replica = host.Machine.Replicas.Peek(checkpoint.State.Incarnation);
        var isAlone = host.Machine.StartedView is not null && replica is { IsFull: true, IsSynchronous: true, FullHosts.Count: 1 };
        if (!World.IsFaulty || !isAlone || checkpoint.Level != SaveLevel.Background || host.Machine.StoreFigures!.IsFailing)
            return;
        checkpoint.Promised = Math.Max(checkpoint.Promised, sequence);
        checkpoint.IsPromisedByKernel = true;
    }

    /// <param name="promised">The update that must survive if the answer is OK.</param>
    private Action<IReply> Answered(DiskCheckpoint checkpoint, Func<long> promised)
    {
        var wasPromised = checkpoint.Promised > 0;
        return reply =>
        {
            if (reply.Status == AisStatus.Ok && (checkpoint.Level == SaveLevel.Fsync || (_isStopping && checkpoint.Level == SaveLevel.Background)))
                checkpoint.Promised = Math.Max(checkpoint.Promised, promised());
            if (wasPromised && reply.Status == AisStatus.NotExist && (reply.Reason!.Contains("no incarnation", StringComparison.Ordinal) || reply.Reason.Contains("is gone", StringComparison.Ordinal)))
                _checker.OnAbsent(checkpoint, "an answer");
        };
    }

    private void NextFault()
    {
        if (!World.IsFaulty)
            return;
        if (World.Alive.ToArray() is { Length: > 0 } alive)
            Fault(_random.Pick(alive), _random.Between(30, 1500) * Millisecond);
        World.At(_random.Between(World.Profile.FaultInterval / 4, World.Profile.FaultInterval * 2), NextFault);
    }

    private void Fault(SimHost host, long duration)
    {
        Faults++;
        switch (_random.Below(10))
        {
            case < 3:
                World.Crash(host);
                break;
            case < 5:
                CutPower(harms: _random.Chance(0.3));
                break;
            case 5:
                Stop(host);
                break;
            case 6:
                World.Pause(host, duration);
                break;
            case 7:
                World.Cut(host.Slot, _random.Below(World.Profile.Hosts), duration);
                break;
            case 8:
                _stores.Disks[host.Slot].IsFull = true;
                World.At(duration, () => _stores.Disks[host.Slot].IsFull = false);
                break;
            default:
                _image = (host.Slot, ViewChanges, new(_stores.Disks[host.Slot].Rows));
                break;
        }
    }

    private void CutPower(bool harms)
    {
        foreach (var host in World.Alive.ToArray())
            World.Crash(host);
        foreach (var disk in _stores.Disks)
            disk.Redo.LosePower(_random);
        foreach (var checkpoint in Saved.Where(checkpoint => checkpoint.IsPromisedByKernel))
            checkpoint.Promised = 0;

        // A harmed disk may have been the only one with the record of a move.
        if (!harms || _isHarmed || World.Profile.Moves || World.Profile.Hosts < 2)
            return;
        _isHarmed = true;

        // A disk image from the last view is indistinguishable from a lagging disk, and during faults an old image may be the only one with
        // an update.
        if (_random.Chance(0.4))
            _stores.Damage(_random.Below(World.Profile.Hosts));
        else
            _stores.Replace(_image.Slot, World.IsFaulty || _image.View == ViewChanges ? [] : new(_image.Rows));
    }

    private void Stop(SimHost host) => Ask(host, new DrainHost(++_number, host.ClockAt(World.Time) + (500 * Millisecond)), _ => World.At(Millisecond, () =>
    {
        World.Step(host, MachineInput.Retire.Instance);
        host.IsRetired = true;
        Ask(host, new SaveAll(++_number), _ => World.At(Millisecond, () =>
        {
            if (host.IsAlive)
                World.Crash(host);
        }));
    }));

    /// <summary>One after the other or nearly at once, while clients write.</summary>
    private void StopAll()
    {
        (_isWorking, _isStopping) = (true, true);
        var (hosts, spread) = (World.Alive.ToArray(), _random.Pick([3, 30, 300]));
        foreach (var host in hosts)
            World.At((100 + _random.Between(0, spread)) * Millisecond, () => Stop(host));
        World.RunUntil(() => !hosts.Any(host => host.IsAlive), 5 * Second);
        _isWorking = false;
    }

    /// <summary>
    /// L1: all hosts serve, and every store is complete and up to date. An operator gives up only a store that was damaged or replaced.
    /// </summary>
    /// <param name="mayLose">That store may have been the only one with an update.</param>
    private void Settle(string when, bool mayLose)
    {
        // Standbys keep asking for lost checkpoints, so a host rests only just after a tick, which a multiple of its interval would miss.
        var interval = (HasStandbys ? 7 : 20) * Millisecond;
        for (var round = 0; !World.RunUntil(() => IsSettled() || (_isHarmed && IsStuck()), 20 * Second, interval) || !IsSettled(); round++)
        {
            if (round > 2 || !IsStuck() || !_isHarmed)
                World.Checker.Fail("L1", $"{when}: {string.Join("; ", World.Alive.Select(host => $"{host.Id} {host.Machine.Serves} misses {host.Machine.MissingStores.Length}"))}");
            foreach (var checkpoint in Saved.Where(_ => mayLose))
                checkpoint.Promised = 0;
            var host = _random.Pick([.. World.Alive]);
            Ask(host, new DeclareDead(++_number, [.. host.Machine.MissingStores.Select(required => required.NameForOperators)]), _ => { });
            World.RunUntil(() => !IsStuck(), 5 * Second);
        }
    }

    private bool IsTogether() => World.Journal.Newest is { } newest && newest.Hosts.Length == World.Profile.Hosts
        && World.Alive.Count(host => newest.Contains(host.Id) && host.Machine.Replicas.Serving?.Number == newest.Number && !host.IsRetired) == World.Profile.Hosts;

    private bool IsStuck() => IsTogether() && World.Alive.All(host => !host.Machine.MissingStores.IsEmpty);

    private bool IsSettled() => IsTogether() && World.Alive.All(host =>
        host.Machine.Serves.IsServing && _stores.CompleteInView[host.Slot] == World.Journal.Newest!.Number && host.Machine.NextTickAt != long.MinValue
        && host.Machine.Replicas.All.All(replica => replica.IsFull && replica.Mark == replica.Log.End && (!replica.IsSaved || replica.Saving?.Committed == replica.Mark)));
}
