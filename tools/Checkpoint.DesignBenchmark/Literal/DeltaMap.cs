using System.Collections.Immutable;
using Akka.DistributedData;

namespace Checkpoint.DesignBenchmark.Literal;

internal sealed record Section(long Version, byte[] Data);

/// <summary>
/// A map that does the least that DistributedData allows. It relies on one writer and cannot delete, so it needs no version vectors,
/// and its deltas may arrive in any order.
/// </summary>
internal sealed class DeltaMap(ImmutableDictionary<int, Section> sections, DeltaMap? changes = null)
    : IReplicatedData<DeltaMap>, IDeltaReplicatedData, IReplicatedDelta, IMessage
{
    public static readonly DeltaMap Empty = new(ImmutableDictionary<int, Section>.Empty);

    public ImmutableDictionary<int, Section> Sections => sections;

    public IReplicatedDelta? Delta => changes;

    public IDeltaReplicatedData Zero => Empty;

    public DeltaMap With(IEnumerable<Write> writes)
    {
        var changed = ImmutableDictionary.CreateBuilder<int, Section>();
        foreach (var write in writes)
        {
            var version = sections.TryGetValue(write.Section, out var old) ? old.Version : 0;
            changed[write.Section] = new Section(version + 1, write.Data);
        }

        return new DeltaMap(sections.SetItems(changed), new DeltaMap(changed.ToImmutable()));
    }

    public DeltaMap Merge(DeltaMap other) => new(sections.SetItems(other.Sections.Where(IsNewer)));

    public IReplicatedData Merge(IReplicatedData other) => Merge((DeltaMap)other);

    public IReplicatedData MergeDelta(IReplicatedDelta delta) => Merge((DeltaMap)delta);

    public IReplicatedData ResetDelta() => new DeltaMap(sections);

    private bool IsNewer(KeyValuePair<int, Section> other) =>
        !sections.TryGetValue(other.Key, out var own) || other.Value.Version > own.Version;
}

internal sealed class DeltaMapKey(string id) : Key<DeltaMap>(id);
