using Checkpoint.Cli.Connection;
using Checkpoint.Client;

namespace Checkpoint.Cli.Export;

/// <summary>
/// Makes the checkpoints of an export file. Each stays open until all are there, so that none is deleted by its retention meanwhile; when one cannot be
/// made, all that were made are deleted again.
/// </summary>
/// <param name="replaced">Those that exist: each is deleted as its successor is made.</param>
/// <param name="kept">The export file that they are in.</param>
/// <param name="retentionMin">Nanoseconds. A shorter retention is raised to it; the creation attributes stay.</param>
public sealed class CheckpointImporter(HostLink host, IReadOnlySet<CheckpointName> replaced, string? kept, long retentionMin, Terminal terminal)
{
    /// <summary>Single creates in flight.</summary>
    private const int CallsMax = 256;

    /// <summary>Creates in one transaction.</summary>
    private const int BatchMax = 1024;

    /// <summary>Of the data and ids in flight, unless one section is larger. The smallest hosts take that much.</summary>
    private const int BytesMax = 512 * 1024;

    private readonly List<(HostLink Link, ICheckpoint Checkpoint)> _made = [];
    private readonly List<CheckpointName> _deleted = [];
    private readonly List<ContentOp> _batch = [];
    private long _batchBytes;

    /// <summary>The hosts create many sections in one update.</summary>
    public bool SendsBatches { get; init; }

    /// <summary>So far.</summary>
    public int Sections { get; private set; }

    /// <inheritdoc cref="Sections"/>
    public long Bytes { get; private set; }

    /// <summary>Sections that were left out because their expiration time has passed.</summary>
    public int Expired { get; private set; }

    public async Task RunAsync(Stream file, IReadOnlyList<PlannedCheckpoint> plan, CancellationToken cancel)
    {
        try
        {
            await MakeAllAsync(file, plan, cancel);
            foreach (var (link, checkpoint) in _made.Where(made => !made.Checkpoint.Attributes.Flags.IsSynchronous()))
                await link.CallAsync(_ => checkpoint.SynchronizeAsync(cancel: cancel), cancel);
        }
        catch
        {
            await UndoAsync();
            throw;
        }

        foreach (var (link, checkpoint) in _made)
            await link.CloseAsync(checkpoint, cancel);
    }

    private async Task MakeAllAsync(Stream file, IReadOnlyList<PlannedCheckpoint> plan, CancellationToken cancel)
    {
        using var reader = new ExportReader(file);
        using var progress = new SectionProgress(terminal, plan.Count);
        HashSet<SectionId> stale = [];
        foreach (var record in reader.Records())
        {
            switch (record)
            {
                case ExportRecord.Checkpoint checkpoint:
                    await WriteAsync(cancel);
                    progress.BeginCheckpoint();
                    stale = plan[_made.Count].Changed;
                    await MakeAsync(checkpoint, cancel);
                    break;
                case ExportRecord.Changed:
                    stale = [];
                    break;
                case ExportRecord.Section section when stale.Contains(section.Id):
                    break;
                case ExportRecord.Section section when section.ExpirationTime <= AisTime.Now(terminal.Clock):
                    Expired++;
                    break;
                case ExportRecord.Section section:
                    await AddAsync(section, cancel);
                    progress.AddSection(section.Data.Length);
                    break;
            }
        }

        await WriteAsync(cancel);
    }

