using System.Globalization;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Transcripts;

/// <summary>
/// The commands of a transcript about the existence of one checkpoint name, a line each. Programs and hosts have names of one letter. A call goes to the run of
/// the name's entity where the name is at home, which begins if there is none; the journal, the agents and the other hosts' registries answer within milliseconds.
/// <code>
///   entity a b c                       a view of these hosts          view a b       another one; programs on hosts that it has not are gone
///   view a b unseen                    the same, but it never serves where the entity has run so far
///   open p at a [create [RETENTION]]   a program opens it; milliseconds from the last close until it goes, 0 without it
///   close p      unlink p              a program that opened it asks  again unlink p that call once more, as one whose answer was lost
///   follow p at a [create]             it opens as one that follows the name; with "restore" it opens as an import
///   begin p at a                       its session knows of an open that has not come to the entity; open p at a sends it
///   joined q as p                      an earlier run has answered that open: q has what p has, and takes no other answer
///   hold a                             that host's answers to roll calls wait until "deliver"
///   hold controls                      until "deliver" the replicas hear of no creation, unlink or deletion
///   silent a                           that host's agent answers nothing until "deliver"
///   restart                            the entity's run dies, and the next call or view begins another one
///   late ROW                           a row that was deleted is in the journal again: its writer was late
///   journal loses 2                    its newest rows, as in a failover of the database
///   late creation                      the next one ends in TIMEOUT, and comes to the replicas at "deliver"
///   attach r at a                      a program of a lost host comes back, as r    end p     it is gone, and no close comes
///   passivate after 200                milliseconds, for runs that begin from now on      ping    as the waker does
///   many attach                        a program attaches many handles of other names again
///   ended p                            its relay tells all hosts that it has ended
///   view a' b c                        a' is the next run of a        open p at a create 0 collocated      it is asynchronous too
///   activate p                         it sets the active replica     open p at a remotely, attach r at a remotely     as a relay's
///   filling a'                         that host has no full replica until "deliver"
///   no active                          the replicas lose the active one, as in a drain, a quarantine or a restore
///   stop a                             it stops cleanly; a view without it follows      drain a     nobody waits for it any more
///   relay stops, relay returns         it stops cleanly, or its next run connects
///   resident                           runs that begin from now on are not passivated while the checkpoint is open
///   import p at a                      as "open p at a create", by 'checkpoint import'
///   visit v at a                       as "open v at a", by another command of the operator
///   replace p                          a lost session closes it, as after a reattachment
///   openers                            who has it open
///   wait 300                           milliseconds
/// </code>
/// </summary>
internal sealed class EntityLanguage : ITranscriptLanguage
{
    private const long Millisecond = TranscriptTime.Millisecond;

    private static readonly CheckpointName Name = new("x");

    private readonly Dictionary<HostId, RefusedUnlinks> _refused = [];
    private readonly ReattachHold _hold = new(EntityRun.Options.ReattachGrace);
    private readonly EndedPrograms _ended = new();
    private readonly StoppedHosts _stopped = new();
    private readonly StoppedHosts _relays = new();
    private long _relayRun;
    private readonly TranscriptTime _time = new();
    private readonly SortedDictionary<long, CheckpointEvents.Event> _journal = [];
    private readonly SortedDictionary<long, CheckpointEvents.Event> _written = [];
    private readonly Dictionary<HostId, EntityRun> _runs = [];
    private readonly Dictionary<IncarnationId, ReplicaAgentProtocol.HeldIncarnation> _replicas = [];
    private readonly Dictionary<string, SessionRegistryProtocol.OpenPresent> _programs = [];
    private readonly Dictionary<string, CheckpointCommand> _calls = [];
    private readonly HashSet<string> _holding = [];
    private readonly HashSet<string> _silent = [];
    private readonly HashSet<HostId> _filling = [];
    private readonly Dictionary<HostId, RollCallTerms> _terms = [];
    private readonly List<Action> _held = [];
    private readonly List<string> _said = [];
    private ReplicaAgentProtocol.ViewServing _view = new(0, []);
    private CheckpointEntityOptions _options = EntityRun.Options;
    private ulong _number;
    private int _incarnations;
    private bool _isCreationLate;
    private bool _areControlsLost;
    private long _blockBegan;

