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
        var protocol = await link.ProtocolAsync(cancel) ?? HostProtocol.Implied;
        foreach (var batch in KeyBatches.Of(ChangesOf(source, protocol)))
            await WriteAsync([.. batch.DistinctBy(change => change.Id)], cancel);
    }

    private IEnumerable<ContentOp.Set> ChangesOf(RedisSource source, int protocol)
    {
        foreach (var key in source.ReadAll())
        {
            if (key.Change is null)
            {
                report.NotCopied[key.Text] = key.Problem!;
            }
            else if (RedisKeys.ProtocolOf(key.Change.Tag.Type) > protocol)
            {
                report.NotCopied[key.Text] = "this cluster cannot store its type yet: upgrade every host, then run 'checkpoint upgrade'";
            }
            else if (!report.Copied.Contains(key.Change.Id))
            {
                progress.AddSection(key.Change.Data.Length);
                yield return key.Change;
            }
        }
    }

    private async Task WriteAsync(List<ContentOp.Set> batch, CancellationToken cancel)
    {
        var transaction = new ContentOp.Transaction([], [.. batch]) { NeedsLink = true };
        var change = new SessionProtocol.Change(((SessionCheckpoint)target).Id, transaction);
        var isLarge = KeyBatches.BytesOf(batch[0]) > KeyBatches.BytesMax;
        try
        {
            await link.CallAsync(client => client.Calls.CallAsync(change, cancel), cancel);
            report.Copied.UnionWith(batch.Select(key => key.Id));
            report.Bytes += transaction.DataBytes;
        }
        catch (CheckpointException refused) when (isLarge && refused.Status is not (AisStatus.Timeout or AisStatus.TryAgain))
        {
            // The hosts may still take the keys that are smaller than this one.
            report.NotCopied[$"{batch.Single().Id}"] = refused.Reason ?? $"{refused.Status}";
        }
    }
}