    private async Task MakeAsync(ExportRecord.Checkpoint checkpoint, CancellationToken cancel)
    {
        var link = await host.ForAsync(checkpoint.Name, cancel);
        if (replaced.Contains(checkpoint.Name))
        {
            if ((await link.CallAsync(client => client.ShowAsync(checkpoint.Name, cancel), cancel)).NumOpeners > 0)
                throw CliFailure.Refused(AisStatus.Busy, $"a program has just opened {checkpoint.Name}", "stop the programs that use it, and import again");
            _deleted.Add(checkpoint.Name); // Also when nobody knows what came of it.
            await link.CallAsync(client => client.UnlinkAsync(checkpoint.Name, cancel), cancel);
        }

        var attributes = checkpoint.Attributes;
        var made = await link.CallAsync(client => client.OpenExactlyAsync(checkpoint.Name, attributes, OpenFlags.Read | OpenFlags.Write, cancel), cancel);
        _made.Add((link, made));
        if ((await link.CallAsync(client => client.ShowAsync(checkpoint.Name, cancel), cancel)) is { NumOpeners: > 1 } or { UsedSize: > 0 })
        {
            _made.Remove((link, made)); // It is not ours to delete.
            throw CliFailure.Refused(AisStatus.Exist, $"a program has just made {checkpoint.Name}", "stop the programs that use it, and import again");
        }

        if (attributes.Flags.IsCollocated() && !attributes.Flags.IsSynchronous())
            await link.CallAsync(_ => made.SetActiveReplicaAsync(cancel), cancel);
        var retention = Math.Max(checkpoint.Retention, retentionMin);
        if (retention != attributes.RetentionDuration)
            await link.CallAsync(client => client.SetRetentionAsync(made, retention, cancel), cancel);
    }

    private async Task AddAsync(ExportRecord.Section section, CancellationToken cancel)
    {
        var bytes = section.Id.Length + section.Data.Length;
        if (_batch.Count == (SendsBatches ? BatchMax : CallsMax) || _batchBytes + bytes > BytesMax)
            await WriteAsync(cancel);
        _batch.Add(Op(section));
        _batchBytes += bytes;
        Bytes += section.Data.Length;
    }

    private async Task WriteAsync(CancellationToken cancel)
    {
        Sections += _batch.Count;
        if (SendsBatches && _batch.OfType<ContentOp.CreateSection>().ToList() is { Count: > 0 } creates)
        {
            _batch.RemoveAll(op => op is ContentOp.CreateSection);
            _batch.Add(new ContentOp.Transaction([], creates));
        }

        if (_batch.Count > 0)
            await _made[^1].Link.CallAsync(client => TryWriteAsync(client, cancel), cancel);
        _batchBytes = 0;
    }

    /// <summary>All at a time. What is done leaves the batch, so the next attempt does the rest.</summary>
    private async ValueTask TryWriteAsync(CheckpointClient client, CancellationToken cancel)
    {
        var handle = ((SessionCheckpoint)_made[^1].Checkpoint).Id;
        var answers = await Task.WhenAll(_batch.Select(op => client.Calls.TryCallAsync(new SessionProtocol.Change(handle, op), cancel).AsTask()));
        var refused = answers.Where(answer => answer.Status != AisStatus.Ok).OrderBy(answer => answer.Status == AisStatus.TryAgain).FirstOrDefault();
        for (var index = _batch.Count - 1; index >= 0; index--)
            if (answers[index].Status == AisStatus.Ok)
                _batch.RemoveAt(index);
        if (refused is not null)
            throw new CheckpointException(refused.Status, $"{_made[^1].Checkpoint.Name}: {refused.Reason}");
    }

    private static ContentOp Op(ExportRecord.Section section) => section.Id.IsDefault
        ? new ContentOp.Overwrite(section.Id, section.Data)
        : new ContentOp.CreateSection(section.Id, section.ExpirationTime, section.Data) { Tag = section.Tag };

    /// <summary>A part of a checkpoint would be taken for all of it.</summary>
    private async Task UndoAsync()
    {
        foreach (var (link, checkpoint) in _made)
        {
            try
            {
                await link.CallAsync(client => client.UnlinkAsync(checkpoint.Name, CancellationToken.None), CancellationToken.None);
            }
            catch (Exception fault) when (fault is CheckpointException or CliFailure)
            {
                terminal.Error.WriteLine($"checkpoint: note: {checkpoint.Name} may be there in part: delete it with 'checkpoint unlink'");
            }
        }

        if (_deleted.Count > 0)
            terminal.Error.WriteLine($"checkpoint: note: what --replace has deleted is in {kept}: 'checkpoint import' makes it again: {string.Join(", ", _deleted)}");
    }
}
