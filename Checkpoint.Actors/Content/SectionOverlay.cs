using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>A change that is ordered and not yet applied.</summary>
internal readonly record struct OrderedChange(ContentOp Op, long Sequence, long WallTime);

/// <summary>What the pending changes of one section make of it: its outline, and the writes that lie over its bytes in the table.</summary>
internal sealed class SectionOverlay(SectionOutline? outline)
{
    /// <summary>A read does not go through more writes than these: it waits until they are applied.</summary>
    private const int WritesMax = 1_024;

    /// <summary>The last change that gave the section a whole new content.</summary>
    private ContentOp? _replacement;

    /// <summary>Those after it. Most sections have none.</summary>
    private Queue<(long Sequence, WriteElement Element)>? _writes;

    private long _applied;
    private long _lastReplacement;
    private long _lastLarge;

    /// <summary>After every pending change; null when the section is then absent.</summary>
    public SectionOutline? Outline { get; set; } = outline;

    /// <value>The sequence of the newest change.</value>
    public long Last { get; private set; }

    public bool IsEmpty => _applied >= Last;

    public bool HasLarge => _lastLarge > _applied || _writes?.Count > WritesMax;

    /// <summary>Nothing is left of the bytes that the table has.</summary>
    public bool IsReplaced => _lastReplacement > _applied;

    /// <summary>The oldest first.</summary>
    public WriteElement[] Writes
    {
        get
        {
            var writes = _writes?.Select(write => write.Element) ?? [];
            return IsReplaced && SectionOps.ContentOf(_replacement!) is { Data.IsEmpty: false } content ? [content, .. writes] : [.. writes];
        }
    }

    /// <summary>A change that is no vector.</summary>
    /// <param name="isLarge">So much data that a read waits until it is applied.</param>
    public void Add(ContentOp op, long sequence, bool isLarge)
    {
        if (op is ContentOp.Overwrite or ContentOp.CreateSection)
        {
            _writes = null;
            _replacement = op;
            _lastReplacement = sequence;
            _lastLarge = isLarge ? sequence : _lastLarge;
        }
        else if (op is ContentOp.Patch patch)
        {
            foreach (var element in patch.Elements)
                Add(element, sequence, isLarge);

            // The table still has the bytes behind the new end, which a later write must not bring back.
            if (patch.TruncatedSize is not null)
                _lastLarge = sequence;
        }

        Last = sequence;
    }

    public void Add(WriteElement element, long sequence, bool isLarge)
    {
        if (!element.Data.IsEmpty)
            (_writes ??= new(1)).Enqueue((sequence, element));
        if (isLarge)
            _lastLarge = sequence;
        Last = sequence;
    }

    /// <summary>The table has applied everything up to here.</summary>
    public void Remove(long sequence)
    {
        _applied = sequence;
        if (!IsReplaced)
            _replacement = null;
        while (_writes is not null && _writes.TryPeek(out var oldest) && oldest.Sequence <= sequence)
            _writes.Dequeue();
    }
}
