using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointEvents;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation.Names;

/// <summary>
/// Judges what programs are told of the existence of checkpoints. The journal's rows, in the order in which they came there, are the one order of events of a name;
/// every answer has to be true at some moment between its question and itself.
/// </summary>
internal sealed class SimJudge(SimWorld world)
{
    private readonly Dictionary<IncarnationId, SimLife> _lives = [];
    private readonly Dictionary<CheckpointName, (SimEntity Run, long Term)> _terms = [];
    private readonly Dictionary<RequestId, SimCall> _asked = [];

    public int Answers { get; private set; }

    public int Opened { get; private set; }

    public int Attached { get; private set; }

    public int Starts { get; private set; }

    public Dictionary<DeletionReason, int> Deletions { get; } = [];

    public bool IsAllGone => _lives.Values.All(life => life.DeletedAt != long.MaxValue || life.OpenedAt == long.MaxValue);

    public string Left => string.Join(", ", _lives.Values.Where(life => life.DeletedAt == long.MaxValue));

    /// <summary>Opens after the last fault find one checkpoint, unless the unlink of a program that has died comes between them.</summary>
    public void CheckLastOpens(CheckpointName name, IReadOnlyList<IncarnationId> opened)
    {
        if (opened.Count == 0 || opened.Distinct().Count(incarnation => _lives[incarnation].UnlinkedAt == long.MaxValue) > 1)
            Fail("L1", $"{name} is several checkpoints at a time");
    }

    /// <summary>A program's request is on its way to an entity under that id.</summary>
    public void OnAsked(RequestId id, SimProgram program, CheckpointCommand command)
    {
        if (program.Find(command) is { } call)
            _asked[id] = call;
    }

    public void OnAsked(SimCall call)
    {
        if (call.Command is SessionProtocol.Close)
            call.WasOpen = Release(call.Program, call.Incarnation);
    }

    public void OnRows(CheckpointName name, SimEntity run, IReadOnlyList<Event> rows)
    {
        foreach (var row in rows)
        {
            if (row is TermStarted term)
            {
                if (_terms.TryGetValue(name, out var before) && term.Term <= before.Term)
                    Fail("terms", $"{term} comes after term {before.Term}");
                _terms[name] = (run, term.Term);
                Starts++;
            }

            if (_terms.GetValueOrDefault(name).Run != run)
                Fail("fence", $"{row} of {name} is of an older run than term {_terms.GetValueOrDefault(name).Term}");
            OnRow(name, row);
        }

        // The rows of one write take effect together.
        if (_lives.Values.Where(life => life.Name.Equals(name) && life.LinkedUntil == long.MaxValue).ToList() is [var one, var other, ..])
            Fail("one linked", $"{other} beside {one}");
    }

    /// <summary>Hosts have gone, or a view was decided: what only they held may be lost, and who had something open there has so long to come back.</summary>
    public void OnHosts()
    {
        foreach (var life in _lives.Values.Where(life => life.DeletedAt == long.MaxValue))
        {
            life.MayBeLost |= !IsHeld(life);
            foreach (var holder in life.Holders.Where(holder => holder.LostAt is null && !IsThere(holder.Host)))
                holder.LostAt = world.Time;
        }
    }

    public void OnEnded(SimProgram program)
    {
        foreach (var life in _lives.Values)
            while (life.Holders.Exists(holder => holder.Program == program))
                Release(program, life.Id);
    }

    /// <summary>It seeks another host, and has open what it had.</summary>
    public void OnMoving(SimProgram program)
    {
        foreach (var holder in _lives.Values.SelectMany(life => life.Holders).Where(holder => holder.Program == program))
            holder.IsMoving = true;
    }

