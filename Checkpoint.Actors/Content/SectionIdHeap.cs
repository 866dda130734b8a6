using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>
/// Hands out ids in OpenSAF's order: by length, then by bytes. It is a binary heap, so a program that takes only the first section does not
/// pay for a sort. A <see cref="PriorityQueue{TElement, TPriority}"/> would take twice the memory, and clear all of it in one step.
/// </summary>
internal sealed class SectionIdHeap(PackedIds ids)
{
    private const int IdsPerSlice = 4096;
    private const int BytesPerSlice = 256 * 1024;

    // The first _count entries are indexes into the ids. The id of entry N comes before those of the entries 2N + 1 and 2N + 2.
    private readonly int[] _entries = GC.AllocateUninitializedArray<int>(ids.Count);
    private int _count;

    public bool IsBuilt { get; private set; }

    public SectionId First => ids[_entries[0]];

    /// <summary>Adds a bounded number of the ids. Repeat it until the heap <see cref="IsBuilt"/>.</summary>
    public void BuildSlice()
    {
        var end = Math.Min(ids.Count, _count + IdsPerSlice);
        var bytes = 0;
        while (_count < end && bytes < BytesPerSlice)
        {
            bytes += ids.BytesAt(_count).Length;
            SiftUp(hole: _count, index: _count);
            _count++;
        }

        IsBuilt = _count == ids.Count;
    }

    /// <summary>The last entry usually belongs near the leaves, so moving the hole there first saves half of the comparisons.</summary>
    public void RemoveFirst()
    {
        _count--;
        var hole = 0;
        for (var child = 1; child < _count; child = (2 * hole) + 1)
        {
            if (child + 1 < _count && Precedes(_entries[child + 1], _entries[child]))
                child++;
            _entries[hole] = _entries[child];
            hole = child;
        }

        SiftUp(hole, _entries[_count]);
    }

    private void SiftUp(int hole, int index)
    {
        while (hole > 0)
        {
            var parent = (hole - 1) / 2;
            if (!Precedes(index, _entries[parent]))
                break;
            _entries[hole] = _entries[parent];
            hole = parent;
        }

        _entries[hole] = index;
    }

    private bool Precedes(int index, int otherIndex)
    {
        var id = ids.BytesAt(index);
        var other = ids.BytesAt(otherIndex);
        return id.Length == other.Length ? id.SequenceCompareTo(other) < 0 : id.Length < other.Length;
    }
}
