using Checkpoint.Cli.Connection;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Cli.Export;

/// <summary>Writes checkpoints into an export file, each from a snapshot. It opens none, so their retentions run on.</summary>
internal sealed class SnapshotExporter(Invocation invocation, HostLink link, ExportWriter file)
{
    private readonly SnapshotStarter _starter = new(invocation, link);

    /// <inheritdoc cref="SnapshotStarter.StartAsync"/>
    public async Task<ExportedCheckpoint?> RunAsync(CheckpointRow row, CancellationToken cancel)
    {
        await link.DeclareAllFormatsAsync(cancel);
        if (await _starter.StartAsync(row, cancel) is not var (first, chunk))
            return null;
        var copy = new DumpCopy(file, _ => true);
        try
        {
            for (var number = 1; !chunk.IsLast; number++)
            {
                var next = link.AskAsync<SnapshotChunk>(first with { Chunk = number }, cancel);
                copy.Add(chunk.Bytes);
                chunk = await next;
            }
        }
        catch (CheckpointException failed)
        {
            var advice = failed.Status == AisStatus.NoMemory
                ? "export to a faster destination, while less is written, or through a host with more memory"
                : "export again";
            throw CliFailure.Refused(failed.Status, $"{row.Name} could not be read to its end: {failed.Reason}", advice);
        }

        copy.Add(chunk.Bytes);
        return copy.Checkpoints.Single();
    }
}
