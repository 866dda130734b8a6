using System.Text;
using Checkpoint.Actors.Content;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Transcripts;

/// <summary>
/// The commands of a transcript about hosts, a line each. Hosts have names of one letter; a section is CHECKPOINT/SECTION. A call is answered in a line of its own, in this
/// block or a later one; a command that makes one waits for it for 50 ms.
/// <code>
///   hosts a b c                  they start, and 2 s pass          start d       one more, or a new run of one that ended
///   create x at a [async] [collocated]    a checkpoint, synchronous and on all hosts unless told      delete x at a
///   create x at a narrow         of 2 sections, not 100; wide: of sections of 1 MiB, not 4 KiB
///   create x at a leaders        the one that holds the leaders' claims; "owner" then tells the fencing number
///   raise x to 3 at a            its limit on sections
///   open x at a                  a collocated checkpoint has a replica there from then on
///   write x/s TEXT at a          read x/s x/t at a      remove x/s at a      expire x/s in 300 at a
///   set x/s TEXT at a            the same as a Redis client's commit
///   vector x/s x/t at a          writes "new" to both, in one update of many elements, and does not wait for it
///   vector x/s x/t of 159 with TEXT at a      the same with so many elements: one for each later section, the rest for the first
///   vector x/s of 159 from 2 at a             "new" at that offset
///   patch x/s x/t from 2 with TEXT at a       one element for each, at that offset      fill x/s with 1000 at a: so many bytes
///   corrupt x/s at a             list x corrupted at a             status x at a            how many sections and bytes
///   100 times CALL               all at once, and nobody waits; equal answers in a row take one line
///   for 100 ms CALL              once in each millisecond; one line counts the answers
///   burst x of 200 at a          one transaction creates so many sections, which expire at once; "create x at a deep" has room for them
///   flush x at a                 as FLUSHDB
///   purge x/s x/t as 4,5 at a [with priority [for 900]]     a transaction that is checked in slices deletes these, if they have those sequences
///   own x/s at a                 an ephemeral section              owner x/s at a           whose it is, and for how long at least
///   list x at a                  its sections                      synchronize x at a
///   track x at a      track x after 4 at a: by who was told that much elsewhere
///   move x to b [at a]           declare a dead at b
///   restore x to b at a          as a move, but for a handle that reattaches         prepare a     a drain that keeps active replicas
///   kill a     its process ends, and the others' kernel says so    fail a        its machine ends, and nobody says so
///   stop a     go a                                                leave a       it hands everything over and retires
///   reset a    its connections end, and it takes others            drain a       it hands everything over and stays
///   reboot a   its machine is back, and tells who asks that the process is gone
///   slow a by 5                  its clock loses so many percent   throw Apply at a         that work on content throws there
///   cut a b [from c]     heal    no message passes between them    journal away [a]  journal back
///   firewall a b                 it drops the gossip of just these hosts     forget a      an operator drains the ended run
///   replicas idle                before the hosts start: after 100 ms without use, instead of never
///   journal in a server          before the hosts start            journal loses 2          its newest rows
///   stores fsync                 before the hosts start: each has a store, and saves every checkpoint at that level (or background)
///   disk a hangs                 no commit of its store ends       disk a works             disk a wiped: under its running host
///   commits of a hang            but its redo log takes appends    commits of a work
///   disk a commits               how many its store has made       disk a changes: how many change rows it has
///   memory a short               nothing may grow there
///   mirrored at a                what a sender is told: the checkpoints that have changed since it last asked
///   create m at a moves          the one with the records of moves; "create r at a reports" is the one with the mirrors' reports
///   promote x in m at a          records the pattern x as moved             release x in m at a
///   unlink x at a                deletions at a: those that a tells a mirror         writes x at a: what a knows of them
///   protocol 9                   the oldest of the next hosts      start d old              it speaks no newer one
///   upgrade at a                 protocols: that of each host      readiness at a           how it judges the hosts of its view
///   copies of x at a             what WAIT answers: the other hosts that have all its committed updates
///   report starts                before the hosts start: each says when it holds everything, which ends its start
///   yield a    a seed of it serves another cluster                 resume a      not any more         alarms      those of all hosts
///   lose KIND [from a] [to b]    such messages are lost; hold: they wait; copy: they arrive, and a copy waits
///   lose one KIND ...            only the next one is lost; hold one: it waits
///   deliver                      nothing is lost or held any more, and what waited arrives; deliver KIND: only that arrives
///   wait 300                     milliseconds                      show          views, orderers and sections of all hosts
/// </code>
/// HostLanguage.Health.cs has the commands for slow hosts, and HostLanguage.Leaders.cs those of leaders and followers.
/// </summary>
internal sealed partial class HostLanguage : ITranscriptLanguage
{
    private const long Millisecond = TranscriptTime.Millisecond;

