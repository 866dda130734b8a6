using System.Runtime.InteropServices;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>
/// What the changes that are ordered but not yet stable will have made of a table: the orderer checks the next change against it, and
/// the active replica of an asynchronous checkpoint reads through it. Changes enter and leave in their order.
/// A transaction is taken in only when somebody asks, so a replica that nobody reads just applies it.
/// </summary>
/// <param name="table">The stable content below; <see cref="Remove"/> follows its <see cref="SectionTable.Apply"/> of the same change.</param>
/// <param name="elementsMax">
/// A change of more elements is not taken in: until it is stable and applied, every section counts as touched and nothing is known of the head. Nor is
/// what comes after it, until then.
/// </param>
/// <param name="bytesMax">Whoever wants to read a section that gets more data waits until the change is applied.</param>
public sealed class PendingSections(SectionTable table, int elementsMax = int.MaxValue, long bytesMax = long.MaxValue)
{
    private readonly Queue<OrderedChange> _changes = new();

    /// <summary>The newest of them, which the overlays do not have yet.</summary>
    private readonly Queue<OrderedChange> _notTakenIn = new();

    private readonly Dictionary<SectionId, SectionOverlay> _overlays = new(SectionIdBytes.Comparer);
    private readonly Queue<(long Sequence, SectionId Id)> _ephemeral = new();
    private int _long;
    private int _count;
    private long _bytesUsed;

    /// <value>Changes.</value>
    public int Changes => _changes.Count;

    /// <summary>A change of very many elements is pending: the head is known again when it is applied.</summary>
    public bool IsOpaque => _long > 0;

    /// <value>Sections after every pending change that is taken in.</value>
    public int Count => Overlays.Count == 0 ? table.Count : _count;

    /// <value>Bytes: the sum of the section sizes after every pending change that is taken in.</value>
    public long BytesUsed => Overlays.Count == 0 ? table.BytesUsed : _bytesUsed;

    /// <summary>By which the changes make the sections longer. It may leave out those that add no more than their own bytes.</summary>
    public long Growth => _overlays.Count == 0 ? 0 : _bytesUsed - table.BytesUsed;

    /// <summary>Sections that a pending change touches, absent ones included.</summary>
    public IReadOnlyCollection<SectionId> TouchedIds => Overlays.Keys;

    private Dictionary<SectionId, SectionOverlay> Overlays
    {
        get
        {
            if (_notTakenIn.Count > 0)
                TakeInAll();
            return _overlays;
        }
    }

    /// <param name="op">As <see cref="SectionTable.Check"/> made it, and checked against all before it.</param>
    /// <param name="wallTime">The update's own time, which every host applies it with.</param>
    public void Add(ContentOp op, long sequence, long wallTime)
    {
        var change = new OrderedChange(op, sequence, wallTime);
        _changes.Enqueue(change);
        _notTakenIn.Enqueue(change);
        _long += IsLong(op) ? 1 : 0;
        if (MayMakeHoles(op))
            TakeInAll();
    }

    /// <summary>The oldest change is stable and the table has applied it.</summary>
    /// <exception cref="BrokenOrderException">It is not the oldest: the order is broken.</exception>
    public void Remove(long sequence)
    {
        if (!_changes.TryDequeue(out var change) || change.Sequence != sequence)
            throw new BrokenOrderException($"Update {sequence} is not the oldest pending one.");
        while (_ephemeral.TryPeek(out var created) && created.Sequence <= sequence)
            _ephemeral.Dequeue();
        if (_notTakenIn.TryPeek(out var oldest) && oldest.Sequence == sequence)
        {
            _notTakenIn.Dequeue();
            if (!IsLong(change.Op))
                return;
            _long--;
            TakeInAll();
            return;
        }

        foreach (var id in SectionOps.IdsOf(change.Op))
            if (_overlays.TryGetValue(id, out var overlay))
            {
                overlay.Remove(sequence);
                if (overlay.IsEmpty)
                    _overlays.Remove(id);
            }
    }

    /// <summary>Must a read of the heads of these sections wait until what is pending of them is applied?</summary>
    public bool NeedsMark(IReadOnlyList<ReadElement> elements)
    {
        if (IsOpaque)
            return true;
        if (Overlays.Count == 0)
            return false;
        if (elements.Count > elementsMax)
            return true; // Not worth a look at each.
        foreach (var element in elements)
            if (Overlays.TryGetValue(element.Id, out var overlay) && overlay.HasLarge)
                return true;
        return false;
    }

    /// <summary>Does a pending change touch this section? Then a synchronous read waits for the mark.</summary>
    public bool Touches(SectionId id) => IsOpaque || Overlays.ContainsKey(id);

    /// <param name="id">The bytes of an id.</param>
    public bool TouchesBytes(ReadOnlySpan<byte> id) =>
        IsOpaque || (Overlays.Count > 0 && Overlays.GetAlternateLookup<ReadOnlySpan<byte>>().ContainsKey(id));

    public bool Touches(IReadOnlyList<ReadElement> elements)
    {
        if (IsOpaque)
            return true;
        if (Overlays.Count == 0)
            return false;
        if (elements.Count > elementsMax)
            return true; // Not worth a look at each: it waits for what is pending.
        foreach (var element in elements)
            if (Overlays.ContainsKey(element.Id))
                return true;
        return false;
    }

