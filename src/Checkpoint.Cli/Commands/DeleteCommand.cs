using System.CommandLine;
using Checkpoint.Cli.Output;
using Checkpoint.Cli.Views;

namespace Checkpoint.Cli.Commands;

/// <summary>Deletes sections one by one, as <c>rm</c> does files: what is not there stops none of the others, and is said at the end.</summary>
public static class DeleteCommand
{
    public static Command Build(CommandTree tree)
    {
        var name = Values.Name();
        var sections = Values.Sections("The sections to delete", ArgumentArity.OneOrMore);
        var command = new Command("delete", "Delete sections of a checkpoint") { name, sections };
        tree.SetAction(command, (invocation, parsed, cancel) =>
            RunAsync(invocation, parsed.GetRequiredValue(name), parsed.GetRequiredValue(sections), cancel));
        return command;
    }

    private static async Task RunAsync(Invocation invocation, CheckpointName name, SectionId[] ids, CancellationToken cancel)
    {
        await using var link = await invocation.ConnectAsync(cancel);
        var opened = await link.VisitAsync(name, OpenFlags.Write, cancel);
        var (deleted, missing) = (new List<SectionId>(), new List<SectionId>());
        try
        {
            foreach (var id in ids.Distinct())
                (await link.CallAsync(_ => opened.TryDeleteSectionAsync(id, cancel: cancel), cancel) ? deleted : missing).Add(id);
        }
        finally
        {
            Write(invocation, name, deleted); // After a failure too: these are gone.
        }

        await link.CloseAsync(opened, cancel);
        if (missing.Count > 0)
        {
            throw CliFailure.Refused(
                AisStatus.NotExist, $"{name} has no section {string.Join(", ", missing)}", "'checkpoint show NAME --sections' lists the sections there are");
        }
    }

    private static void Write(Invocation invocation, CheckpointName name, List<SectionId> deleted)
    {
        if (invocation.Json)
        {
            var ids = deleted.Select(SectionsView.IdText);
            JsonOutput.Document(invocation.Terminal, new(name.ToString(), ids), CommandShapes.Default.DeleteJson);
            return;
        }

        foreach (var id in deleted)
            invocation.Terminal.Out.WriteLine($"section {id} deleted");
    }
}

internal sealed record DeleteJson(string SafCkpt, IEnumerable<string> Deleted);
