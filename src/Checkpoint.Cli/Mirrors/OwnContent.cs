using Checkpoint.Cli.Connection;
using Checkpoint.Client;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Cli.Mirrors;

/// <summary>Reads the times by which <see cref="PromotionRules.OwnContent"/> decides.</summary>
internal sealed class OwnContent(HostLink mirror, HostLink target)
{
    /// <param name="copy">The mirror's checkpoint of a name that the target has too.</param>
    /// <param name="writes">Of the target's checkpoint. Its sections tell of earlier writes too, but of no deletion.</param>
    public async Task<SharedCheckpoint> TimesOfAsync(CheckpointRow copy, WriteHistory writes, CancellationToken cancel)
    {
        var copiedAt = await CreationTimeAsync(copy, cancel);
        var detail = await target.CallAsync(client => client.ShowAsync(copy.Name, cancel), cancel);
        var lastWrite = Math.Max(writes.LastWrite, await LastWriteAsync(detail, cancel));
        return new(copy.Name, Math.Max(detail.CreationTimestamp, lastWrite), copiedAt);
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
        var opened = await link.VisitAsync(detail.Name, OpenFlags.Read, cancel);
        var sections = await link.SectionsAsync(opened, cancel);
        await link.CloseAsync(opened, cancel);
        return sections.Select(section => section.LastUpdate).DefaultIfEmpty().Max();
    }
}
