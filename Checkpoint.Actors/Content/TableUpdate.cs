using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>
/// Applies one stable update to a table, a page at a time, so that it can be cut into slices.
/// Until it is done, the sections that it touches may not be read: whoever reads would see a part of the update.
/// </summary>
internal sealed class TableUpdate
{
    /// <summary>The work of a step of <see cref="Memory.RecordHashTable.RemovePages"/> besides the bytes that it copies.</summary>
    private const int RemovalWork = 256;

    /// <summary>The memory that the <see cref="Changes"/> of a flush may take, which is enough for about 250,000 keys.</summary>
    private const int FlushedMaxBytes = 64 << 20;

    private const int ChangeOverheadBytes = 256;

    private readonly SectionTable _table;
    private readonly long _wallTime;
    private readonly IEnumerator<long> _steps;
    private readonly List<SectionChange> _changes = new(1);

    /// <summary>The change that is being applied is no write for WATCH.</summary>
    private bool _isBookkeeping;

    /// <summary>It has <see cref="ContentOp.Transaction.Events"/>, so it may delete an absent section.</summary>
    private bool _hasEvents;

    public TableUpdate(SectionTable table, ContentOp op, long sequence, long wallTime)
    {
        (_table, Sequence, _wallTime) = (table, sequence, wallTime);
        _steps = (op switch
        {
            ContentOp.Write write => Write(write),
            ContentOp.Transaction transaction => Transaction(transaction),
            _ => EachSection(op),
        }).GetEnumerator();
    }

    /// <summary>What trackers are told, when it is done.</summary>
    public IReadOnlyList<SectionChange> Changes => _changes;

    /// <summary>It has deleted too many sections to list them, so <see cref="Changes"/> is empty.</summary>
    public bool IsUnlisted { get; private set; }

    public long Sequence { get; }

    /// <summary>It has begun to change the table.</summary>
    public bool IsPublishing { get; private set; }

    /// <summary>About so much work (<see cref="ContentWork"/>), one page at least.</summary>
    /// <returns>True when the update is applied.</returns>
    public bool Step(long work)
    {
        if (!IsPublishing)
            _table.Advance(Sequence);
        IsPublishing = true;
        for (; work > 0; work -= _steps.Current)
            if (!_steps.MoveNext())
                return true;
        return false;
    }

    /// <summary>Yields the work of each step. An element without data neither grows nor changes its section (ais-ckpt 1.6).</summary>
    private IEnumerable<long> Write(ContentOp.Write write)
    {
        for (var index = 0; index < write.Elements.Count; index++)
        {
            var element = write.Elements[index];
            var before = _table.Outline(element.Id) ?? throw SectionOps.Absent(element.Id, Sequence);
            if (!element.Data.IsEmpty)
            {
                var after = SectionOutline.After(before, element, Sequence, _wallTime)!.Value;
                _changes.Add(new(SectionChangeKind.Written, element.Id, element.Offset, element.Data.Length));
                foreach (var work in PageWrites(element, before, after))
                    yield return work;
                _table.Put(element.Id, before, after, element);
            }

            yield return ContentWork.PerElement + ContentWork.OfId(element.Id);
        }
    }

    /// <summary>Trackers hear of it as of one overwrite, since its ranges mean nothing to them.</summary>
    private IEnumerable<long> Patch(ContentOp.Patch patch)
    {
        var section = _table.Outline(patch.Id) ?? throw SectionOps.Absent(patch.Id, Sequence);
        var after = SectionOutline.After(section, patch, Sequence, _wallTime)!.Value;
        foreach (var element in patch.Elements.Where(element => !element.Data.IsEmpty))
        {
            var grown = after with { Size = Math.Max(section.Size, element.Range.EndSize) };
            foreach (var work in PageWrites(element, section, grown))
                yield return work;
            _table.Put(patch.Id, section, grown, element);
            section = grown;
            yield return ContentWork.PerElement + ContentWork.OfId(patch.Id);
        }

        if (patch.TruncatedSize is { } size)
        {
            var pagesBefore = SectionPages.CountOf(section.Size);
            foreach (var moved in _table.Records.RemovePages(patch.Id.Bytes, SectionPages.CountOf(size), pagesBefore, mergesLast: true))
                yield return RemovalWork + moved;
        }

        _table.Put(patch.Id, section, after, null);
        Tell(patch, patch.Id, after);
    }

    /// <summary>It is no iterator itself, because a write to a short section should allocate none.</summary>
    private IEnumerable<long> PageWrites(WriteElement element, SectionOutline before, SectionOutline after)
    {
        if (SectionPages.CountOf(after.Size) == 0)
            return [];
        _table.MakePaged(element.Id, before);
        return WritePages(element, isWhole: false);
    }

