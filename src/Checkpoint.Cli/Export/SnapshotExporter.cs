using Checkpoint.Cli.Connection;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Cli.Export;

/// <summary>
/// Writes one checkpoint into an export file from a snapshot, without opening it. A host that is too old for that, or that lacks a sound
/// replica, is read by a <see cref="CheckpointExporter"/>.
/// </summary>
internal sealed class SnapshotExporter(HostLink link, ExportWriter file, CheckpointRow row)
{
    /// <summary>Gives a new file the oldest format that can hold the chosen checkpoints.</summary>
    public static async Task ChooseFormatAsync(HostLink link, ExportWriter file, Func<CheckpointName, bool> isChosen, CancellationToken cancel)
    {
        file.HasRaisedLimits = (await link.ListRaisedAsync(name: null, cancel)).Any(raised => isChosen(raised.Name));
        file.HasRedisKeys = await link.HasRedisKeysAsync(isChosen, cancel);
        file.Protocol = await link.ProtocolAsync(cancel) ?? HostProtocol.Implied;
        if (!file.HasRedisKeys || file.Protocol < ProtocolFor.StreamExports)
            return;
        var newer = await link.AskAsync<CheckpointList>(new ListVersion3Checkpoints(), cancel);
        file.NeedsExportVersion3 = newer.Rows.Any(listed => !listed.Unlinked && isChosen(listed.Name));
    }

    /// <inheritdoc cref="CheckpointExporter.RunAsync"/>
    public async Task<ExportedCheckpoint?> RunAsync(CancellationToken cancel)
    {
        if (await link.ProtocolAsync(cancel) is null || await TryBeginAsync(cancel) is not { } chunk)
            return link.IsMirror ? null : await new CheckpointExporter(await link.ForAsync(row.Name, cancel), file, row.Name).RunAsync(cancel);
        var copy = new DumpCopy(file, _ => true);
        try
        {
            for (var number = 1; !chunk.IsLast; number++)
            {
                var next = ReadAsync(number, cancel);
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

    /// <returns>Null also if the incarnation is gone: the name may have a new one.</returns>
    private async Task<SnapshotChunk?> TryBeginAsync(CancellationToken cancel)
    {
        try
        {
            return await ReadAsync(0, cancel);
        }
        catch (CheckpointException refused) when (refused.Status is AisStatus.BadOperation or AisStatus.NotExist)
        {
            return null;
        }
    }

    private Task<SnapshotChunk> ReadAsync(int number, CancellationToken cancel) =>
        link.AskAsync<SnapshotChunk>(new ReadSnapshot(row.Incarnation, number, Synchronizes: !row.Flags.IsSynchronous()), cancel);
}
