using Checkpoint.Cli.Connection;
using Checkpoint.Client;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Cli.Mirrors;

/// <summary>
/// Tells a target's own checkpoints from those that it has handed over. When a checkpoint moves between two sites, the new site creates it
/// after the last write at the old one. So if the target has written it since, the mirrored one is only a stale copy, or both have changed.
/// </summary>
internal sealed class OwnContent(HostLink mirror, HostLink target)
{
    /// <param name="copy">The mirror's checkpoint of a name that the target has too.</param>
    /// <param name="writes">Of the target's checkpoint. Its sections tell of earlier writes too, but of no deletion.</param>
    public async Task<bool> IsNewerThanAsync(CheckpointRow copy, WriteHistory writes, CancellationToken cancel)
    {
        var copiedAt = await CreationTimeAsync(copy, cancel);
        var detail = await target.CallAsync(client => client.ShowAsync(copy.Name, cancel), cancel);
        return detail.CreationTimestamp > copiedAt || writes.LastWrite > copiedAt || await LastWriteAsync(detail, cancel) > copiedAt;
    }

    /// <summary>A mirror tells it only in the head of a snapshot.</summary>
    private async Task<long> CreationTimeAsync(CheckpointRow copy, CancellationToken cancel)
    {
        var chunk = await mirror.AskAsync<SnapshotChunk>(new ReadSnapshot(copy.Incarnation, 0, Synchronizes: false), cancel);
        using var nowhere = new ExportWriter(Stream.Null);
        var dump = new DumpCopy(nowhere, _ => true);
        dump.Add(chunk.Bytes);
        return dump.Checkpoints[0].Created;
    }

    private async Task<long> LastWriteAsync(CheckpointDetail detail, CancellationToken cancel)
    {
        // These cannot be listed. The backup has what can be saved of them.
        var lacksActive = detail.Attributes.Flags.IsCollocated() && !detail.Replicas.Any(replica => replica.IsActive);
        if (lacksActive || detail.SetAside)
            return 0;
        var link = await target.ForAsync(detail.Name, cancel);
        var opened = await link.CallAsync(client => client.OpenAsync(detail.Name, OpenFlags.Read, cancel), cancel);
        var sections = await link.SectionsAsync(opened, cancel);
        await link.CloseAsync(opened, cancel);
        return sections.Select(section => section.LastUpdate).DefaultIfEmpty().Max();
    }
}
