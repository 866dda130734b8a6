using System.CommandLine;
using Checkpoint.Cli.Connection;
using Checkpoint.Client;

namespace Checkpoint.Cli.Commands;

/// <summary>Sections' bytes as they are: what <c>put</c> has put.</summary>
public static class GetCommand
{
    public static Command Build(CommandTree tree)
    {
        var name = Values.Name();
        var sections = Values.Sections(
            "The sections to write to standard output, in order, from one atomic read unless --stale; \"\" is the default section", ArgumentArity.OneOrMore);
        var stale = new Option<bool>("--stale")
        {
            Description = "Read this host's own copy, even if it has lost its majority; each section is whole, but may be old",
        };
        var command = new Command("get", "Print the raw bytes of sections") { name, sections, stale };
        tree.SetAction(command, (invocation, parsed, cancel) => parsed.GetValue(stale)
            ? RunStaleAsync(invocation, parsed.GetRequiredValue(name), parsed.GetRequiredValue(sections), cancel)
            : RunAsync(invocation, parsed.GetRequiredValue(name), parsed.GetRequiredValue(sections), cancel));
        return command;
    }

    private static async Task RunAsync(Invocation invocation, CheckpointName name, SectionId[] ids, CancellationToken cancel)
    {
        await using var link = await invocation.ConnectAsync(cancel);
        var opened = await link.VisitAsync(name, OpenFlags.Read, cancel);
        var buffers = await ReadAsync(link, opened, ids, cancel);
        using (var output = SectionOutput.Create(invocation, name, raw: true))
            Write(output, ids, buffers);
        await link.CloseAsync(opened, cancel);
    }

    private static async Task RunStaleAsync(Invocation invocation, CheckpointName name, SectionId[] ids, CancellationToken cancel)
    {
        await using var link = await invocation.ConnectAsync(cancel);
        List<ReadOnlyMemory<byte>> buffers = [];
        foreach (var id in ids)
        {
            var section = await link.CallAsync(client => client.TryReadStaleAsync(name, id, cancel), cancel) ?? throw CliFailure.Refused(
                AisStatus.NotExist, $"the copy of {link.HostName} has no section {id}", "a new section takes a second to appear in stale reads");
            buffers.Add(section.Data);
        }

        using var output = SectionOutput.Create(invocation, name, raw: true);
        Write(output, ids, buffers);
    }

    internal static void Write(SectionOutput output, SectionId[] ids, IReadOnlyList<ReadOnlyMemory<byte>> buffers)
    {
        for (var index = 0; index < ids.Length; index++)
            output.Write(new SectionDescriptor(ids[index], AisTime.End, buffers[index].Length, SectionState.Valid, 0), buffers[index], isDescribed: false);
    }

    internal static async Task<IReadOnlyList<ReadOnlyMemory<byte>>> ReadAsync(HostLink link, ICheckpoint opened, SectionId[] ids, CancellationToken cancel)
    {
        try
        {
            return await link.ReadAsync(opened, ids, cancel);
        }
        catch (CheckpointException missing) when (missing.Status == AisStatus.NotExist)
        {
            var reason = missing.Reason.Length > 0 ? missing.Reason : $"there is no section {ids[Math.Clamp(missing.ErroneousIndex, 0, ids.Length - 1)]}";
            throw CliFailure.Refused(missing.Status, reason, "'checkpoint show NAME --sections' lists the sections there are");
        }
    }
}
