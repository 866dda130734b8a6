using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Export;

/// <summary>One checkpoint of an export file.</summary>
/// <param name="Changed">Its sections that come twice in the file, or were deleted while it was made: the first time does not count.</param>
public sealed record PlannedCheckpoint(ExportRecord.Checkpoint Checkpoint, HashSet<SectionId> Changed)
{
    /// <summary>Its place among the checkpoints of the file.</summary>
    public int Index { get; init; }

    /// <summary>This and <see cref="Bytes"/> count a section twice that comes twice.</summary>
    public long Sections { get; set; }

    public long Bytes { get; set; }
}

/// <summary>What an export file has, known after it was read once to its end: so nothing is changed for the sake of a damaged one.</summary>
public static class ImportPlan
{
    /// <param name="copy">Gets every byte that is read.</param>
    /// <exception cref="WireFormatException">As <see cref="ExportReader.Records"/>.</exception>
    public static IReadOnlyList<PlannedCheckpoint> Of(Stream file, Stream? copy = null)
    {
        using var reader = new ExportReader(file, copy);
        List<PlannedCheckpoint> plan = [];
        ExportRecord? last = null;
        foreach (var record in WithWholeSections(reader.Records()))
        {
            if (record is ExportRecord.Checkpoint checkpoint)
                plan.Add(new PlannedCheckpoint(checkpoint, []) { Index = plan.Count });
            else if (plan.Count == 0)
                throw new WireFormatException("is damaged: sections without a checkpoint");
            else if (record is ExportRecord.Changed changed)
                plan[^1].Changed.UnionWith(changed.Ids);
            else if (record is ExportRecord.Section section)
                Add(plan[^1], section, last as ExportRecord.LargeSection);
            last = record;
        }

        return plan;
    }

    /// <summary>Checks that each large section is a paged collection, and has exactly the bytes that were announced.</summary>
    private static IEnumerable<ExportRecord> WithWholeSections(IEnumerable<ExportRecord> records)
    {
        var damaged = new WireFormatException("is damaged: the pieces of a large section do not fit together");
        var missing = 0L;
        ExportRecord? last = null;
        foreach (var record in records)
        {
            missing = (last, record) switch
            {
                (ExportRecord.LargeSection large, ExportRecord.Section { Data.Length: >= PagedTree.PageBytes } first)
                    when RedisKeys.IsPaged(first.Tag.Type) => large.Size - first.Data.Length,
                (ExportRecord.LargeSection, _) => throw damaged,
                (_, ExportRecord.Piece piece) => missing > 0 ? missing - piece.Data.Length : throw damaged,
                _ => missing == 0 ? 0 : throw damaged,
            };
            last = record;
            yield return record;
        }

        if (missing != 0 || last is ExportRecord.LargeSection)
            throw damaged;
    }

    private static void Add(PlannedCheckpoint to, ExportRecord.Section section, ExportRecord.LargeSection? large)
    {
        to.Sections++;
        to.Bytes += large?.Size ?? section.Data.Length;
        if (!Enum.IsDefined(RedisKeys.TypeOf(section.Tag.Type)))
            throw new WireFormatException($"has a Redis key of the unknown type {section.Tag.Type}, so it is damaged or of a later release");
    }
}
