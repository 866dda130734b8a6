using Checkpoint.Actors.Map;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Simulation;

/// <summary>
/// Replaces the section maps of all hosts: it keeps each snapshot until the next one of the same part arrives. Freed blocks are poisoned.
/// </summary>
public sealed class SimMap(SimChecker checker)
{
    private readonly Dictionary<(SimHost Host, IncarnationId Incarnation), Dictionary<int, PartSnapshot>> _held = [];
    private readonly Dictionary<(IncarnationId Incarnation, int Part, long Stamp), byte[]> _seen = [];

    /// <summary>Parts hold two or three sections, so tables are split and merged.</summary>
    public static ContentMemory NewMemory() => new() { PartBytes = 128, IsPoisoned = true };

    public void Take(SimHost host, object message)
    {
        if (message is SectionMapProtocol.Dropped dropped && _held.Remove((host, dropped.Incarnation), out var gone))
            foreach (var part in gone.Values)
                Release(host, dropped.Incarnation, part);
        if (message is not SectionMapProtocol.PartsChanged changed)
            return;
        if (!_held.TryGetValue((host, changed.Incarnation), out var parts))
            _held.Add((host, changed.Incarnation), parts = []);
        foreach (var part in changed.Parts)
        {
            Check(host, changed.Incarnation, part);
            if (parts.Remove(part.Number, out var old))
                Release(host, changed.Incarnation, old);
            parts.Add(part.Number, part);
        }
    }

    private void Release(SimHost host, IncarnationId incarnation, PartSnapshot part)
    {
        Check(host, incarnation, part);
        part.Dispose();
    }

    /// <summary>S18: a part is a function of its stamp, on every host and for as long as a snapshot of it is held.</summary>
    private void Check(SimHost host, IncarnationId incarnation, PartSnapshot part)
    {
        var pages = new WireWriter();
        var key = (incarnation, part.Number, part.Stamp);
        if (!part.TryWriteSorted(pages) || (!_seen.TryAdd(key, pages.ToArray()) && !pages.Written.Span.SequenceEqual(_seen[key])))
            checker.Fail("S18", $"part {part.Number} of {incarnation} as of update {part.Stamp} has other bytes at {host.Id} than were seen before");
    }
}
