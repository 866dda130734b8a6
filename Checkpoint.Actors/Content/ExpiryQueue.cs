using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>The parts of a table in which a section has an end, the earliest first. It keeps nothing for a single section: it looks through the part.</summary>
internal sealed class ExpiryQueue
{
    private readonly Dictionary<TablePart, Entry> _ofPart = [];
    private readonly SortedSet<Entry> _entries = new(Comparer<Entry>.Create(
        (x, y) => x.Time != y.Time ? x.Time.CompareTo(y.Time) : x.Part.Number.CompareTo(y.Part.Number)));

    /// <value>Nanoseconds since 1970 UTC; <see cref="AisTime.End"/> when nothing expires.</value>
    public long Next => _entries.Min?.Time ?? AisTime.End;

    /// <summary>A section of the part has got another expiration time.</summary>
    public void Move(TablePart part, long from, long to)
    {
        var earliest = _ofPart.GetValueOrDefault(part)?.Time ?? AisTime.End;
        if (to < earliest)
            Set(part, to);
        else if (from == earliest && from != to)
            LookThrough(part);
    }

    public void LookThrough(TablePart part)
    {
        var earliest = AisTime.End;
        foreach (var record in part.Records)
            if (record.Page == PageRecord.Header)
                earliest = Math.Min(earliest, SectionHeader.ExpirationOf(record.Value));
        Set(part, earliest);
    }

    /// <summary>Part by part, and in each the earliest first.</summary>
    public IReadOnlyList<SectionId> DueAt(long time, int max)
    {
        List<SectionId> ids = [];
        foreach (var entry in _entries)
        {
            if (entry.Time > time || ids.Count >= max)
                break;
            List<Due> due = [];
            foreach (var record in entry.Part.Records)
                if (record.Page == PageRecord.Header && SectionHeader.ExpirationOf(record.Value) is var end and not AisTime.End && end <= time)
                    due.Add(new(end, record.Id.ToArray()));
            due.Sort((x, y) => x.Time != y.Time ? x.Time.CompareTo(y.Time) : x.Id.AsSpan().SequenceCompareTo(y.Id));
            for (var index = 0; index < due.Count && ids.Count < max; index++)
                ids.Add(new(due[index].Id));
        }

        return ids;
    }

    private void Set(TablePart part, long time)
    {
        if (_ofPart.Remove(part, out var old))
            _entries.Remove(old);
        if (time != AisTime.End)
            _entries.Add(_ofPart[part] = new(time, part));
    }

    private sealed record Entry(long Time, TablePart Part);

    private sealed record Due(long Time, byte[] Id);
}
