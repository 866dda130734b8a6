using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>
/// Looks up what has changed after some update, each section once. No record is kept of changes for it, and no write costs more: each section has the sequence
/// of its last change, and a table remembers its last deletions.
/// </summary>
/// <param name="after">The table <see cref="SectionTable.KnowsChangesAfter"/> it.</param>
internal sealed class MissedChanges(SectionTable table, long after)
{
    /// <summary>Who has missed more than that may as well look at everything.</summary>
    public const int CountMax = 16_384;

    /// <summary>To look at a section's sequence costs less than to check or read one.</summary>
    private const long LooksPerElement = 4;

    private readonly List<MissedChange> _found = [];
    private int _part;

    /// <summary>When it is done; null when there are too many.</summary>
    public IReadOnlyList<MissedChange>? Found => _found.Count <= CountMax ? _found : null;

    public long Work => ContentWork.Of(table.Records.Count / LooksPerElement, 0);

    /// <summary>About so much work (<see cref="ContentWork"/>); the table must not change between two steps.</summary>
    /// <returns>True when it is done.</returns>
    public bool Step(long work)
    {
        for (var parts = table.Records.Parts; _part < parts.Count; _part++)
        {
            if (work <= 0)
                return false;
            if (parts[_part].Stamp > after)
                LookThrough(parts[_part]);
            if (_found.Count > CountMax)
                return true;
            work -= (parts[_part].Count + 1) * (ContentWork.PerElement / LooksPerElement);
        }

        AddDeletions();
        return true;
    }

    private void LookThrough(TablePart part)
    {
        foreach (var record in part.Records)
            if (record.Page == PageRecord.Header && SectionHeader.Read(record.Value) is var section && section.Sequence > after)
                _found.Add(new(section.Sequence, new(SectionChangeKind.Overwritten, new(record.Id.ToArray()), 0, section.Size)));
    }

    /// <summary>Not of those that are there again, and of several of one id the last.</summary>
    private void AddDeletions()
    {
        HashSet<SectionId> seen = new(SectionIdBytes.Comparer);
        foreach (var deletion in table.LastDeletions.Reverse())
            if (deletion.Position > after && table.Outline(deletion.Change.Id) is null && seen.Add(deletion.Change.Id))
                _found.Add(deletion);
    }
}