    public void OnAnswered(SimCall call, AisStatus status, SessionProtocol.Opened? opened)
    {
        call.Status = status;
        Answers++;
        if (call.Rows > 0 && IsNotDone(call))
            Fail("done", $"{call} has been done");
        if (call.Command is SessionProtocol.Attach)
            _lives[call.Incarnation].Holders.Remove(_lives[call.Incarnation].Holders.Find(holder => holder.Program == call.Program && holder.IsMoving)!);
        switch (call.Command)
        {
            case SessionProtocol.Open or SessionProtocol.Attach when opened is not null:
                OnOpened(call, opened);
                break;
            case SessionProtocol.Open or SessionProtocol.Unlink when status == AisStatus.NotExist:
                if (_lives.Values.FirstOrDefault(life => life.Name.Equals(call.Name) && life.OpenedAt < call.InvokedAt && life.LinkedUntil == long.MaxValue) is { } there)
                    Fail("one order", $"{call}, and {there} was there all the time");
                break;
            case SessionProtocol.Open when status == AisStatus.Exist:
                if (!_lives.Values.Any(life => life.Name.Equals(call.Name) && life.LinkedUntil >= call.InvokedAt))
                    Fail("one order", $"{call}, and there was none");
                break;
            case SessionProtocol.Attach when status == AisStatus.NotExist:
                if (_lives[call.Incarnation].DeletedAt == long.MaxValue)
                    Fail("one order", $"{call}, and {_lives[call.Incarnation]} is there");
                break;
            case SessionProtocol.Unlink when status == AisStatus.Ok && call.Rows != 1:
                Fail("one order", $"{call}, and {call.Rows} rows say so");
                break;
            case SessionProtocol.Close when status is AisStatus.TryAgain && call.WasOpen:
                Hold(call.Program, call.Incarnation); // It goes on having it open.
                break;
            case SessionProtocol.SetRetention set when status == AisStatus.Ok && !_lives[call.Incarnation].Durations.Contains(set.Duration):
                Fail("one order", $"{call}, and the journal does not know it");
                break;
        }

        if (status is not (AisStatus.Ok or AisStatus.TryAgain or AisStatus.Timeout or AisStatus.NotExist or AisStatus.Exist or AisStatus.BadOperation
            or AisStatus.BadHandle))
            Fail("status", $"{call}");
    }

    private void OnOpened(SimCall call, SessionProtocol.Opened opened)
    {
        Opened++;
        Attached += call.Command is SessionProtocol.Attach ? 1 : 0;
        var life = _lives[opened.Incarnation];
        if (call.Command is SessionProtocol.Open open && (life.LinkedUntil < call.InvokedAt || !IsWanted(open.Attributes, life.Attributes)))
            Fail("one order", $"{call} opened {life}");
        Hold(call.Program, life.Id);
    }

    /// <summary>Programs of B.2 do not compare the retention duration.</summary>
    private static bool IsWanted(CreationAttributes? wanted, CreationAttributes opened) =>
        wanted is null || wanted with { RetentionDuration = opened.RetentionDuration } == opened;

    private void OnRow(CheckpointName name, Event row)
    {
        var by = row switch
        {
            Created created => created.By,
            Unlinked unlinked => unlinked.By,
            RetentionSet set => set.By,
            Deleted { Reason: DeletionReason.Unlinked } deleted => deleted.By,
            _ => null,
        };
        if (by is not null && _asked.TryGetValue(by.Id, out var call))
        {
            call.Rows++;
            if (row is not Created && (call.Rows > 1 || call.Status == AisStatus.TryAgain || IsNotDone(call)))
                Fail("done", $"{row} comes from {call}, {call.Rows} times");
        }

        switch (row)
        {
            case Created created:
                // A creation that was given up and reached the replicas late may be taken over (RACES.md). No other checkpoint comes back.
                if (_lives.Remove(created.Incarnation, out var former) && former is not { Reason: DeletionReason.Lost, OpenedAt: long.MaxValue })
                    Fail("created again", $"{former}");
                _lives.Add(created.Incarnation, new SimLife(created.Incarnation, name, created.Attributes, world.Time) { LastHeld = world.Time });
                break;
            case Unlinked unlinked:
                _lives[unlinked.Incarnation].UnlinkedAt = world.Time;
                break;
            case RetentionSet set:
                _lives[set.Incarnation].Durations.Add(set.Duration);
                break;
            case Deleted deleted when _lives.TryGetValue(deleted.Incarnation, out var life):
                OnDeleted(life, deleted.Reason);
                break;
        }
    }

