using Checkpoint.Cli.Export;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Migration;

/// <summary>Reads Redis and the checkpoint again after a copy, and reports each key that is not the same in both.</summary>
internal sealed class KeyComparer(StoredKeys stored, RedisSource source, MigrationReport report, TimeProvider clock)
{
    private const int ExamplesMax = 5;

    private readonly HashSet<SectionId> _inRedis = [];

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

    private static bool HaveSameValue(SourceKey theirs, StoredKey ours) =>
        theirs.Elements is { } elements ? SameElements.In(elements, ours.Open()) : ours.Whole.Span.SequenceEqual(theirs.Change!.Data.Span);

    /// <summary>It skips the keys that were not copied, since the report names them already.</summary>
    private IEnumerable<SourceKey> ValuesInRedis()
    {
        foreach (var key in source.ReadAll())
        {
            var hasId = key.Name.Length is > 0 and <= SectionId.LengthMaxBytes;
            var isForeign = report.IsToRedis && !(hasId && report.Copied.Contains(new(key.Name)));
            if (hasId && !isForeign)
                _inRedis.Add(new(key.Name));
            if (report.NotCopied.ContainsKey(key.Text))
                continue;
            if (isForeign)
                CountOther(key.Text);
            else if (key.Change is null)
                report.Differences[key.Text] = key.Problem!;
            else
                yield return key;
        }
    }

    private void CountOther(string key)
    {
        report.OtherKeys++;
        if (report.SomeOtherKeys.Count < ExamplesMax)
            report.SomeOtherKeys.Add(key);
    }

    private async Task CompareAsync(List<SourceKey> batch, CancellationToken cancel)
    {
        var found = await stored.ReadAsync(batch.Select(key => (key.Change!.Id, key.Change.DataBytes)), cancel);
        foreach (var (theirs, ours) in batch.Zip(found))
            if (DifferenceOf(theirs, ours) is { } difference)
                report.Differences[theirs.Text] = difference;
    }

    private string? DifferenceOf(SourceKey theirs, StoredKey ours)
    {
        var change = theirs.Change!;
        if (!ours.Exists)
            return HasExpired(change.ExpirationTime) ? null : "only Redis has it";
        if (ours.Type != RedisKeys.TypeOf(change.Tag.Type))
            return "the type is different";
        if (ours.Pieces is null || !HaveSameValue(theirs, ours))
            return "the value is different";
        return Math.Abs(ours.Facts.ExpirationTime - change.ExpirationTime) > Tolerance ? "the expiration is different" : null;
    }

    private async Task FindOtherKeysAsync(CancellationToken cancel)
    {
        await foreach (var page in stored.ScanAsync(cancel))
        {
            foreach (var (id, _) in page.Sections.Where(section => !_inRedis.Contains(section.Id) && !HasExpired(section.Facts.ExpirationTime)))
            {
                if (report.Copied.Contains(id))
                    report.Differences[$"{id}"] = "Redis no longer has it";
                else if (!report.IsToRedis)
                    CountOther($"{id}");
                else if (!report.NotCopied.ContainsKey($"{id}"))
                    report.Differences[$"{id}"] = "it was created during the copy";
            }
        }
    }

    private bool HasExpired(long expirationTime) => expirationTime <= AisTime.Now(clock) + Tolerance;
}