    private IEnumerable<long> Transaction(ContentOp.Transaction transaction)
    {
        _hasEvents = transaction.Events is not null;
        var marked = 0;
        foreach (var change in transaction.Changes)
        {
            var id = SectionOps.IdOf(change);
            _isBookkeeping = marked < transaction.Bookkeeping.Count && transaction.Bookkeeping[marked] == id;
            marked += _isBookkeeping ? 1 : 0;
            if (_isBookkeeping && _table.Outline(id) is { } before)
                _table.Bookkeeping.Add(id, before.Sequence, Sequence);
            foreach (var work in change is ContentOp.Patch patch ? Patch(patch) : Change(change, id))
                yield return work;
            yield return WorkOf(id);
        }

        _isBookkeeping = false;
        if (transaction.DeletesAll)
            foreach (var work in DeleteAll())
                yield return work;
    }

    private IEnumerable<long> DeleteAll()
    {
        var cursor = 0u;
        var listedBytes = 0L;
        do
        {
            (var ids, cursor) = SectionScan.IdsAt(_table, cursor);
            yield return ContentWork.Of(1, (long)ids.Count * ChangeOverheadBytes);
            foreach (var id in ids.Where(id => !id.IsDefault))
            {
                foreach (var work in Change(new ContentOp.DeleteSection(id), id))
                    yield return work;
                listedBytes += ChangeOverheadBytes + id.Length;
                IsUnlisted = listedBytes > FlushedMaxBytes;
                if (IsUnlisted)
                    _changes.Clear();
                yield return WorkOf(id);
            }
        }
        while (cursor != 0);
    }

    private IEnumerable<long> EachSection(ContentOp op)
    {
        foreach (var id in SectionOps.IdsOf(op))
        {
            foreach (var work in Change(op, id))
                yield return work;
            yield return WorkOf(id);
        }
    }

    private static long WorkOf(SectionId id) => ContentWork.PerElement + ContentWork.OfId(id);

    /// <summary>It is no iterator itself, so a section without pages is changed at once.</summary>
    /// <returns>The steps that are still to do.</returns>
    private IEnumerable<long> Change(ContentOp op, SectionId id)
    {
        var before = _table.Outline(id);
        if (op is ContentOp.ExpireSections expire && !SectionOps.IsDue(before, expire))
            return [];
        if (_hasEvents && before is null && op is ContentOp.DeleteSection)
        {
            _table.OnDeleted(id, isRedisKey: true);
            return [];
        }

        if (before.HasValue == op is ContentOp.CreateSection)
            throw before is null ? SectionOps.Absent(id, Sequence) : SectionOps.Present(id, Sequence);
        var after = SectionOutline.After(before, op, Sequence, _wallTime);
        if (before is null)
            _table.OnCreated();
        else if (after is null)
            _table.OnDeleted(id, isRedisKey: !before.Value.Tag.IsNone);
        if (after is { Tag: var tag } && tag.Fencing != (before?.Tag.Fencing ?? 0))
            after = after.Value with { Tag = tag with { Fencing = FencingOf(tag) } };
        if (SectionPages.CountOf(Math.Max(before?.Size ?? 0, after?.Size ?? 0)) > 0)
            return ChangePages(op, id, before, after);
        _table.Put(id, before, after, SectionOps.ContentOf(op));
        Tell(op, id, after);
        return [];
    }

    private IEnumerable<long> ChangePages(ContentOp op, SectionId id, SectionOutline? before, SectionOutline? after)
    {
        var pages = SectionPages.CountOf(after?.Size ?? 0);

        // All hosts must have the same parts, and 0.10 merges them last only for a large section.
        var mergesLast = before?.Size > ContentLimits.SectionSizeMaxBytes;
        foreach (var copied in _table.Records.RemovePages(id.Bytes, pages, SectionPages.CountOf(before?.Size ?? 0), mergesLast))
            yield return RemovalWork + copied;

        var content = SectionOps.ContentOf(op);
        if (content is { } whole && pages > 0)
            foreach (var work in WritePages(whole, isWhole: true))
                yield return work;
        _table.Put(id, before, after, content);
        Tell(op, id, after);
    }

    /// <param name="isWhole">Nothing stays of what the pages had.</param>
    private IEnumerable<long> WritePages(WriteElement element, bool isWhole)
    {
        for (var done = 0; done < element.Data.Length;)
        {
            var (page, start, length) = SectionPages.FirstOf(element.Offset + done, element.Data.Length - done);
            _table.WritePage(element.Id, page, start, element.Data.Span.Slice(done, length), isWhole);
            done += length;
            yield return length + ContentWork.OfId(element.Id);
        }
    }

    /// <summary>A new number is at least the time in microseconds, so it also lies above those that a backup has missed.</summary>
    private long FencingOf(SectionTag asked)
    {
        if (asked.Fencing < 0)
            return _table.RaiseFencing(_wallTime / 1000, step: 1);
        _table.RaiseFencing(asked.Fencing, step: 0);
        return asked.Fencing;
    }

    private void Tell(ContentOp op, SectionId id, SectionOutline? after)
    {
        if (SectionOps.KindOf(op) is not { } kind)
            return;
        var change = new SectionChange(kind, id, 0, after?.Size ?? 0) { IsBookkeeping = _isBookkeeping };
        _changes.Add(change);
        if (after is null)
            _table.RememberDeletion(change);
    }
}
