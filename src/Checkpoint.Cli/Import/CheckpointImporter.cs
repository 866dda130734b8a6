using System.Collections.Concurrent;
using Checkpoint.Cli.Connection;
using Checkpoint.Client;

namespace Checkpoint.Cli.Export;

/// <summary>
/// Makes the checkpoints of an export file, several at a time. One with a short retention stays open until all are there, so that it is not
/// deleted meanwhile. When one cannot be made, all that were made are deleted again.
/// One whose retention is too short for a program to start is kept until its first open.
/// </summary>
/// <param name="replaced">Those that exist: each is deleted as its successor is made.</param>
/// <param name="kept">The export file that they are in, for a note after a failure; null if the caller puts them back.</param>
/// <param name="retentionMin">Nanoseconds. A shorter retention is raised to it; the creation attributes stay.</param>
public sealed class CheckpointImporter(HostLink host, IReadOnlySet<CheckpointName> replaced, string? kept, long retentionMin, Terminal terminal)
{
    /// <summary>Creates in one transaction.</summary>
    private const int BatchMax = 1024;

    /// <summary>Nanoseconds. No import takes that long, and an early close saves the host another start of the checkpoint's entity.</summary>
    private const long LongRetention = 3600 * AisTime.NanosecondsPerSecond;

    /// <summary>Nanoseconds. With less, a checkpoint is likely to be gone before its program has started.</summary>
    private const long ShortRetention = 60 * AisTime.NanosecondsPerSecond;

    private readonly ConcurrentDictionary<CheckpointName, Target> _made = [];
    private readonly ConcurrentQueue<CheckpointName> _deleted = [];
    private readonly ImportSteps _steps = new();
    private List<ContentOp> _batch = [];
    private long _batchBytes;

    /// <summary>Whether it replaces a checkpoint whose programs follow the name.</summary>
    public bool ReplacesFollowed { get; init; }

    /// <summary>So far.</summary>
    public int Sections { get; private set; }

    /// <inheritdoc cref="Sections"/>
    public long Bytes { get; private set; }

    /// <summary>Sections that were left out because their expiration time has passed.</summary>
    public int Expired { get; private set; }

    /// <summary>The replaced checkpoints that it has deleted so far, or has tried to.</summary>
    public IReadOnlyCollection<CheckpointName> Deleted => _deleted;

    public async Task RunAsync(Stream file, IReadOnlyList<PlannedCheckpoint> plan, CancellationToken cancel)
    {
        try
        {
            await MakeAllAsync(file, plan, cancel);
            await _steps.FinishAsync();
            await RequireAllAsync(cancel);
        }
        catch
        {
            await _steps.AbandonAsync();
            await UndoAsync();
            throw;
        }

        foreach (var target in _made.Values.Where(target => target.Retention < LongRetention))
            await _steps.StartAsync(() => target.Link.CloseAsync(target.Opened, cancel));
        await _steps.FinishAsync();
    }

    private async Task MakeAllAsync(Stream file, IReadOnlyList<PlannedCheckpoint> plan, CancellationToken cancel)
    {
        using var reader = new ExportReader(file);
        using var progress = new SectionProgress(terminal, plan.Count);
        HashSet<SectionId> stale = [];
        Target? target = null;
        ExportRecord? last = null;
        LargeKey? large = null;
        var chosen = plan.ToDictionary(planned => planned.Index);
        var count = 0;
        foreach (var record in reader.Records())
        {
            switch (record)
            {
                case ExportRecord.Checkpoint:
                    await EndAsync(target, cancel);
                    target = null;
                    var next = chosen.GetValueOrDefault(count);
                    count++;
                    if (next is null)
                        break;
                    progress.BeginCheckpoint();
                    stale = next.Changed;
                    target = await BeginAsync(next.Checkpoint, cancel);
                    break;
                case var _ when target is null:
                    break;
                case ExportRecord.Changed:
                    stale = [];
                    break;
                case ExportRecord.Section section when stale.Contains(section.Id):
                    break;
                case ExportRecord.Section section when section.ExpirationTime <= AisTime.Now(terminal.Clock):
                    Expired++;
                    break;
                case ExportRecord.LargeSection:
                    large = null; // If the section has expired, its pieces are skipped too.
                    break;
                case ExportRecord.Section section when last is ExportRecord.LargeSection announced:
                    large = new(section.Id, section.Tag, section.ExpirationTime, announced.Size);
                    Sections++;
                    await AddAsync(target, large, section.Data, cancel);
                    progress.AddSection(section.Data.Length);
                    break;
                case ExportRecord.Piece piece when large is not null:
                    await AddAsync(target, large, piece.Data, cancel);
                    progress.AddBytes(piece.Data.Length);
                    break;
                case ExportRecord.Section section:
                    await AddAsync(target, section, cancel);
                    progress.AddSection(section.Data.Length);
                    break;
            }

            last = record;
        }

        await EndAsync(target, cancel);
    }

