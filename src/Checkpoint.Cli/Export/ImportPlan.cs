using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Export;

/// <summary>One checkpoint of an export file.</summary>
/// <param name="Changed">Its sections that come twice in the file, or were deleted while it was made: the first time does not count.</param>
public sealed record PlannedCheckpoint(ExportRecord.Checkpoint Checkpoint, HashSet<SectionId> Changed)
{
    /// <summary>The oldest host protocol that can store the types and fencing numbers of its sections.</summary>
    public int Protocol { get; set; } = HostProtocol.Implied;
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
        foreach (var record in reader.Records())
        {
            if (record is ExportRecord.Checkpoint checkpoint)
                plan.Add(new PlannedCheckpoint(checkpoint, []));
            else if (plan.Count == 0)
                throw new WireFormatException("is damaged: sections without a checkpoint");
            else if (record is ExportRecord.Changed changed)
                plan[^1].Changed.UnionWith(changed.Ids);
            else if (record is ExportRecord.Section { Tag.IsNone: false } section)
                plan[^1].Protocol = Math.Max(plan[^1].Protocol, ProtocolOf(section.Tag));
        }

        return plan;
    }

    private static int ProtocolOf(SectionTag tag)
    {
        if (!Enum.IsDefined(RedisKeys.TypeOf(tag.Type)))
            throw new WireFormatException($"has a Redis key of the unknown type {tag.Type}, so it is damaged or of a later release");
        return RedisKeys.ProtocolOf(tag.Type);
    }
}