    public IReadOnlyList<string> Run(IEnumerable<string> lines)
    {
        _said.Clear();
        _blockBegan = _time.Now;
        foreach (var line in lines)
            Run(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), line);
        return [.. _said];
    }

    private void Run(string[] words, string line)
    {
        switch (words)
        {
            case ["view", .. var hosts, "unseen"]:
                See([.. hosts.Select(IdOf)], isTold: false);
                break;
            case ["entity" or "view", .. var hosts]:
                See([.. hosts.Select(IdOf)], isTold: true);
                break;
            case ["open" or "attach", var program, "at", var host, .., "remotely"]:
                Begin(program, host, CheckpointProtocol.Opener.Remote);
                Run(words[..^1], line);
                break;
            case ["import", var program, "at", var host]:
                Begin(program, host, OwnOpenFlags.KeepsImport);
                Run(["open", program, "at", host, "create"], line);
                break;
            case ["follow", var program, .. var rest]:
                Begin(program, rest[1], OwnOpenFlags.FollowsName);
                Run(["open", program, .. rest], line);
                break;
            case ["restore", var program, .. var rest]:
                Begin(program, rest[1], OwnOpenFlags.Imports);
                Run(["open", program, .. rest], line);
                break;
            case ["visit", var program, "at", var host]:
                Begin(program, host, OwnOpenFlags.KeepsImport);
                Run(["open", program, "at", host], line);
                break;
            case ["replace", var program]:
                var kept = _programs[program].Opener;
                kept = kept with { Flags = kept.Flags | CheckpointProtocol.Opener.Replaced };
                _programs[program] = _programs[program] with { Opener = kept };
                Run(["close", program], line);
                break;
            case ["activate", var program]:
                var (incarnation, activating) = _programs[program];
                Ask(line, new CheckpointProtocol.SetActive(Name, ++_number, Deadline, incarnation, activating.ReplicaHost), program);
                break;
            case ["begin", var program, "at", var host]:
                Begin(program, host);
                break;
            case ["open", var program, "at", var host, .. var creation]:
                Begin(program, host);
                var opener = _programs[program].Opener;
                if (creation.Length > 0)
                    opener = opener with { Flags = opener.Flags | OpenFlags.Create };
                Ask(line, new CheckpointProtocol.Open(Name, ++_number, Deadline, opener, AttributesOf(creation), false, null), program);
                break;
            case ["joined", var program, "as", var other]:
                _programs[program] = _programs[program] with { Incarnation = _programs[other].Incarnation };
                break;
            case ["close", var program]:
                var open = _programs[program];
                Ask(line, new CheckpointProtocol.Close(Name, ++_number, Deadline, open.Incarnation, open.Opener), program);
                break;
            case ["unlink", var program]:
                Ask(line, new CheckpointProtocol.Unlink(Name, ++_number, Deadline), program);
                break;
            case ["again", ..]:
                Send(line, _calls[line["again ".Length..]]);
                break;
            case ["attach", var program, "at", var host]:
                Begin(program, host);
                Ask(line, new CheckpointProtocol.Open(Name, ++_number, Deadline, _programs[program].Opener, null, false, _replicas.Keys.Single()), program);
                break;
            case ["ping"]:
                Send(line, new CheckpointProtocol.Ping(Name, ++_number, Deadline));
                break;
            case ["openers"]:
                Send(line, new CheckpointProtocol.Describe(Name, ++_number, Deadline));
                break;
            default:
                Happen(words, line);
                break;
        }
    }

    private void Happen(string[] words, string line)
    {
        switch (words)
        {
            case ["passivate", "after", var idle]:
                _options = _options with { PassivateAfter = TimeSpan.FromMilliseconds(long.Parse(idle, CultureInfo.InvariantCulture)) };
                break;
            case ["resident"]:
                _options = _options with { IsResident = true };
                break;
            case ["stop", var host]:
                _runs.GetValueOrDefault(IdOf(host))?.Tell(EntityInput.Leave.Instance);
                _time.Pass(50 * Millisecond);
                _stopped.OnStopped(IdOf(host), _time.Now);
                break;
            case ["relay", "stops"]:
                _relays.OnStopped(new("relay", ++_relayRun), _time.Now);
                break;
            case ["relay", "returns"]:
                _relays.OnConnected(new("relay", _relayRun + 1), _time.Now);
                break;
            case ["drain", var host]:
                _stopped.OnGone(IdOf(host), _time.Now);
                break;
            case ["many", "attach"]:
                for (var attach = 0; attach < ReattachHold.SeriesMin; attach++)
                    _hold.OnReattach(_time.Now);
                break;
            case ["end", var program]:
                _programs.Remove(program);
                break;
            case ["ended", var program]:
                _ended.Add(SessionOf(program));
                break;
            case ["hold", "controls"]:
                _areControlsLost = true;
                break;
            case ["hold", var host]:
                _holding.Add(host);
                break;
            case ["filling", var host]:
                _filling.Add(IdOf(host));
                break;
            case ["no", "active"]:
                LoseActive(_ => true);
                break;
            case ["silent", var host]:
                _silent.Add(host);
                break;
            case ["deliver"]:
                _areControlsLost = false;
                _silent.Clear();
                _filling.Clear();
                _holding.Clear();
                _held.ForEach(arrive => arrive());
                _held.Clear();
                break;
            case ["restart"]:
                foreach (var run in _runs.Values.ToArray())
                    run.End();
                _runs.Clear();
                break;
            case ["journal", "loses", var count]:
                foreach (var lost in _written.Keys.TakeLast(int.Parse(count, CultureInfo.InvariantCulture)).ToArray())
                    _ = _written.Remove(lost) & _journal.Remove(lost);
                break;
            case ["late", "creation"]:
                _isCreationLate = true;
                break;
            case ["late", var row]:
                var sequence = long.Parse(row, CultureInfo.InvariantCulture);
                _journal.Add(sequence, _written[sequence]);
                break;
            case ["wait", var time]:
                _time.Pass(long.Parse(time, CultureInfo.InvariantCulture) * Millisecond);
                break;
            default:
                throw new FormatException($"'{line}' is no command");
        }
    }

    private long Deadline => _time.Now + (2_000 * Millisecond);

    private static HostId IdOf(string host) => new($"{host.TrimEnd('\'')}:1", 1 + host.Count(letter => letter == '\''));

    private static CreationAttributes? AttributesOf(string[] creation) => creation switch
    {
        [] => null,
        [.. var rest, "collocated"] => AttributesOf(rest)! with { Flags = CreationFlags.WriteActiveReplica | CreationFlags.Collocated },
        ["create", .. var rest] => new(
            CreationFlags.WriteAllReplicas, 1 << 12, rest is [var retention] ? long.Parse(retention, CultureInfo.InvariantCulture) * Millisecond : 0, 10, 1 << 12, 64),
        _ => throw new FormatException("create [RETENTION]"),
    };

    private void See(HostId[] hosts, bool isTold)
    {
        _view = new(_view.ViewNumber + 1, hosts);
        _stopped.OnView(hosts, _time.Now);
        LoseActive(active => active != HostId.Remote && !hosts.Contains(active));
        foreach (var (program, open) in _programs.ToArray())
            if (!hosts.Contains(open.Opener.Host))
                _programs.Remove(program);
        foreach (var run in isTold ? _runs.Values.ToArray() : [])
            run.Tell(new EntityInput.InView(_view));
        Say($"the name is at home at {NameOf(CheckpointHome.Of(Name, hosts)!)}");
    }

    private void LoseActive(Func<HostId, bool> isLost)
    {
        foreach (var (incarnation, held) in _replicas.ToArray())
            if (held.State.Active is { } active && isLost(active))
                _replicas[incarnation] = held with { State = held.State with { Active = null } };
    }

    private void Begin(string program, string host, OpenFlags more = 0) => _programs.TryAdd(
        program, new(default, new CheckpointProtocol.Opener(IdOf(host), SessionOf(program), 1, OpenFlags.Read | OpenFlags.Write | more)));

    private static SessionId SessionOf(string program) => new(new Guid(program[0], 0, 0, new byte[8]));

    private void Ask(string line, CheckpointCommand command, string program) => Send(line, _calls[line] = command with { Asker = SessionOf(program) });

    private void Send(string line, CheckpointCommand command)
    {
        var home = CheckpointHome.Of(Name, _view.Hosts)!;
        if (!_runs.TryGetValue(home, out var run) || run.IsOver)
            _runs[home] = run = Start(home);
        run.Tell(new EntityInput.Asked(command, (CheckpointReply reply) => Answered(line, command, reply)));
        _time.Pass(50 * Millisecond);
    }

    private EntityRun Start(HostId home)
    {
        _refused.TryAdd(home, new RefusedUnlinks());
        var run = new EntityRun(
            home, _options, _time, () => new IncarnationId(new Guid(++_incarnations, 0, 0, new byte[8])), _refused[home],
            _hold, _ended, _stopped, _relays, CarryOut);
        run.LastSequence = _written.Keys.LastOrDefault();
        run.Tell(new EntityInput.Recovered([.. _journal.Select(row => (row.Key, row.Value))], run.LastSequence));
        return run;
    }

    private void Answered(string line, CheckpointCommand command, CheckpointReply reply)
    {
        Say($"{line}: {OutcomeOf(reply)}");
        var program = _programs.FirstOrDefault(open => SessionOf(open.Key) == command.Asker);
        if (reply is CheckpointProtocol.Opened opened && program.Value.Incarnation == default)
            _programs[program.Key] = program.Value with { Incarnation = opened.Incarnation };
        else if ((command is CheckpointProtocol.Open && program.Value?.Incarnation == default(IncarnationId)) || (command is CheckpointProtocol.Close && reply.Status == AisStatus.Ok))
            _programs.Remove(program.Key ?? "");
    }

    private static string OutcomeOf(CheckpointReply reply) => reply is CheckpointProtocol.Described described
        ? string.Join(", ", described.Openers.Select(opener => $"{(char)opener.Session.Value.ToByteArray()[0]} at {NameOf(opener.Host)}").Order(StringComparer.Ordinal))
        : reply.Status.ToString();

    private void CarryOut(EntityRun run, EntityEffect effect)
    {
        switch (effect)
        {
            case EntityEffect.Reply { Caller: Action<CheckpointReply> caller } reply:
                caller((CheckpointReply)reply.Message);
                break;
            case EntityEffect.ToAgent ask when !_silent.Contains(NameOf(run.Host)) && !(_areControlsLost && ask.Command is ReplicaAgentProtocol.Control { Body: not ControlBody.SetNote }):
                _time.At(Millisecond, () => run.Tell(new EntityInput.FromAgent(Do(ask.Command))));
                break;
            case EntityEffect.CallRoll call when _view.Hosts.Contains(call.Host):
                CallRoll(run, call);
                break;
            case EntityEffect.Persist persist:
                _time.At(Millisecond, () => Write(run, persist.Rows));
                break;
            case EntityEffect.DeleteRows delete:
                foreach (var sequence in _journal.Keys.Where(sequence => sequence <= delete.ToSequence).ToArray())
                    _journal.Remove(sequence);
                _time.At(Millisecond, () => run.Tell(new EntityInput.RowsDeleted(delete.ToSequence)));
                break;
            case EntityEffect.ActiveRestored restored:
                Say($"{NameOf(run.Host)} logs that the active replica has returned to {NameOf(restored.Host)}");
                break;
            case EntityEffect.Stop:
                Say($"the run at {NameOf(run.Host)} ends");
                run.End();
                break;
        }
    }

    private void Write(EntityRun run, IReadOnlyList<CheckpointEvents.Event> rows)
    {
        var isStored = run.LastSequence >= _written.Keys.LastOrDefault();
        foreach (var row in isStored ? rows : [])
        {
            _written.Add(++run.LastSequence, row);
            _journal.Add(run.LastSequence, row);
        }

        Say($"{NameOf(run.Host)} {(isStored ? "writes" : "cannot write")} {string.Join(", ", rows.Select(row => row.GetType().Name))}");
        run.Written(isStored);
    }

    /// <param name="isLate">Nobody was told that it is open, so it has no content.</param>
    private ReplicaAgentProtocol.IReply Do(ReplicaAgentProtocol.AgentCommand command, bool isLate = false)
    {
        if (command is ReplicaAgentProtocol.GetLive)
            return new ReplicaAgentProtocol.Live(command.Number, AisStatus.Ok, null, _view.ViewNumber, _view.Hosts, [.. _replicas.Keys.Order()]) { Held = [.. _replicas.Values] };
        var control = (ReplicaAgentProtocol.Control)command;
        if (control.Body is ControlBody.SetNote set)
            return Note(control, set);
        if (control.Body is ControlBody.SetActive active)
            return SetActive(control, active.To);
        if (control.Body is ControlBody.Create && _isCreationLate)
        {
            _isCreationLate = false;
            _held.Add(() => Do(command, isLate: true));
            return new ReplicaAgentProtocol.Done(command.Number, AisStatus.Timeout, "it is late");
        }

        if (control.Body is ControlBody.Create create)
            _replicas[control.Incarnation] = new(create.State, IsEmpty: isLate) { IsFull = true };
        else if (control.Body is ControlBody.MarkUnlinked && _replicas.TryGetValue(control.Incarnation, out var held))
            _replicas[control.Incarnation] = held with { State = held.State with { Unlinked = true } };
        else if (control.Body is ControlBody.Delete)
            _replicas.Remove(control.Incarnation);
        Say($"the replicas: {control.Body.GetType().Name}");
        return ReplicaAgentProtocol.Done.Ok(command.Number);
    }

    private ReplicaAgentProtocol.Done SetActive(ReplicaAgentProtocol.Control control, HostId to)
    {
        if (_filling.Contains(to))
            return new ReplicaAgentProtocol.Done(control.Number, AisStatus.NotExist, $"{to} has no full replica");
        var held = _replicas[control.Incarnation];
        _replicas[control.Incarnation] = held with { State = held.State with { Active = to } };
        Say($"the replicas: {NameOf(to)} is active{(control.RestoresActiveIn is { } view ? $", if this is still view {view}" : "")}");
        return ReplicaAgentProtocol.Done.Ok(control.Number);
    }

    private ReplicaAgentProtocol.Done Note(ReplicaAgentProtocol.Control control, ControlBody.SetNote set)
    {
        if (!_replicas.TryGetValue(control.Incarnation, out var held))
            return new ReplicaAgentProtocol.Done(control.Number, AisStatus.NotExist);
        var note = set.Note is { } left ? new ReplicaAgentProtocol.HeldNote(set.Term, Remaining.From(left.WakeAfter, _time.Now), left.Openers, null) : null;
        _replicas[control.Incarnation] = held with { Note = note };
        if (note is not null)
            Say($"the replicas: a note of {note.Openers.Count} openers{(note.WakeAt == AisTime.End ? "" : $", to be woken in {(note.WakeAt - _time.Now) / Millisecond} ms")}");
        else if (held.Note is not null)
            Say("the replicas: no note");
        return ReplicaAgentProtocol.Done.Ok(control.Number);
    }

    /// <summary>What that host says is as of now, whenever it arrives.</summary>
    private void CallRoll(EntityRun run, EntityEffect.CallRoll call)
    {
        _terms.TryAdd(call.Host, new RollCallTerms(TimeProvider.System));
        var present = new EntityInput.FromSessions(_terms[call.Host].Answer(
            call.Call, call.Host, _view.ViewNumber, () => [.. _programs.Values.Where(open => open.Opener.Host == call.Host)]));
        if (_holding.Contains(NameOf(call.Host)))
            _held.Add(() => run.Tell(present));
        else
            _time.At(Millisecond, () => run.Tell(present));
    }

    private static string NameOf(HostId host) => host.Address.Split(':')[0] + new string('\'', (int)Math.Max(0, host.Uid - 1));

    private void Say(string text) => _said.Add($"{(_time.Now - _blockBegan) / Millisecond,5} ms  {text}");
}
