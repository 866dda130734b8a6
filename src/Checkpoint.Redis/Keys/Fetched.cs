namespace Checkpoint.Redis;

/// <summary>The answer to one lookup, which is of one state of the checkpoint.</summary>
internal sealed class Fetched(IReadOnlyList<ReadElement> elements, IReadOnlyList<FoundSection> found)
{
    private readonly Dictionary<(SectionId Id, long Offset), FoundSection> _ranges =
        elements.Select(element => (element.Id, element.Offset)).Zip(found).ToDictionary();

    public List<SectionId> Ids => [.. _ranges.Keys.Where(range => range.Offset == 0).Select(range => range.Id)];

    /// <summary>Null if the lookup has not asked for a range that begins there.</summary>
    public FoundSection? At(SectionId id, long offset) => _ranges.TryGetValue((id, offset), out var section) ? section : null;
}
