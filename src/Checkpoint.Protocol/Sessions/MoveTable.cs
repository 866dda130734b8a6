using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>Reads and changes a cluster's <see cref="MoveRecord"/>s through a session.</summary>
/// <param name="call">Throws <see cref="CheckpointException"/> for a refusal.</param>
internal sealed class MoveTable(Func<Command, Task<Result?>> call)
{
    /// <summary>While a much longer transaction is uncommitted, the hosts could not tell of any name whether it has moved.</summary>
    private const int BatchSize = 256;
    private const int AttemptsMax = 5;
    private const OpenFlags Access = OpenFlags.Read | OpenFlags.Write;

    public async Task<MoveList> ReadAsync()
    {
        if (await TryOpenAsync().ConfigureAwait(false) is not { } handle)
            return MoveList.Empty;
        List<MoveRecord?> all = [];
        foreach (var batch in (await ScanAsync(handle).ConfigureAwait(false)).Chunk(BatchSize))
            all.AddRange(batch.Zip(await LookupAsync(handle, batch).ConfigureAwait(false), (id, found) => MoveRecord.Read(id, found.Data)));
        await call(new Close(handle)).ConfigureAwait(false);
        return new(all.OfType<MoveRecord>());
    }

    /// <summary>The records are on the disks of all hosts when it ends.</summary>
    /// <param name="replaces">Gets a record and the present one of its section, if any. It says whether to write the record.</param>
    public async Task WriteAsync(IReadOnlyCollection<MoveRecord> records, Func<MoveRecord, MoveRecord?, bool> replaces)
    {
        if (records.Count == 0)
            return;
        var open = new Open(MoveRecord.Checkpoint, Access | OpenFlags.Create, MoveRecord.Attributes);
        var handle = ((Opened)(await call(open).ConfigureAwait(false))!).Handle;
        try
        {
            foreach (var batch in records.Distinct().Chunk(BatchSize))
                await WriteAsync(handle, batch, replaces, AttemptsMax).ConfigureAwait(false);
        }
        finally
        {
            await call(new Close(handle)).ConfigureAwait(false);
        }
    }

    private async Task WriteAsync(ulong handle, MoveRecord[] records, Func<MoveRecord, MoveRecord?, bool> replaces, int attempts)
    {
        var ids = Array.ConvertAll(records, record => record.Section);
        List<SectionCondition> conditions = [];
        List<ContentOp> changes = [];
        foreach (var (record, id, found) in records.Zip(ids, await LookupAsync(handle, ids).ConfigureAwait(false)))
        {
            if (!replaces(record, MoveRecord.Read(id, found.Data)))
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
            await WriteAsync(handle, records, replaces, attempts - 1).ConfigureAwait(false);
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
