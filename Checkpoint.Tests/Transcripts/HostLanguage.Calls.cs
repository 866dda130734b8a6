using System.Globalization;
using System.Text;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Transcripts;

/// <content>What a host is asked for.</content>
internal sealed partial class HostLanguage
{
    /// <summary>For each section. Two of them are too much for one step.</summary>
    private const int ElementsOfVector = 100;

    private static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 0, 0, 100, 1 << 12, 64);

    private void Call(string[] words, string line, bool waits)
    {
        var (at, command) = CommandOf(words, line);
        _calls.Add(command.Number, line);
        _hosts.Step(_hosts.Running(at), new MachineInput.Local(ByClockOf(_hosts.Running(at), command), this));
        for (var waited = 0; waits && waited < 50 && _calls.ContainsKey(command.Number); waited++)
            _hosts.Pass(Millisecond);
    }

    private (string Host, AgentCommand Command) CommandOf(string[] words, string line)
    {
        return words switch
        {
            ["create", var name, "at", var host, .. var kind] => (host, Creation(name, host, kind)),
            ["open", var name, "at", var host] => (host, Control(name, new ControlBody.AddReplica(_hosts.Running(host).Id))),
            ["raise", var name, "to", var count, "at", var host] => (host, Control(name, new ControlBody.Raise(new((uint)Number(count))))),
            ["delete", var name, "at", var host] => (host, Control(name, new ControlBody.Delete())),
            ["unlink", var name, "at", var host] => (host, Control(name, new ControlBody.MarkUnlinked())),
            ["deletions", "at", var host] => (host, new ListDeleted(++_number, [.. _checkpoints.Values])),
            ["promote", var names, "in", var records, "at", var host] => (host, Recording(records, names, host, "far")),
            ["release", var names, "in", var records, "at", var host] => (host, Recording(records, names, host, mirror: null)),
            ["mirrored", "at", var host] => (host, new ListMirrored(++_number, WantsAll: false)),
            ["move", var name, "to", var host] => (host, Control(name, new ControlBody.SetActive(_hosts.Running(host).Id))),
            ["move", var name, "to", var to, "at", var host] => (host, Control(name, new ControlBody.SetActive(_hosts.Running(to).Id))),
            ["restore", var name, "to", var to, "at", var host] => (host, Restoring(name, to, host)),
            ["write", var section, var text, "at", var host] => (host, Change(section, host, id => new ContentOp.Set(id, Encoding.ASCII.GetBytes(text), AisTime.End))),
            ["set", var section, var text, "at", var host] => (host, Setting(section, text, host)),
            ["own", var section, "at", var host] => (host, Change(section, host, id => new ContentOp.CreateSection(id, AisTime.End, default) { Owner = SectionOwner.Asker })),
            ["expire", var section, "in", var time, "at", var host] => (host, Change(section, host, id => new ContentOp.SetExpiration(id, _hosts.Wall + (Number(time) * Millisecond)))),
            ["confirm", var section, "as", var sequence, "at", var host] =>
                (host, Change(section, host, id => new ContentOp.Transaction([new(id, Number(sequence))], []))),
            ["purge", .. var sections, "as", var sequence, "at", var host] => (host, Purging(sections, sequence, host, asksPriority: false)),
            ["purge", .. var sections, "as", var sequence, "at", var host, "with", "priority"] => (host, Purging(sections, sequence, host, asksPriority: true)),
            ["purge", .. var sections, "as", var sequence, "at", var host, "with", "priority", "for", var time] =>
                (host, Purging(sections, sequence, host, asksPriority: true, Number(time) * Millisecond)),
            ["burst", var name, "of", var count, "at", var host] => (host, Change($"{name}/s", host, _ => Burst((int)Number(count)))),
            ["flush", var name, "at", var host] =>
                (host, Change($"{name}/s", host, _ => new ContentOp.Transaction([], []) { Events = [], DeletesAll = true })),
            ["remove", var section, "at", var host] => (host, Change(section, host, id => new ContentOp.DeleteSection(id))),
            ["read", .. var sections, "at", var host] => (host, Reading(sections)),
            ["list", var name, "at", var host] => (host, Query(Find(name), new QueryBody.List(SectionsChosen.Any, 0))),
            ["synchronize", var name, "at", var host] => (host, Query(Find(name), new QueryBody.Synchronize())),
            ["owner", var section, "at", var host] => (host, Query(Of(section).Checkpoint, new QueryBody.FindOwner(Of(section).Section))),
            ["list", var name, "corrupted", "at", var host] => (host, Query(Find(name), new QueryBody.List(SectionsChosen.Corrupted, 0))),
            ["status", var name, "at", var host] => (host, Query(Find(name), new QueryBody.Describe())),
            ["corrupt", var section, "at", var host] => (host, Change(section, host, id => new ContentOp.Corrupt(id))),
            ["fill", var section, "with", var bytes, "at", var host] => (host, Change(section, host, id => new ContentOp.Set(id, new byte[Number(bytes)], AisTime.End))),
            ["patch", .. var sections, "from", var offset, "with", var text, "at", var host] => (host, Writing(sections, Number(offset), text, host)),
            ["vector", .. var sections, "of", var count, "with", var text, "at", var host] => (host, Writing(Padded(sections, count), 0, text, host)),
            ["vector", .. var sections, "of", var count, "from", var offset, "at", var host] => (host, Writing(Padded(sections, count), Number(offset), "new", host)),
            ["vector", .. var sections, "at", var host] => (host, Writing([.. sections.SelectMany(one => Enumerable.Repeat(one, ElementsOfVector))], 0, "new", host)),
            ["track", var name, "at", var host] => (host, new Track(++_number, Find(name))),
            ["track", var name, "after", var position, "at", var host] => (host, new TrackFrom(++_number, Find(name), Number(position))),
            ["leave" or "drain", var host] => (host, new DrainHost(++_number, _hosts.Time + (1_000 * Millisecond))),
            ["prepare", var host] => (host, new DrainHost(++_number, _hosts.Time + (1_000 * Millisecond)) { KeepsActiveReplicas = true }),
            ["upgrade", "at", var host] => (host, new RaiseProtocol(++_number, Deadline)),
            ["declare", var dead, "dead", "at", var host] =>
                (host, (AgentCommand)new DeclareDead(++_number, [_hosts.All.Last(one => one.Name == dead).Id])),
            _ => LeaderCommandOf(words, line),
        };
    }

    private static AgentCommand ByClockOf(TranscriptHost host, AgentCommand command) => command switch
    {
        Change change => change with { Deadline = host.ClockAt(change.Deadline) },
        Query query => query with { Deadline = host.ClockAt(query.Deadline) },
        Control control => control with { Deadline = host.ClockAt(control.Deadline) },
        DrainHost drain => drain with { Deadline = host.ClockAt(drain.Deadline) },
        _ => command,
    };

    private static long Number(string word) => long.Parse(word, CultureInfo.InvariantCulture);

    private long Deadline => _hosts.Time + (2_000 * Millisecond);

    private AgentCommand Creation(string name, string host, string[] kind)
    {
        var id = new IncarnationId(new Guid(_checkpoints.Count + 1, 0, 0, new byte[8]));
        var isOfLeaders = kind.Contains("leaders");
        _checkpoints[name] = id = isOfLeaders ? FencingBase.Next(id, _hosts.Wall, 0, null) : id;
        var flags = kind.Contains("async") ? CreationFlags.WriteActiveReplica : CreationFlags.WriteAllReplicas;
        var attributes = Attributes with
        {
            Flags = flags | (kind.Contains("collocated") ? CreationFlags.Collocated : 0),
            MaxSections = kind.Contains("narrow") ? 2 : kind.Contains("deep") ? int.MaxValue : Attributes.MaxSections,
            MaxSectionSize = kind.Contains("wide") ? 1 << 20 : Attributes.MaxSectionSize,
        };
        var fullName = kind switch
        {
            _ when isOfLeaders => ActiveNames.Checkpoint,
            ["moves"] => MoveRecord.Checkpoint,
            ["reports"] => MirrorReport.Checkpoint,
            _ => new CheckpointName(name),
        };
        return Control(name, new ControlBody.Create(IncarnationState.Of(id, fullName, attributes, _hosts.Running(host).Id, _hosts.Wall)));
    }

    private AgentCommand Recording(string records, string names, string host, string? mirror)
    {
        var record = new MoveRecord(Guid.Empty, new(names), mirror, _hosts.Wall);
        return Change($"{records}/s", host, _ => new ContentOp.Set(record.Section, record.ToSection(), AisTime.End));
    }

    private Control Control(string name, ControlBody body) => new(++_number, Find(name), body, Deadline);

    private Control Restoring(string name, string to, string host) =>
        Control(name, new ControlBody.SetActive(_hosts.Running(to).Id)) with
        {
            RestoresActiveIn = _hosts.Running(host).Machine.Serves.View,
        };

    private AgentCommand Change(string section, string host, Func<SectionId, ContentOp> op)
    {
        var (checkpoint, id) = Of(section);
        return new Change(++_number, checkpoint, new SessionId(new Guid(host[0], 0, 0, new byte[8])), 7, op(id), Deadline);
    }

    private Change Setting(string section, string text, string host) =>
        (Change)Change(section, host, id => new ContentOp.Transaction([], [new ContentOp.Set(id, Encoding.ASCII.GetBytes(text), AisTime.End)])) with
        {
            WantsPrimary = true,
        };

    private ContentOp.Transaction Burst(int count) =>
        new([], [.. Enumerable.Range(0, count).Select(index => new ContentOp.CreateSection($"{_number}.{index}", _hosts.Wall, default))]);

    /// <summary>Conditions on absent sections make it too long for one step.</summary>
    private AgentCommand Purging(string[] sections, string sequences, string host, bool asksPriority, long retryTime = 0)
    {
        var ids = sections.Select(section => Of(section).Section).ToList();
        var conditions = ids.Zip(sequences.Split(','), (id, sequence) => new SectionCondition(id, Number(sequence)));
        var padding = Enumerable.Range(0, 2 * ElementsOfVector).Select(number => new SectionCondition($"absent{number}", SectionCondition.Absent));
        var transaction = new ContentOp.Transaction([.. padding, .. conditions], ids.ConvertAll(id => new ContentOp.DeleteSection(id)));
        return Change(sections[0], host, _ => transaction with { AsksPriority = asksPriority, RetryTime = retryTime });
    }

    private static string[] Padded(string[] sections, string count) => [.. Enumerable.Repeat(sections[0], (int)Number(count) - sections.Length), .. sections];

    private AgentCommand Writing(string[] sections, long offset, string text, string host) =>
        Change(sections[0], host, _ => new ContentOp.Write([.. sections.Select(section => new WriteElement(Of(section).Section, offset, Encoding.ASCII.GetBytes(text)))]));

    private AgentCommand Reading(string[] sections) =>
        Query(Of(sections[0]).Checkpoint, new QueryBody.Read([.. sections.Select(section => new ReadElement(Of(section).Section, 0, ReadElement.Whole))]));

    private Query Query(IncarnationId checkpoint, QueryBody body) => new(++_number, checkpoint, body, Deadline);

    private (IncarnationId Checkpoint, SectionId Section) Of(string path) =>
        path.Split('/') is [var name, var section] ? (Find(name), new SectionId(section)) : throw new FormatException($"'{path}' is no CHECKPOINT/SECTION");

    private IncarnationId Find(string name) => _checkpoints.TryGetValue(name, out var id) ? id : throw new FormatException($"no checkpoint {name} was created");
}