    /// <summary>Most are closed early, so another import or an unlink may have removed one since.</summary>
    private async Task RequireAllAsync(CancellationToken cancel)
    {
        var listed = (await host.ListCurrentAsync(cancel)).Select(row => row.Incarnation).ToHashSet();
        foreach (var (name, target) in _made.Where(made => !listed.Contains(made.Value.Opened.Incarnation)))
        {
            // A host's list can lag, and only the checkpoint's entity knows for certain.
            if (await ExistsAsync(name, target, cancel))
                continue;
            throw CliFailure.Refused(
                AisStatus.Busy,
                $"another command or a program has deleted {name} during the import",
                "wait until that has ended, and import again");
        }
    }

    private static async Task<bool> ExistsAsync(CheckpointName name, Target target, CancellationToken cancel) =>
        (await target.Link.CallAsync(client => client.TryShowAsync(name, cancel), cancel))?.Incarnation == target.Opened.Incarnation;

    private async Task<Target> BeginAsync(ExportRecord.Checkpoint checkpoint, CancellationToken cancel)
    {
        var target = new Target(await host.ForAsync(checkpoint.Name, cancel), Math.Max(checkpoint.Retention, retentionMin));
        await _steps.StartAsync(() => MakeAsync(target, checkpoint, cancel));
        return target;
    }

    private async Task EndAsync(Target? target, CancellationToken cancel)
    {
        if (target is null)
            return;
        await FlushAsync(target, cancel);
        await _steps.ContinueAsync(bytes: 0, async () =>
        {
            if (!target.Opened.Attributes.Flags.IsSynchronous())
                await target.Link.CallAsync(_ => target.Opened.SynchronizeAsync(cancel: cancel), cancel);
            if (target.Retention >= LongRetention)
                await target.Link.CloseAsync(target.Opened, cancel);
        });
    }

    private async Task MakeAsync(Target target, ExportRecord.Checkpoint checkpoint, CancellationToken cancel)
    {
        var link = target.Link;

        // It may be gone by now, as when a host has restored it and then found its deletion in the journal.
        if (replaced.Contains(checkpoint.Name)
            && await link.CallAsync(client => client.TryShowAsync(checkpoint.Name, cancel), cancel) is { } old)
        {
            if (old.NumOpeners > 0 && !(ReplacesFollowed && await OpenCheckpoints.IsOnlyFollowedAsync(link, checkpoint.Name, cancel)))
                throw CliFailure.Refused(AisStatus.Busy, $"a program has just opened {checkpoint.Name}", "stop the programs that use it, and import again");
            _deleted.Enqueue(checkpoint.Name); // Also when nobody knows what came of it.
            await link.CallAsync(client => client.UnlinkAsync(checkpoint.Name, cancel), cancel);
        }

        var first = checkpoint.LimitsAtCreation;
        var attributes = first?.ApplyTo(checkpoint.Attributes) ?? checkpoint.Attributes;
        var keeps = checkpoint.Retention < ShortRetention ? OwnOpenFlags.KeepsImport : OpenFlags.None;
        var flags = OpenFlags.Read | OpenFlags.Write | OwnOpenFlags.Imports | keeps;
        var made = await link.CallAsync(client => client.OpenExactlyAsync(checkpoint.Name, attributes, flags, cancel), cancel);
        target.Opened = made;
        _made[checkpoint.Name] = target;
        if ((await link.CallAsync(client => client.ShowAsync(checkpoint.Name, cancel), cancel)) is { NumOpeners: > 1 } or { UsedSize: > 0 })
        {
            _made.TryRemove(checkpoint.Name, out _); // It is not ours to delete.
            throw CliFailure.Refused(AisStatus.Exist, $"a program has just made {checkpoint.Name}", "stop the programs that use it, and import again");
        }

        if (first is not null)
            await link.CallAsync(_ => ((SessionCheckpoint)made).RaiseExactlyAsync(LimitSet.Of(checkpoint.Attributes), cancel), cancel);
        if (attributes.Flags.IsCollocated() && !attributes.Flags.IsSynchronous())
            await link.CallAsync(_ => made.SetActiveReplicaAsync(cancel), cancel);
        if (target.Retention != attributes.RetentionDuration)
            await link.CallAsync(client => client.SetRetentionAsync(made, target.Retention, cancel), cancel);
    }

