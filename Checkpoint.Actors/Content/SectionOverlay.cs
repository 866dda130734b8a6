using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>A change that is ordered and not yet applied.</summary>
internal sealed record OrderedChange(ContentOp Op, long Sequence, long WallTime);

/// <summary>What the pending changes of one section make of it: its outline, and the writes that lie over its bytes in the table.</summary>
internal sealed class SectionOverlay(SectionOutline? outline)
{
    /// <summary>A read does not go through more writes than these: it waits until they are applied.</summary>
    private const int WritesMax = 1_024;

    private readonly Queue<(long Sequence, WriteElement Element)> _writes = new(1);
    private long _applied;
    private long _lastReplacement;
    private long _lastLarge;

    /// <summary>After every pending change; null when the section is then absent.</summary>
    public SectionOutline? Outline { get; set; } = outline;

    /// <value>The sequence of the newest change.</value>
    public long Last { get; private set; }

    public bool IsEmpty => _applied >= Last;

    public bool HasLarge => _lastLarge > _applied || _writes.Count > WritesMax;

    /// <summary>Nothing is left of the bytes that the table has.</summary>
    public bool IsReplaced => _lastReplacement > _applied;

    /// <summary>The oldest first.</summary>
    public WriteElement[] Writes => [.. _writes.Select(write => write.Element)];

    /// <summary>A change that is no vector.</summary>
    /// <param name="isLarge">So much data that a read waits until it is applied.</param>
    public void Add(ContentOp op, long sequence, bool isLarge)
    {
        if (SectionOps.ContentOf(op) is { } content)
        {
            _writes.Clear();
            _lastReplacement = sequence;
            Add(content, sequence, isLarge);
        }

        foreach (var element in (op as ContentOp.Patch)?.Elements ?? [])
            Add(element, sequence, isLarge);
        Last = sequence;
    }

    public void Add(WriteElement element, long sequence, bool isLarge)
    {
        if (!element.Data.IsEmpty)
            _writes.Enqueue((sequence, element));
        if (isLarge)
            _lastLarge = sequence;
        Last = sequence;
    }

    /// <summary>The table has applied everything up to here.</summary>
    public void Remove(long sequence)
    {
        _applied = sequence;
        while (_writes.TryPeek(out var oldest) && oldest.Sequence <= sequence)
            _writes.Dequeue();
    }
}
