using System.CommandLine;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Output;
using Checkpoint.Cli.Views;
using Checkpoint.Client;

namespace Checkpoint.Cli.Commands;

public static class ShowCommand
{
    public static Command Build(CommandTree tree)
    {
        var name = Values.Name();
        var sections = new Option<bool>("--sections") { Description = "List every section too (opens the checkpoint for reading)" };
        var command = new Command("show", "Show a checkpoint's attributes, openers and replicas, with their AIS information model names") { name, sections };
        tree.SetAction(command, (invocation, parsed, cancel) =>
            RunAsync(invocation, parsed.GetRequiredValue(name), parsed.GetValue(sections), cancel));
        return command;
    }

    private static async Task RunAsync(Invocation invocation, CheckpointName name, bool withSections, CancellationToken cancel)
    {
        await using var link = await invocation.ConnectAsync(cancel);
        var detail = await link.CallAsync(client => client.ShowAsync(name, cancel), cancel);
        var store = await link.AskAsync<SessionProtocol.NodeStore>(new SessionProtocol.GetNodeStore(name), cancel);
        var (sections, types) = withSections ? await SectionsAsync(link, name, cancel) : (null, new());
        var view = new DetailView(detail, sections) { Level = store.Figures is null ? null : store.Level, Types = types };
        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, view.ToJson(), ViewShapes.Default.DetailJson);
        else
            view.WriteText(invocation.Terminal.Out, invocation.Terminal.Style);
    }

    private static async Task<(IReadOnlyList<SectionDescriptor>?, KeyTypes)> SectionsAsync(HostLink link, CheckpointName name, CancellationToken cancel)
    {
        var opened = await link.VisitAsync(name, OpenFlags.Read, cancel);
        var sections = await link.SectionsAsync(opened, cancel);
        var types = await KeyTypes.ReadAsync(link, opened, cancel);
        await link.CloseAsync(opened, cancel);
        return (sections, types);
    }
}