    /// <summary>The expiry of those sections in a transaction's conditions whose time has come; null if there is none.</summary>
    /// <param name="wallTime">The primary's time.</param>
    public ContentOp.ExpireSections? ExpiryBefore(ContentOp.Transaction transaction, long wallTime, int sectionsMax)
    {
        List<SectionId> due = [];
        for (var index = 0; index < transaction.Conditions.Count && due.Count < sectionsMax; index++)
        {
            var id = transaction.Conditions[index].Id;
            if (Outline(id)?.ExpirationTime <= wallTime)
                due.Add(id);
        }

        return due.Count == 0 ? null : new(due, wallTime);
    }

    /// <summary>False only if the section is known to be absent from that update on, up to the last pending change.</summary>
    internal bool MayHaveExistedAfter(SectionId id, long sequence) =>
        Outline(id) is not null || Overlay(id)?.Last > sequence || table.LastDeletionOf(id) > sequence;

    /// <summary>False only if no later update, pending or applied, creates a section.</summary>
    internal bool MayHaveCreatedAfter(long sequence) =>
        table.LastCreation > sequence || _changes.Any(change => change.Sequence > sequence && Creates(change.Op));

    /// <summary>Null when no pending change touches the section.</summary>
    internal SectionOverlay? Overlay(SectionId id) => Overlays.GetValueOrDefault(id);

    /// <summary>Size and state after every pending change, without making the content; null when the section is then absent.</summary>
    internal SectionOutline? Outline(SectionId id) => Overlays.TryGetValue(id, out var overlay)
        ? overlay.Outline
        : table.Outline(id);

    /// <summary>Ephemeral sections of a session after every pending change, as many as one update deletes.</summary>
    internal IReadOnlyList<SectionId> EphemeralOf(SessionId session) => Ephemeral(table.Ephemeral.Of(session), owner => owner.Session == session);

    /// <summary>The same of all sessions of hosts that are meant.</summary>
    internal IReadOnlyList<SectionId> EphemeralOf(Func<HostId, bool> isMeant) => Ephemeral(table.Ephemeral.Of(isMeant), owner => isMeant(owner.Host));

    private List<SectionId> Ephemeral(IEnumerable<SectionId> applied, Func<SectionOwner, bool> isMeant) =>
    [
        .. applied.Concat(_ephemeral.Select(created => created.Id))
            .Where(id => Outline(id)?.Owner is { } owner && isMeant(owner))
            .Distinct()
            .Take(ContentLimits.EphemeralAtOnceMax),
    ];

    private static bool Creates(ContentOp op) =>
        op is ContentOp.CreateSection || (op is ContentOp.Transaction transaction && transaction.Changes.Any(Creates));

    private bool IsLong(ContentOp op) => ContentWork.ElementsOf(op) > elementsMax;

    /// <summary>A write behind the end of a section adds more memory than it has bytes, and the host must count that at once.</summary>
    private static bool MayMakeHoles(ContentOp op) =>
        op is not ContentOp.Transaction transaction || transaction.Changes.Any(static change => change is ContentOp.Patch);

    /// <summary>Up to the first long one.</summary>
    private void TakeInAll()
    {
        if (_overlays.Count == 0)
        {
            _count = table.Count;
            _bytesUsed = table.BytesUsed;
        }

        while (_notTakenIn.TryPeek(out var next) && !IsLong(next.Op))
            TakeIn(_notTakenIn.Dequeue());
    }

    private void TakeIn(OrderedChange change)
    {
        if (change.Op is ContentOp.Write write)
            foreach (var element in write.Elements)
                Touch(element, write, change);
        else if (change.Op is ContentOp.Transaction transaction)
            foreach (var part in transaction.Changes)
                Touch(SectionOps.IdOf(part), change with { Op = part });
        else
            foreach (var id in SectionOps.IdsOf(change.Op))
                Touch(id, change);
    }

    /// <summary>An expiry may name a section twice: the second time finds it as the first has made it.</summary>
    private void Touch(SectionId id, OrderedChange change)
    {
        var overlay = OverlayOf(id);
        if (overlay.Last == change.Sequence)
            return;
        if (change.Op is ContentOp.CreateSection { Owner: not null })
            _ephemeral.Enqueue((change.Sequence, id));
        overlay.Add(change.Op, change.Sequence, change.Op.DataBytes > bytesMax);
        Become(overlay, SectionOutline.After(overlay.Outline, change.Op, change.Sequence, change.WallTime));
    }

    private void Touch(WriteElement element, ContentOp.Write write, OrderedChange change)
    {
        var overlay = OverlayOf(element.Id);
        overlay.Add(element, change.Sequence, write.DataBytes > bytesMax);
        Become(overlay, SectionOutline.After(overlay.Outline, element, change.Sequence, change.WallTime));
    }

    private SectionOverlay OverlayOf(SectionId id)
    {
        ref var overlay = ref CollectionsMarshal.GetValueRefOrAddDefault(_overlays, id, out _);
        return overlay ??= new SectionOverlay(table.Outline(id));
    }

    private void Become(SectionOverlay overlay, SectionOutline? after)
    {
        var before = overlay.Outline;
        overlay.Outline = after;
        _count += (after is null ? 0 : 1) - (before is null ? 0 : 1);
        _bytesUsed += (after?.Size ?? 0) - (before?.Size ?? 0);
    }
}
