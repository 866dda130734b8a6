using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Export;
using Checkpoint.Client;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Migration;

/// <summary>Writes the keys of a Redis into a checkpoint, many in one update.</summary>
internal sealed class KeyCopier(HostLink link, ICheckpoint target, MigrationReport report, SectionProgress progress)
{
    public async Task CopyAsync(RedisSource source, CancellationToken cancel)
    {
        foreach (var batch in KeyBatches.Of(ChangesOf(source)))
            await WriteAsync([.. batch.DistinctBy(key => key.Change!.Id)], cancel);
    }

    private IEnumerable<SourceKey> ChangesOf(RedisSource source)
    {
        foreach (var key in source.ReadAll())
        {
            if (key.Change is null)
            {
                report.NotCopied[key.Text] = key.Problem!;
            }
            else if (!report.Copied.Contains(key.Change.Id))
            {
                progress.AddSection(key.Change.Data.Length);
                yield return key;
            }
        }
    }

    private async Task WriteAsync(List<SourceKey> batch, CancellationToken cancel)
    {
        var isLarge = KeyBatches.BytesOf(batch[0]) > KeyBatches.BytesMax;
        try
        {
            if (batch is [{ Large: { } image } only])
                await WriteInPiecesAsync(only.Change!, image, cancel);
            else
                await CommitAsync([.. batch.Select(key => key.Change!)], cancel);
            report.Copied.UnionWith(batch.Select(key => key.Change!.Id));
            report.Bytes += batch.Sum(key => key.Large?.Size ?? key.Change!.DataBytes);
        }
        catch (CheckpointException refused) when (isLarge && !refused.Status.IsTransient())
        {
            // The hosts may still take the keys that are smaller than this one.
            report.NotCopied[batch.Single().Text] = refused.Reason ?? $"{refused.Status}";
        }
    }

    /// <summary>A part of a key is of no use, so it is deleted if the hosts refuse the rest.</summary>
    private async Task WriteInPiecesAsync(ContentOp.Set key, PagedImage image, CancellationToken cancel)
    {
        var large = new LargeKey(key.Id, key.Tag, key.ExpirationTime, image.Size);
        var hasBegun = false;
        try
        {
            foreach (var change in image.Pieces(KeyBatches.BytesMax).SelectMany(piece => large.ChangesOf(piece)))
            {
                await CommitAsync([change], cancel);
                hasBegun = true;
                progress.AddBytes(change.DataBytes);
            }
        }
        catch (CheckpointException) when (hasBegun)
        {
            await CommitAsync([new ContentOp.DeleteSection(key.Id)], cancel);
            throw;
        }
    }

    private async Task CommitAsync(List<ContentOp> changes, CancellationToken cancel)
    {
        var change = new SessionProtocol.Change(((SessionCheckpoint)target).Id, new ContentOp.Transaction([], changes) { NeedsLink = true });
        await link.CallAsync(client => client.Calls.CallAsync(change, cancel), cancel);
    }
}