    private void OnDeleted(SimLife life, DeletionReason reason)
    {
        if (life.DeletedAt != long.MaxValue)
            return; // A replica that was left over.
        (life.DeletedAt, life.Reason) = (world.Time, reason);
        Deletions[reason] = Deletions.GetValueOrDefault(reason) + 1;
        if (reason == DeletionReason.Lost)
        {
            OnHosts();
            if (life is { OpenedAt: < long.MaxValue, MayBeLost: false })
                Fail("lost", $"{life}, and a host of the view always held it whole");
            return;
        }

        foreach (var holder in life.Holders)
            if (holder.LostAt is not { } lostAt || world.Time < lostAt + Within(SimNames.Options.ReattachGrace))
                Fail("open", $"{life} is deleted, and a program at {holder.Host.Id} has it open, lost at {holder.LostAt / Millisecond} ms");
        if (reason == DeletionReason.RetentionEnded && world.Time < life.LastHeld + (life.Retention * 9 / 10) - (50 * Millisecond))
            Fail("retention", $"{life} is deleted, last open at {life.LastHeld / Millisecond} ms, and stays for {life.Retention / Millisecond} ms");
        if (reason == DeletionReason.Closed && life.UnlinkedAt == long.MaxValue && life.Retention > 0)
            Fail("retention", $"{life} is deleted by its last close, and stays for {life.Retention / Millisecond} ms");
    }

    private void Hold(SimProgram program, IncarnationId incarnation)
    {
        var life = _lives[incarnation];
        life.OpenedAt = Math.Min(life.OpenedAt, world.Time);
        if (program.Host is not { } host || !IsThere(host))
            return;
        if (life.DeletedAt != long.MaxValue && life.Reason != DeletionReason.Lost)
            Fail("open", $"{life} was deleted while a program at {host.Id} was told that it has it open");
        life.Holders.Add(new SimHolder(program, host));
    }

    /// <returns>False when it did not count as open.</returns>
    private bool Release(SimProgram program, IncarnationId incarnation)
    {
        var life = _lives[incarnation];
        if (life.Holders.Find(holder => holder.Program == program) is not { } holder)
            return false;
        life.Holders.Remove(holder);
        life.LastHeld = Math.Max(life.LastHeld, holder.LostAt ?? world.Time);
        return true;
    }

    /// <summary>A creation that ends in TRY_AGAIN may be in the journal, without replicas; a retention that nobody needs any more, too.</summary>
    private static bool IsNotDone(SimCall call) =>
        (call.Command is SessionProtocol.Unlink && call.Status is AisStatus.TryAgain or AisStatus.NotExist)
        || (call.Command is SessionProtocol.SetRetention && call.Status == AisStatus.TryAgain);

    /// <summary>Clocks differ by some per cent.</summary>
    private static long Within(TimeSpan time) => AisTime.FromTimeSpan(time) * 9 / 10;

    private bool IsThere(SimHost host) => host is { IsAlive: true, IsLeftOut: false } && world.Journal.Newest?.Contains(host.Id) == true;

    private bool IsHeld(SimLife life) => world.Hosts.Exists(host => IsThere(host) && SimChecker.Holds(host, life.Id));

    private void Fail(string property, string text) => world.Checker.Fail($"names: {property}", text);

    internal sealed class SimHolder(SimProgram program, SimHost host)
    {
        public SimProgram Program => program;

        public SimHost Host => host;

        /// <summary>When its host was gone, or decided to be.</summary>
        public long? LostAt { get; set; }

        /// <summary>It seeks another host, where it attaches.</summary>
        public bool IsMoving { get; set; }
    }

    /// <summary>One incarnation as the journal has it.</summary>
    private sealed class SimLife(IncarnationId id, CheckpointName name, CreationAttributes attributes, long createdAt)
    {
        public IncarnationId Id => id;

        public CheckpointName Name => name;

        public CreationAttributes Attributes => attributes;

        public long UnlinkedAt { get; set; } = long.MaxValue;

        public long DeletedAt { get; set; } = long.MaxValue;

        public DeletionReason Reason { get; set; }

        public long LinkedUntil => Math.Min(UnlinkedAt, DeletedAt);

        /// <summary>Retention durations, the present one last.</summary>
        public List<long> Durations { get; } = [attributes.RetentionDuration];

        public long Retention => Durations[^1];

        /// <summary>At some moment nobody of the newest view who held it whole was left.</summary>
        public bool MayBeLost { get; set; }

        /// <summary>When somebody was told for the first time that it is there. Without replicas the journal's word alone makes no checkpoint.</summary>
        public long OpenedAt { get; set; } = long.MaxValue;

        public List<SimHolder> Holders { get; } = [];

        /// <summary>When somebody had it open for the last time.</summary>
        public long LastHeld { get; set; }

        public override string ToString() =>
            $"{name} created at {createdAt / Millisecond} ms, unlinked at {UnlinkedAt / Millisecond}, deleted at {DeletedAt / Millisecond} ({Reason}), {Holders.Count} holders";
    }
}
