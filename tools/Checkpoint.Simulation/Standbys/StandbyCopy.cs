using Checkpoint.Actors.Content;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Simulation.Standbys;

/// <summary>A standby's own copy of a checkpoint, and the check of S20.</summary>
internal sealed class StandbyCopy(SimWorld world, DiskCheckpoint checkpoint)
{
    private readonly Dictionary<SectionId, byte[]> _sections = [];
    private readonly Dictionary<SectionId, ToldChange> _lastTold = [];

    /// <summary>For each section, the asynchronous writes that its reads may have shown before their commit.</summary>
    private readonly Dictionary<SectionId, HashSet<ulong>> _uncommitted = [];

    public int MergedCallbacks { get; private set; }

    public void OnCallback(ToldChange change)
    {
        _lastTold[change.Id] = change;
        MergedCallbacks += change.IsMerged ? 1 : 0;
    }

    /// <param name="hosts">Those that ran when the read began.</param>
    public void OnRead(ToldChange change, Answer answer, IEnumerable<SimHost> hosts)
    {
        if (answer.Status is not (AisStatus.Ok or AisStatus.NotExist))
            return;
        var content = (answer.Body as Data)?.Buffers[0].ToArray();
        var isPartial = change.Offset > 0 && content?.Length >= change.Offset + change.Size && _sections.ContainsKey(change.Id);
        if (!isPartial)
            _uncommitted[change.Id] = [];
        _uncommitted[change.Id].UnionWith(hosts.Concat(world.Alive).SelectMany(host => UncommittedAt(host, change.Id)));
        if (content is null)
            _sections.Remove(change.Id);
        else
            _sections[change.Id] = isPartial ? Patched(_sections[change.Id], content, change) : content;
    }

    /// <summary>S20. The copy may differ only where a read has shown a write that a failure has then lost.</summary>
    public void Check(SectionTable table)
    {
        foreach (var id in DiskCheckpoint.Sections)
        {
            var content = ContentOf(table, id);
            var hasSeenLostWrite = _uncommitted.GetValueOrDefault(id)?.Any(write => !checkpoint.SequenceOf.ContainsKey(write)) == true;
            var (ours, theirs) = (TextOf(_sections.GetValueOrDefault(id)), TextOf(content));

            // A creation without data gets no callback, so the copy may lack an empty section.
            var isUntold = content is [] && !_sections.ContainsKey(id);
            if (ours != theirs && !hasSeenLostWrite && !isUntold)
                world.Checker.Fail("S20", $"a standby has {ours} in section {id} of {checkpoint.State.Name}, which has {theirs}");
            if (_lastTold.GetValueOrDefault(id) is { IsMerged: true } last && (last.Offset, last.Size) != (0, content?.Length ?? 0))
                world.Checker.Fail("S20", $"the last callback for {id} of {checkpoint.State.Name} is {last}, and the section has {theirs}");
        }
    }

    private static string TextOf(byte[]? content) => content switch
    {
        null => "nothing",
        [] => "no data",
        _ => Convert.ToHexString(content),
    };

    private static byte[]? ContentOf(SectionTable table, SectionId id)
    {
        if (table.Find(id.Bytes.Span) is not { Exists: true } section)
            return null;
        var content = new byte[section.Outline.Size];
        section.CopyTo(0, content);
        return content;
    }

    /// <summary>A program takes only the range that the callback names.</summary>
    private static byte[] Patched(byte[] old, byte[] content, ToldChange change)
    {
        var patched = new byte[Math.Max(old.Length, change.Offset + change.Size)];
        old.CopyTo(patched, 0);
        Array.Copy(content, change.Offset, patched, change.Offset, change.Size);
        return patched;
    }

    private IEnumerable<ulong> UncommittedAt(SimHost host, SectionId id)
    {
        if (host.Machine.Replicas.Peek(checkpoint.State.Incarnation) is not { IsSynchronous: false } replica)
            yield break;
        for (var sequence = Math.Max(replica.Mark + 1, replica.Log.First); sequence <= replica.Log.End; sequence++)
            if (replica.Log[sequence].Body is LogBody.Content update && Touches(update.Op, id))
                yield return update.Handle;
    }

    private static bool Touches(ContentOp op, SectionId id) =>
        op is ContentOp.Write write ? write.Elements.Any(element => element.Id == id) : SectionOps.IdsOf(op).Contains(id);
}
