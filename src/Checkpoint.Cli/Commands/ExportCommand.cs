using System.CommandLine;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Export;
using Checkpoint.Cli.Hosts;
using Checkpoint.Cli.Output;
using Checkpoint.Client;

namespace Checkpoint.Cli.Commands;

/// <summary>Saves checkpoints into a file, while the service and its programs run.</summary>
public static class ExportCommand
{
    public static Command Build(CommandTree tree)
    {
        var file = new Argument<string>("FILE") { Description = "The output file, which appears when it is complete; gzipped if it ends in .gz; - is standard output" };
        var names = new Argument<string[]>("NAME")
        {
            Description = "Export only these checkpoints; * matches any text (quote it for the shell)",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var replace = new Option<bool>("--replace") { Description = "Replace FILE when it exists, unless it has content that the hosts may have lost" };
        var force = new Option<bool>("--force") { Description = "With --replace: replace it even then" };
        var skip = new Option<bool>("--skip-unreadable") { Description = "Skip corrupted sections and unreadable checkpoints instead of failing" };
        var store = new Option<string?>("--store") { Description = "Read the store of a stopped host in this directory, and ask no host", HelpName = "DIRECTORY" };
        var accept = new Option<string?>("--accept-loss")
        {
            Description = "Succeed although the hosts have lost checkpoints, if 'checkpoint status' gives this time for that loss",
            HelpName = "TIME",
        };
        var program = HostProgram.Option();
        var command = new Command("export", "Back up checkpoints to a file while programs keep using them")
        {
            file, names, replace, force, skip, accept, store, program,
        };
        tree.SetAction(command, (invocation, parsed, cancel) =>
        {
            tree.IsInterruptedByHangup = true;
            var patterns = new NamePatterns(parsed.GetValue(names) ?? []);
            return new Run(invocation, parsed.GetRequiredValue(file), patterns, parsed.GetValue(replace), parsed.GetValue(force), parsed.GetValue(skip))
            {
                AcceptedLoss = parsed.GetValue(accept),
                Store = parsed.GetValue(store) is { } directory ? (directory, parsed.GetValue(program) ?? HostProgram.Find(invocation.Terminal)) : null,
            }.ExportAsync(cancel);
        });
        return command;
    }

    private sealed class Run(Invocation invocation, string path, NamePatterns patterns, bool replaces, bool forces, bool skipsUnreadable)
    {
        private readonly ExportReport _report = new(path);

        /// <summary>The time of the copy, if it comes from a mirror that is not current.</summary>
        private DateTimeOffset? _staleAt;

        /// <summary>Null: a running host is asked.</summary>
        public (string Directory, string Program)? Store { get; init; }

        /// <summary>The time of one loss, so that an option that stays in a timer hides no later one.</summary>
        public string? AcceptedLoss { get; init; }

        private bool AsksForLoss => !(replaces && forces);

        public async Task<int> ExportAsync(CancellationToken cancel)
        {
            bool isStandardOutput;
            try
            {
                using var output = new ExportOutput(invocation.Terminal, path, replaces, cancel);
                isStandardOutput = output.IsStandardOutput;
                if (Store is var (directory, program))
                    await WriteStoreAsync(directory, program, output, cancel);
                else
                    await WriteAsync(output, cancel);
                output.Finish();
                if (!forces && output.Replacement is var (old, successor))
                    Protect(old, successor);
                output.Commit(_report.Notes);
            }
            catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
            {
                cancel.ThrowIfCancellationRequested(); // A signal deletes the partial file.
                throw new CliFailure(ExitCode.LocalFile, $"{path} cannot be written: {fault.Message}");
            }

            _report.OpenLoss = _report.LastLoss is { } loss && IsOpen(loss) ? loss : null;
            _report.Write(invocation, toError: isStandardOutput);
            return _report.ShowsLoss ? ExitCode.Refused : ExitCode.Ok;
        }

        /// <summary>The hosts name only some checkpoints of a large loss, so any of the others may have been asked for.</summary>
        private bool IsOpen(SessionProtocol.Loss loss) =>
            DurationText.OfTime(loss.FoundAt) != AcceptedLoss && (loss.Count > loss.Names.Count || loss.Names.Any(patterns.Match));

        private void Protect(string old, string successor)
        {
            if (File.GetLastWriteTimeUtc(old) > _staleAt)
            {
                throw new CliFailure(
                    ExitCode.LocalFile,
                    $"{path} was not replaced: it is newer than the mirror's copy",
                    "export to another file, or add --force");
            }

            if (BackupGuard.WhyKeepOld(old, successor, _report, AisTime.Now(invocation.Terminal.Clock)) is { } objection)
            {
                throw new CliFailure(
                    ExitCode.LocalFile,
                    $"{path} was not replaced: {objection}",
                    "if the hosts have lost content, restore it with 'checkpoint import'; else export to another file, or add --force");
            }

            if (BackupGuard.KeepIfBeforeLoss(old, _report.LastLoss) is { } kept)
                _report.Notes.Add($"the hosts have lost checkpoints since the previous export: it is kept as {kept}");
        }

        private async Task WriteStoreAsync(string directory, string program, ExportOutput output, CancellationToken cancel)
        {
            using var writer = new ExportWriter(output.Stream);
            await new StoreExporter(writer, patterns, _report, invocation.Terminal.Error).RunAsync(program, directory, cancel);
            foreach (var checkpoint in _report.Checkpoints.Where(checkpoint => checkpoint.Corrupted > 0))
                LeaveOut(AisStatus.NotExist, $"{checkpoint.Name} has {checkpoint.Corrupted} corrupted sections");
            _report.Notes.AddRange(patterns.RequireIn(_report.Existing).Select(pattern => $"no checkpoint matches {pattern}"));
            writer.Finish();
            if (AsksForLoss)
                NoteKept(MirrorLosses.KeptIn(directory));
        }

        private async Task WriteAsync(ExportOutput output, CancellationToken cancel)
        {
            await using var link = await (invocation with { Budget = invocation.Budget.ForEach() }).ConnectAsync(cancel);
            var all = await link.ListCurrentAsync(cancel);
            var (rows, present) = (all.FindAll(row => patterns.Match(row.Name)), _report.Existing);
            present.UnionWith(all.Select(row => row.Name));
            patterns.RequireIn(present);
            if (link.IsMirror)
                NoteAge(await link.AskAsync<MirrorProtocol.MirrorStatus>(new MirrorProtocol.GetMirrors(), cancel));

            // It has the programs that are active, and nothing else: they end with their processes, and a copy would name the dead.
            if (rows.Exists(row => row.Name.Equals(ActiveNames.Checkpoint) && row.Sections > 0))
                _report.Leaders = await link.CallAsync(client => CountLeadersAsync(client, cancel), cancel);
            rows.RemoveAll(row => !ServiceCheckpoints.TreatmentOf(row.Name).IsExported);
            using var progress = new SectionProgress(invocation.Terminal, rows.Count);
            using var writer = new ExportWriter(output.Stream) { Progress = progress };
            var exporter = new SnapshotExporter(invocation, link, writer);
            foreach (var row in rows)
            {
                if (await TryWriteAsync(exporter, row, cancel))
                    continue;
                present.Remove(row.Name);
                _report.Notes.Add($"{row.Name} was deleted during the export: it is skipped");
            }

            _report.Notes.AddRange(patterns.RequireIn(present).Select(pattern => $"no checkpoint matches {pattern}"));
            writer.Finish();
            if (!AsksForLoss)
                return;
            if (link.IsMirror)
                NoteKept((await link.AskAsync<MirrorProtocol.MirrorStatus>(new MirrorProtocol.GetMirrors(), cancel)).KeptFiles);
            else
                _report.LastLoss = await link.LastLossAsync(cancel);
        }

        private void NoteKept(IReadOnlyList<string> files)
        {
            _report.KeptFiles = files;
            _report.LastLoss = MirrorLosses.LastOf(files);
        }

        private void NoteAge(MirrorProtocol.MirrorStatus mirror)
        {
            if (mirror.Report is { State: MirrorState.Following or MirrorState.Copying, IsBehind: false })
                return;
            _staleAt = AisTime.ToUtc(mirror.RoundTime);
            _report.Notes.Add($"this export lacks the writes after {Views.MirrorView.TimeOf(mirror)}; {mirror.Report.Text}");
        }

        /// <summary>The service's own sections there begin with a byte that no name has.</summary>
        private static async ValueTask<int> CountLeadersAsync(CheckpointClient client, CancellationToken cancel)
        {
            await using var leaders = await client.TryOpenAsync(ActiveNames.Checkpoint, OpenFlags.Read, cancel);
            return leaders is null ? 0 : await leaders.DescriptorsAsync(cancel: cancel).CountAsync(section => section.Id.Bytes.Span is not [0xFF, ..], cancel);
        }

        /// <returns>False when the checkpoint does not exist any more.</returns>
        private async Task<bool> TryWriteAsync(SnapshotExporter exporter, SessionProtocol.CheckpointRow row, CancellationToken cancel)
        {
            try
            {
                if (await exporter.RunAsync(row, cancel) is not { } checkpoint)
                    return false;
                _report.Checkpoints.Add(checkpoint);
                if (checkpoint.Corrupted > 0)
                    LeaveOut(AisStatus.NotExist, $"{checkpoint.Name} has {checkpoint.Corrupted} corrupted sections");
            }
            catch (UnreadableException unreadable) when (!unreadable.IsLost && !skipsUnreadable)
            {
                throw CliFailure.Refused(
                    unreadable.Status,
                    $"{unreadable.Message}; no export was made",
                    "export through a host that has the content, or add --skip-unreadable to save everything else");
            }
            catch (UnreadableException unreadable)
            {
                LeaveOut(unreadable.Status, unreadable.Message);
            }

            return true;
        }

        private void LeaveOut(AisStatus status, string what)
        {
            if (!skipsUnreadable)
                throw CliFailure.Refused(status, $"{what}; no export was made", "add --skip-unreadable to save everything else");
            _report.Notes.Add($"{what}; skipped");
        }
    }
}
