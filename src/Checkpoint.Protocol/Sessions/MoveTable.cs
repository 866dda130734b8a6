using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>Reads and changes a cluster's <see cref="MoveRecord"/>s through a session. The cluster must have their protocol.</summary>
/// <param name="call">Throws <see cref="CheckpointException"/> for a refusal.</param>
internal sealed class MoveTable(Func<Command, Task<Result?>> call)
{
    /// <summary>While a much longer transaction is uncommitted, the hosts could not tell of any name whether it has moved.</summary>
    private const int BatchSize = 256;
    private const int AttemptsMax = 5;
    private const OpenFlags Access = OpenFlags.Read | OpenFlags.Write;

    public async Task<Dictionary<CheckpointName, MoveRecord.Moved>> ListMovedAsync()
    {
        Dictionary<CheckpointName, MoveRecord.Moved> all = [];
        if (await TryOpenAsync().ConfigureAwait(false) is not { } handle)
            return all;
        foreach (var batch in (await ScanAsync(handle).ConfigureAwait(false)).Chunk(BatchSize))
        {
            foreach (var (id, found) in batch.Zip(await LookupAsync(handle, batch).ConfigureAwait(false)))
            {
                if (MoveRecord.Read(found.Data) is MoveRecord.Moved moved)
                    all[new(id.Bytes.Span)] = moved;
            }
        }

        await call(new Close(handle)).ConfigureAwait(false);
        return all;
    }

    /// <summary>The changes are on the disks of all hosts when it ends.</summary>
    /// <param name="change">Gets a name and its present record, if any. It returns the new record, or null to keep that.</param>
    public async Task ChangeAsync(IReadOnlyCollection<CheckpointName> names, Func<CheckpointName, MoveRecord?, MoveRecord?> change)
    {
        if (names.Count == 0)
            return;
        var open = new Open(MoveRecord.Checkpoint, Access | OpenFlags.Create, MoveRecord.Attributes);
        var handle = ((Opened)(await call(open).ConfigureAwait(false))!).Handle;
        try
        {
            foreach (var batch in names.Chunk(BatchSize))
                await ChangeAsync(handle, batch, change, AttemptsMax).ConfigureAwait(false);
        }
        finally
        {
            await call(new Close(handle)).ConfigureAwait(false);
        }
    }

    private async Task ChangeAsync(
        ulong handle, CheckpointName[] names, Func<CheckpointName, MoveRecord?, MoveRecord?> change, int attempts)
    {
        var ids = Array.ConvertAll(names, MoveRecord.SectionOf);
        List<SectionCondition> conditions = [];
        List<ContentOp> changes = [];
        foreach (var (name, id, found) in names.Zip(ids, await LookupAsync(handle, ids).ConfigureAwait(false)))
        {
            if (change(name, MoveRecord.Read(found.Data)) is not { } record)
                continue;
            conditions.Add(new(id, found.Facts.Sequence));
            changes.Add(new ContentOp.Set(id, record.ToSection(), AisTime.End));
        }

        try
        {
            if (changes.Count > 0)
                await call(new Change(handle, new ContentOp.Transaction(conditions, changes))).ConfigureAwait(false);
        }
        catch (CheckpointException conflict) when (conflict.Status == AisStatus.FailedOperation && attempts > 1)
        {
            await ChangeAsync(handle, names, change, attempts - 1).ConfigureAwait(false);
        }
    }

    private async Task<ulong?> TryOpenAsync()
    {
        try
        {
            return ((Opened)(await call(new Open(MoveRecord.Checkpoint, Access, null)).ConfigureAwait(false))!).Handle;
        }
        catch (CheckpointException absent) when (absent.Status == AisStatus.NotExist)
        {
            return null;
        }
    }

    private async Task<HashSet<SectionId>> ScanAsync(ulong handle)
    {
        HashSet<SectionId> ids = [];
        var cursor = 0u;
        do
        {
            var page = ScanPage.Read(((Data)(await call(new Scan(handle, cursor)).ConfigureAwait(false))!).Buffers[0]);
            ids.UnionWith(page.Sections.Select(section => section.Id));
            cursor = page.Next;
        }
        while (cursor != 0);
        return ids;
    }

    private async Task<FoundSection[]> LookupAsync(ulong handle, SectionId[] ids)
    {
        var lookup = new Lookup(handle, Array.ConvertAll(ids, id => new ReadElement(id, 0, ReadElement.Whole)));
        return FoundSection.AllOf(((Data)(await call(lookup).ConfigureAwait(false))!).Buffers);
    }
}
