using System.CommandLine;
using System.Text.Json;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Export;
using Checkpoint.Cli.Output;
using Checkpoint.Client;

namespace Checkpoint.Cli.Commands;

/// <summary>Makes the checkpoints that <c>export</c> has saved, all of them or none.</summary>
public static class ImportCommand
{
    public static Command Build(CommandTree tree)
    {
        var file = new Argument<string>("FILE") { Description = "What 'checkpoint export' has made" };
        var replace = new Option<bool>("--replace") { Description = "Delete checkpoints of the same names first; never one that a program has open" };
        var command = new Command("import", "Makes the checkpoints of an export file, all of them or none") { file, replace };
        tree.SetAction(command, (invocation, parsed, cancel) =>
        {
            tree.EndsInItsOwnTime = true; // What was made in part is deleted first.
            return RunAsync(invocation, parsed.GetRequiredValue(file), parsed.GetValue(replace), cancel);
        });
        return command;
    }

    private static async Task RunAsync(Invocation invocation, string path, bool replaces, CancellationToken cancel)
    {
        await using var file = Open(path, out var plan);
        await using var link = await (invocation with { Budget = invocation.Budget.ForEach() }).ConnectAsync(cancel);
        var replaced = await ReplacedAsync(link, plan, replaces, cancel);
        var kept = $"{path}.replaced";
        if (replaced.Count > 0)
            await KeepAsync(link, replaced, kept, invocation.Terminal, cancel);
        var importer = new CheckpointImporter(link, replaced, kept, invocation.Terminal);
        try
        {
            await importer.RunAsync(file, plan, cancel);
        }
        catch (Exception fault) when (FailureOf(fault, path, "what was made is deleted again") is { } failure)
        {
            throw failure;
        }

        if (replaced.Count > 0)
            invocation.Terminal.Error.WriteLine($"checkpoint: note: what was there before is in {kept}");
        Report(invocation, path, plan, importer);
    }

    /// <summary>Whether their successors can be made is known when they are gone.</summary>
    private static async Task KeepAsync(HostLink link, IReadOnlySet<CheckpointName> replaced, string kept, Terminal terminal, CancellationToken cancel)
    {
        if (File.Exists(kept))
            throw new CliFailure(ExitCode.LocalFile, $"{kept} exists, with what an earlier --replace has deleted; nothing was changed", "move it away first");
        try
        {
            using var progress = new SectionProgress(terminal, replaced.Count);
            using var writer = new ExportWriter(kept) { Progress = progress };
            var exporter = new CheckpointExporter(link, writer);
            foreach (var name in replaced)
                await exporter.RunAsync(name, cancel);
            writer.Finish(replaces: false);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            throw new CliFailure(ExitCode.LocalFile, $"{kept} cannot be written: {fault.Message}; nothing was changed");
        }
    }

    /// <summary>Reads the file to its end, before anything is changed.</summary>
    private static FileStream Open(string path, out IReadOnlyList<PlannedCheckpoint> plan)
    {
        FileStream? file = null;
        try
        {
            file = File.OpenRead(path);
            if (!file.CanSeek)
                throw new IOException("it is read twice, so it must be a file");
            plan = ImportPlan.Of(file);
            file.Position = 0;
            return file;
        }
        catch (Exception fault) when (FailureOf(fault, path, "nothing was changed") is { } failure)
        {
            file?.Dispose();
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
        HostLink link, IReadOnlyList<PlannedCheckpoint> plan, bool replaces, CancellationToken cancel)
    {
        var present = (await link.CallAsync(client => client.ListRowsAsync(cancel), cancel)).Where(row => !row.Unlinked).Select(row => row.Name).ToHashSet();
        present.IntersectWith(plan.Select(planned => planned.Checkpoint.Name));
        if (present.Count > 0 && !replaces)
            throw CliFailure.Refused(AisStatus.Exist, $"there already: {Names(present)}; nothing was changed", "add --replace to delete what is there");
        List<CheckpointName> used = [];
        foreach (var name in present)
            if ((await link.CallAsync(client => client.ShowAsync(name, cancel), cancel)).NumOpeners > 0)
                used.Add(name);
        return used.Count == 0
            ? present
            : throw CliFailure.Refused(AisStatus.Busy, $"programs have these open, and would go on with the old content: {Names(used)}; nothing was changed", "stop them first");
    }

    private static string Names(IEnumerable<CheckpointName> names) => string.Join(", ", names.Select(name => name.ToString()).Order(StringComparer.Ordinal));

    private static void Report(Invocation invocation, string path, IReadOnlyList<PlannedCheckpoint> plan, CheckpointImporter importer)
    {
        if (invocation.Json)
        {
            JsonOutput.Document(invocation.Terminal, json => WriteJson(json, path, plan, importer));
            return;
        }

        foreach (var planned in plan.Where(planned => planned.Checkpoint.Retention == 0))
            invocation.Terminal.Error.WriteLine($"checkpoint: note: {planned.Checkpoint.Name} has retention 0: it is gone again unless a program has it open");
        invocation.Terminal.Out.WriteLine($"{path}: {plan.Count} checkpoints with {importer.Sections} sections, {SizeText.Of(importer.Bytes)}, are in the service");
    }

    private static void WriteJson(Utf8JsonWriter json, string path, IReadOnlyList<PlannedCheckpoint> plan, CheckpointImporter importer)
    {
        json.WriteStartObject();
        json.WriteString("file", path);
        json.WriteStartArray("checkpoints");
        foreach (var planned in plan)
            json.WriteStringValue(planned.Checkpoint.Name.ToString());
        json.WriteEndArray();
        json.WriteNumber("sections", importer.Sections);
        json.WriteNumber("bytes", importer.Bytes);
        json.WriteEndObject();
    }
}
