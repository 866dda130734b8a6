using System.CommandLine;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Export;
using Checkpoint.Cli.Files;
using Checkpoint.Cli.Mirrors;
using Checkpoint.Cli.Output;
using Checkpoint.Client;

namespace Checkpoint.Cli.Commands;

/// <summary>Makes the checkpoints that <c>export</c> has saved, all of them or none.</summary>
public static class ImportCommand
{
    public static Command Build(CommandTree tree)
    {
        var file = new Argument<string>("FILE") { Description = "A file written by 'checkpoint export'; - is standard input" };
        var replace = new Option<bool>("--replace")
        {
            Description = "Delete checkpoints of the same names first; never one that a program would keep using",
        };
        var backup = new Option<string?>("--backup") { Description = "Where --replace saves what it deletes [default: FILE.replaced]", HelpName = "FILE" };
        var retention = Values.Duration("--retention", "Raise shorter retentions to this", 0);
        var names = new Argument<string[]>("NAME") { Description = "Only these checkpoints; * matches anything", Arity = ArgumentArity.ZeroOrMore };
        var rename = Values.NameOption("--as", "Restore one checkpoint under this name");
        var list = new Option<bool>("--list") { Description = "Only check the file and list its checkpoints; needs no host" };
        var command = new Command("import", "Restore the checkpoints of an export file, all or none")
        {
            file, names, replace, backup, retention, rename, list,
        };
        tree.SetAction(command, async (invocation, parsed, cancel) =>
        {
            var path = parsed.GetRequiredValue(file);
            if (parsed.GetValue(list) && new Option[] { replace, backup, retention, rename }.Any(option => parsed.GetResult(option) is { Implicit: false }))
                throw new CliFailure(ExitCode.Usage, "--list imports nothing, so it takes only names");
            using var whole = Open(invocation.Terminal, path);
            var input = whole with { Plan = Choose(invocation, whole.Plan, new(parsed.GetValue(names) ?? []), parsed.GetValue(rename)) };
            if (parsed.GetValue(list))
            {
                ExportListing.Write(invocation.Terminal, invocation.Json, input.Plan);
                return;
            }

            tree.EndsInItsOwnTime = tree.IsInterruptedByHangup = true; // From here on: what was made in part is deleted first.
            var kept = parsed.GetValue(backup) ?? (input.IsStream ? null : $"{path}.replaced");
            await RunAsync(invocation, path, input, parsed.GetValue(replace), kept, retention.Of(parsed), cancel);
        });
        return command;
    }

    private static List<PlannedCheckpoint> Choose(Invocation invocation, IReadOnlyList<PlannedCheckpoint> all, NamePatterns names, CheckpointName? rename)
    {
        var unmatched = names.RequireIn(all.Select(planned => planned.Checkpoint.Name));
        if (unmatched.Count > 0)
            FailureReport.Warn(invocation.Terminal, [$"no checkpoint of the file matches {string.Join(" or ", unmatched)}"], invocation.Json);
        var chosen = all.Where(planned => names.Match(planned.Checkpoint.Name)).ToList();
        if (rename is null)
            return chosen;

        // Only programs with OpenSAF's profile can open a longer name, so such a name may only replace another one.
        const int NameMaxBytes = CheckpointName.PlainLengthMaxBytes;
        if (rename.Bytes.Length > NameMaxBytes && chosen.Exists(planned => planned.Checkpoint.Name.Bytes.Length <= NameMaxBytes))
            throw new CliFailure(
                ExitCode.Usage, $"--as: a checkpoint's name has 1 to {NameMaxBytes} bytes, this one has {rename.Bytes.Length}");
        return chosen is [var only]
            ? [only with { Checkpoint = only.Checkpoint with { Name = rename } }]
            : throw new CliFailure(ExitCode.Usage, $"--as takes one checkpoint, and not {chosen.Count}", "name it after the file; --list shows the names");
    }

    private static async Task RunAsync(Invocation invocation, string path, ImportInput input, bool replaces, string? kept, long retentionMin, CancellationToken cancel)
    {
        await using var link = await (invocation with { Budget = invocation.Budget.ForEach() }).ConnectAsync(cancel);
        await link.RequireProtocolAsync(cancel);
        var replaced = await ReplacedAsync(link, input.Plan, replaces, invocation.Terminal.Clock, cancel);
        var notes = replaced.Count > 0 ? await ReplacedBackup.KeepAsync(link, replaced, kept, invocation, cancel) : [];
        var importer = new CheckpointImporter(link, replaced, kept: null, retentionMin, invocation.Terminal) { ReplacesFollowed = true };
        try
        {
            await importer.RunAsync(input.File, input.Plan, cancel);
        }
        catch (Exception fault)
        {
            if (importer.Deleted.Count > 0)
                await ReplacedBackup.PutBackAsync(link, importer.Deleted, kept!, invocation.Terminal);
            if (FailureOf(fault, path, "what was made is deleted again") is { } failure)
                throw failure;
            throw;
        }

        if (importer.Expired > 0)
            notes.Add($"{importer.Expired} sections have expired since the export: they are skipped");
        Report(invocation, path, input.Plan, importer, notes);
    }

