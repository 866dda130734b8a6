using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Export;
using Checkpoint.Client;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Migration;

/// <summary>Reads Redis and the checkpoint again after a copy, and reports each key that is not the same in both.</summary>
internal sealed class KeyComparer(HostLink link, ICheckpoint target, RedisSource source, MigrationReport report, TimeProvider clock)
{
    private readonly HashSet<SectionId> _inRedis = [];

    private ulong Handle => ((SessionCheckpoint)target).Id;

    /// <summary>Expiration times count as equal within this many nanoseconds. The second allows for the clocks of the hosts.</summary>
    private long Tolerance => AisTime.NanosecondsPerSecond + source.ExpirationError;

    public async Task CompareAsync(SectionProgress progress, CancellationToken cancel)
    {
        foreach (var batch in KeyBatches.Of(ValuesInRedis()))
        {
            await CompareAsync(batch, cancel);
            batch.ForEach(key => progress.AddSection(key.Large?.Size ?? key.Change!.DataBytes));
        }

        await FindOtherKeysAsync(cancel);
    }

    /// <summary>A flat hash or set keeps the order in which Redis has listed it, and that order changes when Redis resizes a table.</summary>
    private static bool HaveSameValue(ContentOp.Set theirs, FoundSection ours)
    {
        if (ours.Facts.Size != theirs.Data.Length)
            return false;
        if (ours.Data.Span.SequenceEqual(theirs.Data.Span))
            return true;
        var stored = ours.Facts.Tag.Type;
        if (stored != theirs.Tag.Type || (KeyType)stored is not (KeyType.Hash or KeyType.Set))
            return false;
        var expected = (FieldMap)CollectionValue.Open(stored, theirs.Data);
        var found = (FieldMap)CollectionValue.Open(stored, ours.Data);
        return expected.Count == found.Count
            && expected.All.All(entry => found.Get(entry.Key) is { } value && value.Span.SequenceEqual(entry.Value.Span));
    }

    /// <summary>It skips the keys that were not copied, since the report names them already.</summary>
    private IEnumerable<SourceKey> ValuesInRedis()
    {
        foreach (var key in source.ReadAll())
        {
            if (key.Name.Length is > 0 and <= SectionId.LengthMaxBytes)
                _inRedis.Add(new(key.Name));
            if (report.NotCopied.ContainsKey(key.Text))
                continue;
            if (key.Change is null)
                report.Differences[key.Text] = key.Problem!;
            else
                yield return key;
        }
    }

    private async Task CompareAsync(List<SourceKey> batch, CancellationToken cancel)
    {
        var found = await LookUpAsync([.. batch.Select(key => new ReadElement(key.Change!.Id, 0, key.Change.Data.Length))], cancel);
        foreach (var (key, ours) in batch.Zip(found))
        {
            var theirs = key.Change!;
            var isSame = key.Large is { } image ? await HaveSameValueAsync(theirs.Id, image, ours.Facts, cancel) : HaveSameValue(theirs, ours);
            if (DifferenceOf(theirs, ours, isSame) is { } difference)
                report.Differences[key.Text] = difference;
        }
    }

    private async Task<bool> HaveSameValueAsync(SectionId id, PagedImage theirs, SectionFacts ours, CancellationToken cancel)
    {
        if (ours.Size != theirs.Size)
            return false;
        var offset = 0L;
        foreach (var piece in theirs.Pieces(KeyBatches.BytesMax))
        {
            var found = await LookUpAsync([new(id, offset, piece.Length)], cancel);
            if (found[0].Facts != ours || !found[0].Data.Span.SequenceEqual(piece))
                return false;
            offset += piece.Length;
        }

        return true;
    }

    private async Task<FoundSection[]> LookUpAsync(List<ReadElement> elements, CancellationToken cancel)
    {
        var answer = await link.AskAsync<SessionProtocol.Data>(new SessionProtocol.Lookup(Handle, elements), cancel);
        return FoundSection.AllOf(answer.Buffers);
    }

    private string? DifferenceOf(ContentOp.Set theirs, FoundSection ours, bool haveSameValue)
    {
        if (ours.Facts.Sequence == SectionCondition.Absent)
            return HasExpired(theirs.ExpirationTime) ? null : "only Redis has it";
        if (RedisKeys.TypeOf(ours.Facts.Tag.Type) != RedisKeys.TypeOf(theirs.Tag.Type))
            return "the type is different";
        if (!haveSameValue)
            return "the value is different";
        return Math.Abs(ours.Facts.ExpirationTime - theirs.ExpirationTime) > Tolerance ? "the expiration is different" : null;
    }

    private async Task FindOtherKeysAsync(CancellationToken cancel)
    {
        uint cursor = 0;
        do
        {
            var answer = await link.AskAsync<SessionProtocol.Data>(new SessionProtocol.Scan(Handle, cursor), cancel);
            var page = ScanPage.Read(answer.Buffers[0]);
            foreach (var (id, _) in page.Sections.Where(section => !_inRedis.Contains(section.Id) && !HasExpired(section.Facts.ExpirationTime)))
            {
                if (report.Copied.Contains(id))
                    report.Differences[$"{id}"] = "Redis no longer has it";
                else
                    report.OtherKeys++;
            }

            cursor = page.Next;
        }
        while (cursor != 0);
    }

    private bool HasExpired(long expirationTime) => expirationTime <= AisTime.Now(clock) + Tolerance;
}
