using System.Diagnostics.CodeAnalysis;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Files;

namespace Checkpoint.Cli.Export;

/// <summary>Saves the checkpoints that an import or a promotion is about to replace.</summary>
internal static class ReplacedBackup
{
    /// <exception cref="CliFailure">The file exists, or cannot be made.</exception>
    public static void Check([NotNull] string? kept)
    {
        if (kept is null or "" or "-")
            throw new CliFailure(ExitCode.Usage, "--replace saves what it deletes, and has no file name for that; nothing was changed", "add --backup FILE");
        if (Path.Exists(kept))
            throw new CliFailure(ExitCode.LocalFile,
                $"{kept} exists, with what an earlier --replace has deleted; nothing was changed", "move it away first, or name another with --backup");
        try
        {
            new AtomicFile(kept, AtomicFile.OwnerOnly).Dispose();
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            throw Unwritable(kept, fault);
        }
    }

    /// <summary>Whether their successors can be made is known when they are gone.</summary>
    /// <returns>Notes for the user.</returns>
    public static async Task<List<string>> KeepAsync(
        HostLink link, IReadOnlySet<CheckpointName> replaced, string? kept, Invocation invocation, CancellationToken cancel)
    {
        Check(kept);
        List<string> notes = [$"what was there before is in {kept}"];
        try
        {
            using var progress = new SectionProgress(invocation.Terminal, replaced.Count);
            using var file = new AtomicFile(kept, AtomicFile.OwnerOnly, cancel);
            using var writer = new ExportWriter(file.Stream) { Progress = progress };
            var exporter = new SnapshotExporter(invocation, link, writer);
            foreach (var row in (await link.ListCurrentAsync(cancel)).Where(row => replaced.Contains(row.Name)))
                await KeepAsync(exporter, row, notes, cancel);
            writer.Finish();
            file.Commit(replaces: false);
            return notes;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            throw Unwritable(kept, fault);
        }
    }

    /// <summary>Undoes the deletions of a failed import. A name that exists was not deleted after all, or is a program's by now.</summary>
    public static async Task PutBackAsync(HostLink link, IReadOnlyCollection<CheckpointName> deleted, string kept, Terminal terminal)
    {
        var missing = deleted.ToHashSet();
        try
        {
            using var backup = ImportInput.Open(terminal, kept);
            var present = (await link.ListCurrentAsync(CancellationToken.None)).Select(row => row.Name);
            var absent = deleted.Except(present).ToHashSet();
            var plan = backup.Plan.Where(planned => absent.Contains(planned.Checkpoint.Name)).ToList();
            var importer = new CheckpointImporter(link, replaced: new HashSet<CheckpointName>(), kept: null, retentionMin: 0, terminal);
            await importer.RunAsync(backup.File, plan, CancellationToken.None);
            missing.ExceptWith(plan.Select(planned => planned.Checkpoint.Name));
        }
        catch (Exception fault) when (fault is CheckpointException or CliFailure or IOException or WireFormatException)
        {
            terminal.Error.WriteLine($"checkpoint: note: what --replace has deleted cannot be put back: {fault.Message}");
        }

        if (missing.Count > 0)
            NoteMissing(terminal, kept, missing);
        else
            terminal.Error.WriteLine($"checkpoint: note: what --replace had deleted is back, from {kept}");
    }

    public static void NoteMissing(Terminal terminal, string kept, IEnumerable<CheckpointName> names) => terminal.Error.WriteLine(
        $"checkpoint: note: what --replace has deleted is in {kept}: 'checkpoint import' makes it again: {string.Join(", ", names)}");

    private static CliFailure Unwritable(string kept, Exception fault) =>
        new(ExitCode.LocalFile, $"{kept} cannot be written: {fault.Message}; nothing was changed");

    /// <summary>Content that is lost already is no reason to refuse a restore.</summary>
    private static async Task KeepAsync(
        SnapshotExporter exporter, SessionProtocol.CheckpointRow row, List<string> notes, CancellationToken cancel)
    {
        try
        {
            await exporter.RunAsync(row, cancel);
        }
        catch (UnreadableException unreadable) when (unreadable.IsLost)
        {
            notes.Add($"{unreadable.Message}; it was not saved");
        }
        catch (UnreadableException unreadable)
        {
            throw CliFailure.Refused(
                unreadable.Status, $"{unreadable.Message}; nothing was changed", "run this through a host that has the content");
        }
    }
}