    private async Task AddAsync(Target target, ExportRecord.Section section, CancellationToken cancel)
    {
        var bytes = section.Id.Length + section.Data.Length;
        if (_batch.Count == BatchMax || _batchBytes + bytes > ImportSteps.BytesMax)
            await FlushAsync(target, cancel);
        _batch.Add(Op(section));
        _batchBytes += bytes;
        Bytes += section.Data.Length;
    }

    private async Task AddAsync(Target target, LargeKey key, ReadOnlyMemory<byte> piece, CancellationToken cancel)
    {
        foreach (var change in key.ChangesOf(piece))
            await SendAsync(target, [new ContentOp.Transaction([], [change])], change.DataBytes, cancel);
        Bytes += piece.Length;
    }

    private Task SendAsync(Target target, List<ContentOp> batch, long bytes, CancellationToken cancel) =>
        _steps.ContinueAsync(bytes, () => target.Link.CallAsync(client => TryWriteAsync(client, target.Opened, batch, cancel), cancel));

    private async Task FlushAsync(Target target, CancellationToken cancel)
    {
        var batch = _batch;
        if (batch.Count == 0)
            return;
        Sections += batch.Count;
        if (batch.OfType<ContentOp.CreateSection>().ToList() is { Count: > 0 } creates)
        {
            batch.RemoveAll(op => op is ContentOp.CreateSection);
            batch.Add(new ContentOp.Transaction([], creates));
        }

        await SendAsync(target, batch, _batchBytes, cancel);
        _batch = [];
        _batchBytes = 0;
    }

    /// <summary>All at a time. What is done leaves the batch, so the next attempt does the rest.</summary>
    private static async ValueTask TryWriteAsync(CheckpointClient client, ICheckpoint checkpoint, List<ContentOp> batch, CancellationToken cancel)
    {
        var handle = ((SessionCheckpoint)checkpoint).Id;
        var answers = await Task.WhenAll(batch.Select(op => client.Calls.TryCallAsync(new SessionProtocol.Change(handle, op), cancel).AsTask()));
        var refused = answers.Where(answer => answer.Status != AisStatus.Ok).OrderBy(answer => answer.Status == AisStatus.TryAgain).FirstOrDefault();
        for (var index = batch.Count - 1; index >= 0; index--)
            if (answers[index].Status == AisStatus.Ok)
                batch.RemoveAt(index);
        if (refused is not null)
            throw new CheckpointException(refused.Status, $"{checkpoint.Name}: {refused.Reason}");
    }

    private static ContentOp Op(ExportRecord.Section section) => section.Id.IsDefault
        ? new ContentOp.Overwrite(section.Id, section.Data)
        : new ContentOp.CreateSection(section.Id, section.ExpirationTime, section.Data) { Tag = section.Tag };

    /// <summary>A part of a checkpoint would be taken for all of it.</summary>
    private async Task UndoAsync()
    {
        foreach (var (name, target) in _made)
        {
            try
            {
                // Another import may have replaced it, and then it is not ours to delete.
                if (await ExistsAsync(name, target, CancellationToken.None))
                    await target.Link.CallAsync(client => client.UnlinkAsync(name, CancellationToken.None), CancellationToken.None);
            }
            catch (Exception fault) when (fault is CheckpointException or CliFailure)
            {
                terminal.Error.WriteLine($"checkpoint: note: {name} may be there in part: delete it with 'checkpoint unlink'");
            }

            // Until the close, no program that follows the name begins on the part.
            await target.Link.CloseAsync(target.Opened, CancellationToken.None);
        }

        if (kept is not null && !_deleted.IsEmpty)
            ReplacedBackup.NoteMissing(terminal, kept, _deleted);
    }

    /// <param name="Retention">Nanoseconds.</param>
    private sealed record Target(HostLink Link, long Retention)
    {
        /// <summary>Set by its first step.</summary>
        public ICheckpoint Opened { get; set; } = null!;
    }
}