    private readonly TranscriptHosts _hosts = new();
    private readonly Dictionary<string, IncarnationId> _checkpoints = [];
    private readonly Dictionary<ulong, string> _calls = [];
    private readonly List<string> _said = [];
    private (string Line, int Index, int Times) _last;
    private ulong _number;
    private long _blockBegan;
    private bool _reportsStarts;
    private List<string>? _counted;

    public HostLanguage() => _hosts.Told = OnOutput;

    public IReadOnlyList<string> Run(IEnumerable<string> lines)
    {
        _said.Clear();
        _last = default;
        _blockBegan = _hosts.Time;
        foreach (var line in lines)
            Run(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), line);
        return [.. _said];
    }

    private void Run(string[] words, string line)
    {
        switch (words)
        {
            case ["hosts", .. var names]:
                foreach (var name in names)
                    _hosts.Start(name);
                _hosts.Pass(2_000 * Millisecond);
                break;
            case ["start", var name]:
                _hosts.Start(name);
                break;
            case ["start", var name, "old"]:
                _hosts.Start(name, isOld: true);
                break;
            case ["protocol", var number]:
                _hosts.SpeakFrom((int)Number(number));
                break;
            case ["protocols"]:
                _said.AddRange(_hosts.Alive.Select(host => $"{host}: protocol {host.Machine.Hosts.Protocol}"));
                break;
            case ["writes", var name, "at", var host]:
                _said.Add($"{line}: {WritesOf(name, host)}");
                break;
            case ["report", "starts"]:
                _reportsStarts = true;
                break;
            case ["copies", "of", var checkpoint, "at", var name]:
                _said.Add($"copies of {checkpoint} at {name}: {_hosts.Running(name).Machine.CopiesOf([new(checkpoint)])}");
                break;
            case ["readiness", "at", var name]:
                _said.Add($"at {name}: {string.Join("; ", _hosts.Running(name).Machine.Hosts.Rows.Select(row => $"{Names([row.Host])} {row.Text}"))}");
                break;
            case ["kill", var name]:
                _hosts.End(_hosts.Running(name), isNear: true);
                break;
            case ["fail", var name]:
                _hosts.End(_hosts.Running(name), isNear: false);
                break;
            case ["stop", var name]:
                _hosts.Running(name).IsStopped = true;
                break;
            case ["go", var name]:
                _hosts.GoOn(_hosts.Running(name));
                break;
            case ["reset", var name]:
                _hosts.Reset(_hosts.Running(name));
                break;
            case ["reboot", var name]:
                _hosts.All.Last(host => host.Name == name).IsNear = true;
                break;
            case ["slow", var name, "by", var percent]:
                _hosts.Running(name).Slow = (_hosts.Time, Number(percent));
                break;
            case ["stores", var level]:
                _hosts.UseStores(Enum.Parse<SaveLevel>(level, ignoreCase: true));
                break;
            case ["disk", var name, "hangs" or "works"]:
                _hosts.DiskOf(name).Hangs = words[2] == "hangs";
                break;
            case ["commits", "of", var name, "hang" or "work"]:
                _hosts.DiskOf(name).CommitsHang = words[3] == "hang";
                break;
            case ["disk", var name, "commits"]:
                Say($"{name} has made {_hosts.DiskOf(name).Commits} commits");
                break;
            case ["disk", var name, "changes"]:
                Say($"{name} has {_hosts.DiskOf(name).ChangeRows} change rows");
                break;
            case ["disk", var name, "wiped"]:
                _hosts.DiskOf(name).Wipe();
                break;
            case ["memory", var name, "short"]:
                _hosts.Step(_hosts.Running(name), new MachineInput.Memory(IsExhausted: true));
                break;
            case ["throw", var step, "at", var name]:
                _hosts.Running(name).Throws = Enum.Parse<ContentStep>(step);
                break;
            default:
                RunHealth(words, line);
                break;
        }
    }

    private void RunBetweenHosts(string[] words, string line)
    {
        switch (words)
        {
            case ["cut", .. var apart]:
                Cut(apart);
                break;
            case ["firewall", .. var hosts]:
                _hosts.Firewalled.Clear();
                _hosts.Firewalled.UnionWith(hosts);
                _hosts.TellMembers();
                break;
            case ["forget", var name]:
                foreach (var host in _hosts.Alive)
                    _hosts.Step(host, new MachineInput.Drained(_hosts.All.Last(one => one.Name == name).Id));
                break;
            case ["heal"]:
                _hosts.Cuts.Clear();
                break;
            case ["journal", "away", .. var hosts]:
                _hosts.WithoutJournal.UnionWith(hosts.Length > 0 ? hosts : _hosts.All.Select(host => host.Name));
                break;
            case ["journal", "back"]:
                _hosts.WithoutJournal.Clear();
                break;
            case ["replicas", "idle"]:
                _hosts.LetReplicasIdle();
                break;
            case ["journal", "in", "a", "server"]:
                _hosts.UseDatabaseServer();
                break;
            case ["journal", "loses", var rows]:
                _hosts.LoseRows((int)Number(rows));
                break;
            case ["yield" or "resume", var name]:
                _hosts.Step(_hosts.Running(name), new MachineInput.Yield(words[0] == "yield" ? new Alarm(Alarm.SecondCluster, "", "", []) : null));
                break;
            case ["alarms"]:
                foreach (var host in _hosts.Alive)
                    _said.Add($"{host}: {string.Join(", ", host.Machine.Status().Alarms.Select(alarm => alarm.Kind).DefaultIfEmpty("no alarm"))}");
                break;
            case ["lose", "one", .. var which]:
                Treat(which, TranscriptHosts.Fate.IsLost, count: 1);
                break;
            case ["lose", .. var which]:
                Treat(which, TranscriptHosts.Fate.IsLost);
                break;
            case ["hold", "one", .. var which]:
                Treat(which, TranscriptHosts.Fate.IsHeld, count: 1);
                break;
            case ["hold", .. var which]:
                Treat(which, TranscriptHosts.Fate.IsHeld);
                break;
            case ["copy", .. var which]:
                Treat(which, TranscriptHosts.Fate.IsCopied);
                break;
            case ["deliver"]:
                _hosts.FateOf = (_, _, _) => TranscriptHosts.Fate.Arrives;
                _hosts.Deliver(_ => true);
                break;
            case ["deliver", var kind]:
                _hosts.Deliver(message => message.GetType().Name == kind);
                break;
            case ["term", var name, "is", var claim, "at", var host]:
                NameTerm(name, claim, host);
                break;
            case ["wait", var time]:
                _hosts.Pass(Number(time) * Millisecond);
                break;
            case ["show"]:
                foreach (var host in _hosts.Alive)
                    _said.Add($"{host}: {StateOf(host)}");
                break;
            case ["for", var time, "ms", .. var call]:
                Repeat(call, line, Number(time));
                break;
            case [var count, "times", .. var call]:
                for (var made = 0; made < Number(count); made++)
                    Call(call, string.Join(' ', call), waits: false);
                break;
            default:
                Call(words, line, waits: words[0] != "vector");
                break;
        }
    }

    private void Repeat(string[] call, string line, long milliseconds)
    {
        _counted = [];
        for (var passed = 0; passed < milliseconds; passed++)
        {
            Call(call, line, waits: false);
            _hosts.Pass(Millisecond);
        }

        for (var waited = 0; waited < 2_000 && _counted.Count < milliseconds; waited++)
            _hosts.Pass(Millisecond);
        Say($"{line}: {string.Join(", ", _counted.CountBy(outcome => outcome).Select(pair => $"{pair.Value} {pair.Key}"))}");
        _counted = null;
    }

    /// <summary>"HOST" from all others, or "HOST... from HOST..."</summary>
    private void Cut(string[] apart)
    {
        var from = Array.IndexOf(apart, "from");
        var (some, others) = from < 0 ? (apart, _hosts.All.Select(host => host.Name).Except(apart).ToArray()) : (apart[..from], apart[(from + 1)..]);
        foreach (var one in some)
            _hosts.Cuts.UnionWith(others.SelectMany(other => new[] { (one, other), (other, one) }));
    }

    /// <summary>"KIND [from HOST] [to HOST]"; KIND is the name of a <see cref="HostMessage"/>.</summary>
    private void Treat(string[] words, TranscriptHosts.Fate fate, long count = long.MaxValue)
    {
        var (kind, from, to) = words switch
        {
            [var only] => (only, "", ""),
            [var one, "from", var sender] => (one, sender, ""),
            [var one, "to", var receiver] => (one, "", receiver),
            [var one, "from", var sender, "to", var receiver] => (one, sender, receiver),
            _ => throw new FormatException("KIND [from HOST] [to HOST]"),
        };
        if (typeof(HostMessage).GetNestedType(kind) is null)
            throw new FormatException($"no message between hosts is called {kind}");
        var before = _hosts.FateOf;
        _hosts.FateOf = (sender, receiver, message) =>
            message.GetType().Name == kind && (from.Length == 0 || from == sender.Name) && (to.Length == 0 || to == receiver.Name) && count-- > 0
                ? fate
                : before(sender, receiver, message);
    }

    private void OnOutput(TranscriptHost host, MachineOutput output)
    {
        OnHealthOutput(host, output);
        switch (output)
        {
            case MachineOutput.Reply reply when _calls.Remove(reply.Message.Number, out var call):
                if (_counted is null)
                    Say($"{call}: {OutcomeOf(reply.Message)}");
                else
                    _counted.Add(OutcomeOf(reply.Message));
                if (call.StartsWith("leave ", StringComparison.Ordinal))
                    _hosts.Step(host, new MachineInput.Retire());
                break;
            case MachineOutput.Reply reply:
                throw new InvalidOperationException($"{reply.Message} is a second answer");
            case MachineOutput.Publish { Event: ViewServing serving }:
                Say($"{host} serves view {serving.ViewNumber}: {Names(serving.Hosts)}");
                break;
            case MachineOutput.Publish { Event: HoldsAll } when _reportsStarts:
                Say($"{host} holds everything");
                _hosts.Step(host, MachineInput.Arrived.Instance);
                break;
            case MachineOutput.Publish { Event: LeftOut left }:
                Say($"{host} is left out of view {left.ViewNumber}");
                break;
            case MachineOutput.Publish { Event: OlderClusterRuns older }:
                Say($"{host} begins its start again, because view {older.View.Number} runs with protocol {older.View.Protocol}");
                break;
            case MachineOutput.Push { Message: Update update }:
                Say($"{host} hears of update {update.Position}: {string.Join(", ", update.Changes.Select(change => $"{change.Id} {change.Kind}"))}");
                break;
            case MachineOutput.Push { Message: Gone }:
                Say($"{host} hears that the checkpoint is gone");
                break;
        }
    }

    private string OutcomeOf(IReply reply) => LeaderOutcomeOf(reply) ?? reply switch
    {
        DeletedList list => string.Join(" ", _checkpoints.Keys.Where(name => list.Deleted.Contains(Find(name))).DefaultIfEmpty("none")),
        QueryAnswer { Result: QueryResult.Read read } => string.Join(" ", read.Data.Select(data => Encoding.ASCII.GetString(data.Span))),
        MirroredList list => list.Gone is null ? $"all {list.LogEnds.Count}" : $"{list.LogEnds.Count} changed, {list.Gone.Count} gone",
        QueryAnswer { Result: QueryResult.Listed listed } => string.Join(" ", listed.Ids.Select(id => id.ToString()).Order(StringComparer.Ordinal).DefaultIfEmpty("nothing")),
        QueryAnswer { Result: QueryResult.OwnerFound { Owner.View: 0 } claim } => $"fencing number {claim.Owner.Fencing}",
        QueryAnswer { Result: QueryResult.OwnerFound found } => $"{(char)found.Owner.Session.Value.ToByteArray()[0]}'s for {found.Lease / Millisecond} ms",
        QueryAnswer { Result: QueryResult.Described { Descriptor: var status } } => $"{status.SectionCount} sections, {status.MemoryUsed} bytes",
        Tracked { Missed: null } tracked => $"Ok, from {tracked.Position} on; what was missed this host cannot tell",
        Tracked tracked => $"Ok, from {tracked.Position} on; missed: {string.Join(", ", tracked.Missed.OrderBy(one => one.Position).Select(one => $"{one.Position} {one.Change.Id} {one.Change.Kind}").DefaultIfEmpty("nothing"))}",
        _ => reply.Status.ToString(),
    };

    private string WritesOf(string name, string host)
    {
        var writes = _hosts.Running(host).Machine.Status().Incarnations.Single(held => held.Incarnation == Find(name)).Writes;
        var seen = writes.LastWrite == 0 ? "none" : writes.SoleWriter == default ? "by several sessions" : "by one session";
        return writes.KnownSince == 0 ? seen : $"{seen}, and earlier ones are unknown";
    }

    private string StateOf(TranscriptHost host)
    {
        var replicas = host.Machine.Replicas;
        var checkpoints = _checkpoints
            .Select(pair => (pair.Key, Replica: replicas.Find(pair.Value)))
            .Where(pair => pair.Replica is not null)
            .Select(pair => $"{pair.Key}{(pair.Replica!.Orderer is null ? "" : ", which it orders,")} at {pair.Replica.Mark}{ContentOf(pair.Replica)}");
        return string.Join("; ", checkpoints.DefaultIfEmpty("nothing"));
    }

    private static string ContentOf(Replica replica)
    {
        if (replica.IsSetAside)
            return " set aside";
        if (replica.Table is not { } table)
            return " without content";
        var sections = table.Select(SectionsChosen.Any, 0).OrderBy(id => id.ToString(), StringComparer.Ordinal).Select(id => $" {id}={Encoding.ASCII.GetString(table.BytesOf(id))}");
        return string.Concat(sections);
    }

    private static string Names(IEnumerable<HostId> hosts) => string.Join(" ", hosts.Select(host => host.Address.Split(':')[0]));

    private void Say(string text)
    {
        var line = $"{(_hosts.Time - _blockBegan) / Millisecond,5} ms  {text}";
        if (line == _last.Line && _last.Index == _said.Count - 1)
        {
            _said[^1] = $"{line} ({++_last.Times} times)";
            return;
        }

        _last = (line, _said.Count, 1);
        _said.Add(line);
    }
}
