using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>The ids that an iteration walks, all of one state. <paramref name="time"/> counts for LEQ and GEQ only, both inclusive (ais-ckpt 2.8).</summary>
internal sealed class SectionLister(SectionTable table, SectionsChosen chosen, long time, PendingSections? pending) : IQuerySteps
{
    /// <summary>A section in a list costs less than one that is checked or read.</summary>
    private const long ListsPerElement = 4;

    private readonly bool _isPending = pending is { Changes: > 0 };
    private PackedIds? _ids;
    private int _part;
    private IEnumerator<SectionId>? _touched;

    public bool NeedsTable { get; private set; } = true;

    public PackedIds Ids => _ids ??= chosen == SectionsChosen.Any ? new(CountMax, (int)IdBytesMax) : [];

    public long Work => ContentWork.Of(table.Records.Count / ListsPerElement, 0);

    /// <value>Bytes that the list has if all sections match.</value>
    public long BytesMax => PackedIds.BytesOf(CountMax, IdBytesMax);

    public QueryResult Result => new QueryResult.Listed(Ids);

    private int CountMax => table.Count + (pending?.TouchedIds.Count ?? 0);

    private long IdBytesMax => table.IdBytes + (pending?.TouchedIds.Sum(id => (long)id.Length) ?? 0);

    public bool Step(long work)
    {
        for (var parts = table.Records.Parts; work > 0 && _part < parts.Count; _part++)
        {
            List(parts[_part]);
            work -= (parts[_part].Count + 1) * (ContentWork.PerElement / ListsPerElement);
        }

        _touched ??= (_isPending ? pending!.TouchedIds : []).GetEnumerator();
        for (; work > 0 && NeedsTable; work -= ContentWork.PerElement / ListsPerElement)
            if (!_touched.MoveNext())
                NeedsTable = false;
            else if (pending!.Outline(_touched.Current) is { } outline && Matches(outline.ExpirationTime, outline.IsCorrupted))
                Ids.Add(_touched.Current);
        if (!NeedsTable)
            Ids.Trim();
        return !NeedsTable;
    }

    public void Dispose() => _touched?.Dispose();

    private void List(TablePart part)
    {
        var ids = Ids;
        foreach (var record in part.Records)
            if (record.Page == PageRecord.Header && !(_isPending && pending!.TouchesBytes(record.Id))
                && SectionHeader.Read(record.Value) is var section && Matches(section.ExpirationTime, section.IsCorrupted))
                ids.Add(record.Id);
    }

    private bool Matches(long expirationTime, bool isCorrupted) => chosen switch
    {
        SectionsChosen.Any => true,
        SectionsChosen.Forever => expirationTime == AisTime.End,
        SectionsChosen.LessOrEqual => expirationTime <= time,
        SectionsChosen.GreaterOrEqual => expirationTime >= time,
        SectionsChosen.Corrupted => isCorrupted,
        _ => throw new ArgumentOutOfRangeException(nameof(chosen), chosen, "no SaCkptSectionsChosenT"),
    };
}
