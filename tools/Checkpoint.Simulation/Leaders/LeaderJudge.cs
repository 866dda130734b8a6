using System.Buffers.Binary;
using Checkpoint.Actors.Content;
using Checkpoint.Protocol;

namespace Checkpoint.Simulation.Leaders;

/// <summary>
/// Checks T1 to T4 against the one order of the checkpoint. An asynchronous checkpoint may lose acknowledged writes while its leader goes
/// on, so T4 is not checked for it.
/// </summary>
internal sealed class LeaderJudge(SimWorld world, bool isSynchronous)
{
    public static readonly SectionId Marker = new("last");
    public static readonly SectionId[] Sections = [new("a"), new("b"), new("c"), new("d")];

    /// <summary>By their numbers: the writes, each with what its leader believed the checkpoint to have after it.</summary>
    private readonly List<(long Fencing, Dictionary<SectionId, long> Believed)> _writes = [];

    /// <summary>The committed writes in their order, each with the content after it.</summary>
    private readonly List<(long Sequence, long Number, Dictionary<SectionId, long> Content)> _history = [(0, -1, [])];

    /// <summary>The writes that were sent when a later leader had been elected.</summary>
    private readonly HashSet<long> _late = [];
    private long _newestElected;
    private long _newestReader;

    public bool IsSynchronous => isSynchronous;

    public long NextWrite => _writes.Count;

    /// <summary>The sequence of the last write that any host has applied.</summary>
    public long Committed => _history[^1].Sequence;

    public int Acknowledged { get; private set; }

    public int Takeovers { get; private set; }

    public int Refusals { get; private set; }

    public void OnElected(Term term) => _newestElected = Math.Max(_newestElected, term.Fencing);

    public void OnMayRead(Term term) => _newestReader = Math.Max(_newestReader, term.Fencing);

    public void OnWritten(Term term, Dictionary<SectionId, long> believed) => _writes.Add((term.Fencing, new(believed)));

    public void OnSent(long number)
    {
        if (_writes[(int)number].Fencing < _newestElected)
            _late.Add(number);
    }

    /// <summary>Called for each host that applies the update.</summary>
    public void OnApplied(LogEntry entry)
    {
        if (entry.Sequence <= Committed || entry.Body is not LogBody.Content { Op: ContentOp.Transaction transaction })
            return;
        var content = ContentAfter(transaction);
        var number = content[Marker];
        var (fencing, believed) = _writes[(int)number];
        if (fencing < _newestReader || _late.Contains(number))
            world.Checker.Fail("T1", $"write {number} of the term {fencing} takes effect in the term {_newestElected}");
        if (number <= _history[^1].Number || (isSynchronous && !AreEqual(content, believed)))
            world.Checker.Fail("T4", $"after write {number} the hosts have {Text(content)}, and its leader had {Text(believed)}");
        _history.Add((entry.Sequence, number, content));
    }

    public void OnAcknowledged(long number, long position)
    {
        Acknowledged++;
        if (_late.Contains(number))
            world.Checker.Fail("T1", $"write {number} is acknowledged, although it was sent after the next election");
        if (position <= 0 || (isSynchronous && !_history.Exists(write => write.Sequence == position && write.Number == number)))
            world.Checker.Fail("T4", $"write {number} is acknowledged as update {position}, which it is not");
    }

    public void OnRefused(Term term, string reason, bool mustHold)
    {
        Refusals++;
        if (mustHold || !reason.StartsWith(Term.RefusalPrefix, StringComparison.Ordinal))
            world.Checker.Fail("T1", $"the term {term.Fencing} lasts, and is refused: {reason}");
    }

    public void OnFollowerRead(SectionId id, long sequence, long value)
    {
        if (!_history.Exists(write => write.Sequence == sequence && ValueIn(write.Content, id) == value))
            world.Checker.Fail("T2", $"a follower reads {id}={value} of update {sequence}, which is not committed");
    }

    /// <param name="floor"><see cref="Committed"/> when the follower asked.</param>
    public void OnCaughtUp(Dictionary<SectionId, long> copy, long floor)
    {
        var recent = _history.FindAll(write => write.Sequence >= floor);
        if (!Sections.Append(Marker).All(id => recent.Exists(write => ValueIn(write.Content, id) == ValueIn(copy, id))))
            world.Checker.Fail("T2", $"a follower has caught up with {Text(copy)}, and update {floor} left {Text(recent[0].Content)}");
    }

    /// <summary>A leader that has been replaced meanwhile cannot write, so its copy does not matter.</summary>
    public void OnWorkBegun(Term term, Dictionary<SectionId, long> copy)
    {
        Takeovers++;
        if (term.Fencing == _newestElected && !AreEqual(copy, _history[^1].Content))
            world.Checker.Fail("T3", $"the term {term.Fencing} begins with {Text(copy)}, and the hosts have {Text(_history[^1].Content)}");
    }

    public void OnLeaderRead(Term term, Dictionary<SectionId, long> seen, Dictionary<SectionId, long> believed)
    {
        if (isSynchronous && term.Fencing == _newestElected && !AreEqual(seen, believed))
            world.Checker.Fail("T4", $"the term {term.Fencing} reads {Text(seen)} after it has written {Text(believed)}");
    }

    private static long? ValueIn(Dictionary<SectionId, long> content, SectionId id) =>
        content.TryGetValue(id, out var value) ? value : null;

    private static bool AreEqual(Dictionary<SectionId, long> one, Dictionary<SectionId, long> other) =>
        one.Count == other.Count && one.All(section => ValueIn(other, section.Key) == section.Value);

    private static string Text(Dictionary<SectionId, long> content) =>
        $"[{string.Join(" ", content.Select(section => $"{section.Key}={section.Value}").Order(StringComparer.Ordinal))}]";

    private Dictionary<SectionId, long> ContentAfter(ContentOp.Transaction transaction)
    {
        Dictionary<SectionId, long> content = new(_history[^1].Content);
        foreach (var change in transaction.Changes)
        {
            var id = SectionOps.IdsOf(change).Single();
            if (SectionOps.ContentOf(change) is { } written)
                content[id] = BinaryPrimitives.ReadInt64LittleEndian(written.Data.Span);
            else
                content.Remove(id);
        }

        return content;
    }
}
