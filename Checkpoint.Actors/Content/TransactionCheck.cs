using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>
/// The primary's check of one transaction, which can be cut into slices. Deleting an absent section does nothing. A transaction that
/// changes nothing is Ok, and is not ordered. Used once.
/// </summary>
internal sealed class TransactionCheck
{
    private readonly ContentOp.Transaction _transaction;
    private readonly CreationAttributes _attributes;
    private readonly PendingSections _sections;
    private readonly ContentCheck _check;
    private readonly IEnumerator<ContentVerdict?> _steps;

    /// <param name="expiryTime">A condition fails on a section that is due at this time. Null if the caller has expired those.</param>
    public TransactionCheck(ContentOp.Transaction transaction, CreationAttributes attributes, PendingSections sections, long? expiryTime)
    {
        _transaction = transaction;
        _attributes = attributes;
        _sections = sections;
        _check = new(attributes, sections);
        _steps = (expiryTime is { } time ? Expiries(time) : []).Concat(Conditions()).Concat(Deletions()).Concat(Changes()).GetEnumerator();
    }

    /// <summary>So many more conditions or changes.</summary>
    /// <returns>What came of it, or null when there are more.</returns>
    public ContentVerdict? Step(long elements)
    {
        for (; elements > 0 && _steps.Current is null; elements--)
            _steps.MoveNext();
        return _steps.Current;
    }

    /// <summary>It finds all sections that are due, so that the retry does not fail on the next one.</summary>
    private IEnumerable<ContentVerdict?> Expiries(long time)
    {
        List<SectionId> due = [];
        var first = -1;
        foreach (var (index, condition) in _transaction.Conditions.Index())
        {
            if (_sections.Outline(condition.Id)?.ExpirationTime <= time)
            {
                first = due.Count == 0 ? index : first;
                due.Add(condition.Id);
            }

            yield return null;
        }

        if (due.Count > 0)
        {
            var expired = ContentCheck.Naming(AisStatus.FailedOperation, $"section {due[0]} has expired: nothing was done");
            yield return Refused(expired, first) with { Expiry = new(due, time) };
        }
    }

    private IEnumerable<ContentVerdict?> Conditions()
    {
        foreach (var (index, condition) in _transaction.Conditions.Index())
            yield return ContentCheck.Condition(condition, _attributes, _sections) is { } failed ? Refused(failed, index) : null;
    }

    /// <summary>They make room for the sections that it creates, whatever the order. One that is named twice is refused later.</summary>
    private IEnumerable<ContentVerdict?> Deletions()
    {
        foreach (var change in _transaction.Changes)
        {
            if (change is ContentOp.DeleteSection delete && _sections.Outline(delete.Id) is not null)
                _check.Added--;
            yield return null;
        }
    }

    private IEnumerable<ContentVerdict?> Changes()
    {
        SlicedIds<bool> isNamed = new(_transaction.Changes.Count);
        List<ContentOp> changes = new(_transaction.Changes.Count);
        foreach (var (index, asked) in _transaction.Changes.Index())
        {
            var change = Resolve(asked);
            var id = SectionOps.IdOf(change);
            var result = isNamed.At(id) || change is ContentOp.CreateSection { Id.IsDefault: true }
                ? ContentCheck.Naming(AisStatus.InvalidParam, $"section {id}: each change of a transaction needs a section of its own")
                : _check.Check(change);
            isNamed.At(id) = true;
            _check.Added += change is ContentOp.CreateSection ? 1 : 0;
            var passes = result.Status == AisStatus.Ok || (result.Status == AisStatus.NotExist && change is ContentOp.DeleteSection);
            if (result.Status == AisStatus.Ok || (passes && _transaction.Events is not null))
                changes.Add(change);
            yield return passes ? null : Refused(result, index);
        }

        var concrete = new ContentOp.Transaction([], changes)
        {
            Messages = _transaction.Messages,
            Bookkeeping = _transaction.Bookkeeping,
            Events = _transaction.Events,
            DeletesAll = _transaction.DeletesAll && (_sections.Count > 0 || changes.Count > 0),
        };
        yield return new(ContentResult.Ok, concrete.IsEmpty ? null : concrete, _check.GrowthBytes);
    }

    private ContentOp Resolve(ContentOp asked)
    {
        if (asked is not ContentOp.CreateSection { Owner: { } owner } ephemeral)
            return asked is ContentOp.Set set ? _check.Resolve(set) : asked;
        var resolved = _check.Resolve(new(ephemeral.Id, ephemeral.Data, ephemeral.ExpirationTime));
        return resolved is ContentOp.CreateSection create ? create with { Owner = owner } : resolved;
    }

    private static ContentVerdict Refused(ContentResult result, int index) => ContentVerdict.Refused(result with { ErroneousIndex = index });
}