    /// <summary>Reads the file to its end, before anything is changed.</summary>
    private static ImportInput Open(Terminal terminal, string path)
    {
        try
        {
            return ImportInput.Open(terminal, path);
        }
        catch (Exception fault) when (FailureOf(fault, path, "nothing was changed") is { } failure)
        {
            throw failure;
        }
    }

    private static CliFailure? FailureOf(Exception fault, string path, string outcome) => fault switch
    {
        WireFormatException => new CliFailure(ExitCode.LocalFile, $"{path} {fault.Message}; {outcome}"),
        IOException or UnauthorizedAccessException => new CliFailure(ExitCode.LocalFile, $"{path} cannot be read: {fault.Message}; {outcome}"),
        _ => null,
    };

    /// <returns>The checkpoints that are to be deleted.</returns>
    /// <exception cref="CliFailure">There are some, and they may not be.</exception>
    private static async Task<IReadOnlySet<CheckpointName>> ReplacedAsync(
        HostLink link, IReadOnlyList<PlannedCheckpoint> plan, bool replaces, TimeProvider clock, CancellationToken cancel)
    {
        var present = (await link.ListCurrentAsync(cancel)).Select(row => row.Name).ToHashSet();
        present.IntersectWith(plan.Select(planned => planned.Checkpoint.Name));
        if (present.Count > 0 && !replaces)
        {
            throw CliFailure.Refused(
                AisStatus.Exist,
                $"there already: {Names(present)}; nothing was changed",
                "name only the missing checkpoints after the file, or add --replace to delete what is there");
        }

        if (present.Count > 0 && !link.IsMirror)
            await RequireWritableAsync(link, plan, present, cancel);
        var used = await OpenCheckpoints.FindAsync(link, present, skipsFollowed: true, clock, cancel);
        return used.Count == 0
            ? present
            : throw CliFailure.Refused(
                AisStatus.Busy,
                $"programs have these open, and would keep using the old content: {Names(used)}; nothing was changed",
                "stop them first, and the Redis clients. If a checkpoint stays open, export it, unlink it, and import again");
    }

    /// <summary>The old site of a promotion deletes a moved checkpoint, but takes neither its successor nor its backup.</summary>
    private static async Task RequireWritableAsync(
        HostLink link, IReadOnlyList<PlannedCheckpoint> plan, HashSet<CheckpointName> present, CancellationToken cancel)
    {
        // A cluster that has moved checkpoints always lists a mirror.
        if ((await link.AskAsync<MirrorProtocol.NodeMirrors>(new MirrorProtocol.GetMirrors(), cancel)).Rows.Count == 0)
            return;
        var moves = await SiteMoves.ReadAsync(link, cancel);
        List<CheckpointName> moved = [];
        foreach (var name in plan.Select(planned => planned.Checkpoint.Name).Where(name => moves.Of(name).Any()))
        {
            if (!present.Contains(name) || await SiteMoves.IsSavedAsync(link, name, cancel))
                moved.Add(name);
        }

        if (moved.Count > 0)
        {
            throw CliFailure.Refused(
                AisStatus.Access,
                $"{MoveRecord.RefusalPrefix} a mirror was promoted, so this site takes no write to {Names(moved)}; nothing was changed",
                "import these at the site that goes on with them, or name only the other checkpoints after the file");
        }
    }

    private static string Names(IEnumerable<CheckpointName> names) => string.Join(", ", names.Select(name => name.ToString()).Order(StringComparer.Ordinal));

    private static void Report(Invocation invocation, string path, IReadOnlyList<PlannedCheckpoint> plan, CheckpointImporter importer, List<string> notes)
    {
        if (invocation.Json)
        {
            var names = plan.Select(planned => planned.Checkpoint.Name.ToString());
            var json = new ImportJson(path, names, importer.Sections, importer.Bytes, importer.Expired, notes);
            JsonOutput.Document(invocation.Terminal, json, CommandShapes.Default.ImportJson);
            return;
        }

        foreach (var note in notes)
            invocation.Terminal.Error.WriteLine($"checkpoint: note: {note}");
        invocation.Terminal.Out.WriteLine($"{path}: {plan.Count} checkpoints with {importer.Sections} sections, {SizeText.Of(importer.Bytes)}, are in the service");
    }
}

internal sealed record ImportJson(
    string File, IEnumerable<string> Checkpoints, int Sections, long Bytes, int ExpiredLeftOut, IEnumerable<string> Notes);
