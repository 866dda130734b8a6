using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Export;
using Checkpoint.Client;

namespace Checkpoint.Cli.Migration;

/// <summary>Writes the keys of a Redis into a checkpoint, many in one update.</summary>
internal sealed class KeyCopier(HostLink link, ICheckpoint target, SectionProgress progress)
{
    private const int BatchMax = 1024;

    /// <summary>Of one update, unless one key is larger. The smallest hosts take that much.</summary>
    private const int BytesMax = 512 * 1024;

    private readonly Dictionary<SectionId, ContentOp.Set> _batch = [];
    private long _batchBytes;

    public long Copied { get; private set; }

    public long Bytes { get; private set; }

    public List<(string Key, string Reason)> LeftOut { get; } = [];

    public async Task CopyAsync(IAsyncEnumerable<SourceKey> keys, CancellationToken cancel)
    {
        await foreach (var key in keys)
        {
            cancel.ThrowIfCancellationRequested();
            if (key.Change is null)
                LeftOut.Add((ByteText.Of(key.Name), key.Problem!));
            else
                await AddAsync(key.Change, cancel);
        }

        await WriteAsync(cancel);
    }

    private async Task AddAsync(ContentOp.Set change, CancellationToken cancel)
    {
        var bytes = change.Id.Length + change.Data.Length;
        if (_batch.Count == BatchMax || _batchBytes + bytes > BytesMax)
            await WriteAsync(cancel);
        _batch[change.Id] = change;
        _batchBytes += bytes;
        progress.AddSection(change.Data.Length);
    }

    private async Task WriteAsync(CancellationToken cancel)
    {
        if (_batch.Count == 0)
            return;
        var transaction = new ContentOp.Transaction([], [.. _batch.Values]) { NeedsLink = true };
        var change = new SessionProtocol.Change(((SessionCheckpoint)target).Id, transaction);
        try
        {
            await link.CallAsync(client => client.Calls.CallAsync(change, cancel), cancel);
            Copied += _batch.Count;
            Bytes += transaction.DataBytes;
        }
        catch (CheckpointException refused) when (_batchBytes > BytesMax && refused.Status is not (AisStatus.Timeout or AisStatus.TryAgain))
        {
            // The hosts may still take the keys that are smaller than this one.
            LeftOut.Add(($"{_batch.Keys.Single()}", refused.Reason ?? $"{refused.Status}"));
        }

        _batch.Clear();
        _batchBytes = 0;
    }
}
