using System.CommandLine;
using Checkpoint.Cli.Connection;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Commands;

public static class DumpCommand
{
    public static Command Build(CommandTree tree)
    {
        var name = Values.Name();
        var sections = Values.Sections("Only the bytes of these sections, as 'checkpoint get' writes them", ArgumentArity.ZeroOrMore);
        var raw = new Option<bool>("--raw") { Description = "Print only the raw bytes, sorted by section id" };
        var command = new Command("dump", "Print all sections in a readable form") { name, sections, raw };
        tree.SetAction(command, (invocation, parsed, cancel) =>
            RunAsync(invocation, parsed.GetRequiredValue(name), parsed.GetValue(sections) ?? [], parsed.GetValue(raw), cancel));
        return command;
    }

    private static Task RunAsync(Invocation invocation, CheckpointName name, SectionId[] ids, bool raw, CancellationToken cancel)
    {
        if (raw && invocation.Json)
            throw new CliFailure(ExitCode.Usage, "--raw and --json exclude each other", "leave one of them out");
        return ids.Length > 0 ? DumpNamedAsync(invocation, name, ids, cancel) : DumpAllAsync(invocation, name, raw, cancel);
    }

    /// <summary>Unlike <c>get</c>, it writes a whole JSON document even when a section is missing, as 0.10 does.</summary>
    private static async Task DumpNamedAsync(Invocation invocation, CheckpointName name, SectionId[] ids, CancellationToken cancel)
    {
        await using var link = await invocation.ConnectAsync(cancel);
        var opened = await link.VisitAsync(name, OpenFlags.Read, cancel);
        using (var output = SectionOutput.Create(invocation, name, raw: true))
            GetCommand.Write(output, ids, await GetCommand.ReadAsync(link, opened, ids, cancel));
        await link.CloseAsync(opened, cancel);
    }

    private static async Task DumpAllAsync(Invocation invocation, CheckpointName name, bool raw, CancellationToken cancel)
    {
        await using var link = await invocation.ConnectAsync(cancel);
        var opened = await link.VisitAsync(name, OpenFlags.Read, cancel);
        var sections = await link.SectionsAsync(opened, cancel);
        var corrupted = sections.Where(section => section.State == SectionState.Corrupted).Select(section => section.Id).ToHashSet();
        var large = sections.Where(section => section.Size > RedisKeys.ValueMaxBytes).ToList();
        var types = raw ? new() : await KeyTypes.ReadAsync(link, opened, cancel);
        List<SectionId> undecoded;
        using (var output = SectionOutput.Create(invocation, name, raw))
        {
            output.Types = types;
            undecoded = output.Undecoded;
            await foreach (var (section, data) in link.ReadAllAsync(opened, [.. sections.Except(large)], cancel))
            {
                output.Write(section, data, isDescribed: true);
                corrupted.Remove(section.Id);
            }
        }

        // A key that has got another type meanwhile is no failure.
        var present = undecoded.Count == 0 ? types : await KeyTypes.ReadAsync(link, opened, cancel);
        undecoded.RemoveAll(id => present.StoredTypeOf(id) != types.StoredTypeOf(id));
        await link.CloseAsync(opened, cancel);
        if (undecoded.Count > 0)
            throw CliFailure.Refused(
                AisStatus.NotSupported,
                $"{name} has collections that are damaged or of a later release, and are shown as bytes: {string.Join(", ", undecoded)}",
                "use the command line of the hosts' release");
        if (corrupted.Count > 0)
            throw CliFailure.Refused(AisStatus.NotExist, $"{name} also has corrupted sections, whose content is lost: {string.Join(", ", corrupted)}", "overwrite or delete them");
        if (large.Count > 0)
            throw CliFailure.Refused(
                AisStatus.NoResources,
                $"{name} also has collections above {RedisKeys.ValueMaxBytes >> 20} MiB: {string.Join(", ", large.Select(section => section.Id))}",
                "read them with a Redis client, or save them with 'checkpoint export'");
    }
}
