using System.CommandLine;
using System.IO.Enumeration;
using System.Text;
using System.Text.Json;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Export;
using Checkpoint.Cli.Output;
using Checkpoint.Client;

namespace Checkpoint.Cli.Commands;

/// <summary>Saves checkpoints into a file, while the service and its programs run.</summary>
public static class ExportCommand
{
    public static Command Build(CommandTree tree)
    {
        var file = new Argument<string>("FILE") { Description = "The file to make, for its owner alone; it is there when it is whole" };
        var names = new Argument<string[]>("NAME")
        {
            Description = "Only the checkpoints of these names; * stands for any text (in quotes, against the shell)",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var replace = new Option<bool>("--replace") { Description = "Replace FILE when it exists" };
        var command = new Command("export", "Saves checkpoints with their sections into a file, while programs go on using them") { file, names, replace };
        tree.SetAction(command, (invocation, parsed, cancel) =>
            RunAsync(invocation, parsed.GetRequiredValue(file), parsed.GetValue(names) ?? [], parsed.GetValue(replace), cancel));
        return command;
    }

    private static async Task RunAsync(Invocation invocation, string path, string[] names, bool replaces, CancellationToken cancel)
    {
        if (!replaces && File.Exists(path))
            throw new CliFailure(ExitCode.LocalFile, $"{path} exists", "name another file, or add --replace");
        await using var link = await (invocation with { Budget = invocation.Budget.ForEach() }).ConnectAsync(cancel);
        var rows = (await link.CallAsync(client => client.ListRowsAsync(cancel), cancel)).Where(row => !row.Unlinked && IsWanted(row.Name, names)).ToList();
        if (names.Length > 0 && rows.Count == 0)
            throw CliFailure.Refused(AisStatus.NotExist, $"no checkpoint is called {string.Join(" or ", names)}");

        // It has the programs that are active, and nothing else: they end with their processes, and a copy would name the dead.
        var ephemeral = rows.Where(row => row.Name.Equals(ActiveNames.Checkpoint)).Sum(row => row.Sections);
        rows.RemoveAll(row => row.Name.Equals(ActiveNames.Checkpoint));
        List<ExportedCheckpoint> exported = [];
        try
        {
            using var progress = new SectionProgress(invocation.Terminal, rows.Count);
            using var writer = new ExportWriter(path) { Progress = progress };
            var exporter = new CheckpointExporter(link, writer);
            foreach (var row in rows)
                if (await exporter.RunAsync(row.Name, cancel) is { } checkpoint)
                    exported.Add(checkpoint);
            writer.Finish(replaces);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            throw new CliFailure(ExitCode.LocalFile, $"{path} cannot be written: {fault.Message}");
        }

        ephemeral += exported.Sum(checkpoint => checkpoint.Ephemeral);
        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, json => WriteJson(json, path, exported, ephemeral));
        else
            WriteText(invocation.Terminal, path, exported, ephemeral);
    }

    /// <summary>Byte by byte, as names are.</summary>
    private static bool IsWanted(CheckpointName name, string[] patterns) => patterns.Length == 0 || patterns.Any(pattern =>
        FileSystemName.MatchesSimpleExpression(
            Encoding.Latin1.GetString(EscapedText.ToBytes(pattern)).Replace(@"\", @"\\"), Encoding.Latin1.GetString(name.Bytes.Span), ignoreCase: false));

    private static void WriteText(Terminal terminal, string path, List<ExportedCheckpoint> exported, int ephemeral)
    {
        foreach (var checkpoint in exported.Where(checkpoint => !checkpoint.IsOneMoment))
            terminal.Error.WriteLine($"checkpoint: note: {checkpoint.Name} was read in parts while it may have changed: its sections are not all of one moment");
        foreach (var checkpoint in exported.Where(checkpoint => checkpoint.Corrupted > 0))
            terminal.Error.WriteLine($"checkpoint: note: {checkpoint.Name} has {checkpoint.Corrupted} corrupted sections: they are left out");
        if (ephemeral > 0)
            terminal.Error.WriteLine($"checkpoint: note: {ephemeral} ephemeral sections are left out: they belong to programs that run");
        terminal.Out.WriteLine($"{path}: {exported.Count} checkpoints with {exported.Sum(checkpoint => checkpoint.Sections)} sections, {SizeText.Of(exported.Sum(checkpoint => checkpoint.Bytes))}");
    }

    private static void WriteJson(Utf8JsonWriter json, string path, List<ExportedCheckpoint> exported, int ephemeral)
    {
        json.WriteStartObject();
        json.WriteString("file", path);
        json.WriteStartArray("checkpoints");
        foreach (var checkpoint in exported)
        {
            json.WriteStartObject();
            json.WriteString("safCkpt", checkpoint.Name.ToString());
            json.WriteNumber("sections", checkpoint.Sections);
            json.WriteNumber("bytes", checkpoint.Bytes);
            json.WriteBoolean("oneMoment", checkpoint.IsOneMoment);
            json.WriteNumber("corruptedLeftOut", checkpoint.Corrupted);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteNumber("ephemeralLeftOut", ephemeral);
        json.WriteEndObject();
    }
}
