using System.CommandLine;
using Checkpoint.Cli.Clusters;
using Checkpoint.Cli.Hosts;
using Checkpoint.Cli.Libraries;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Commands;

/// <summary>Looks for what keeps a host from working, whether it runs or not, and says what to do about each.</summary>
public static class DoctorCommand
{
    private const string Installed = "/etc/checkpoint/node.conf";

    private static readonly Finding NoHost = new($"no host answers, and {Installed} is not there", "start one with 'checkpoint serve', or name a host's configuration: 'checkpoint doctor FILE'");

    public static Command Build(CommandTree tree)
    {
        var file = new Argument<string?>("FILE") { Description = $"The host's configuration file [default: {Installed}, if it exists]", Arity = ArgumentArity.ZeroOrOne };
        var program = HostProgram.Option();
        var client = new Option<string?>("--program") { Description = "Show which libSaCkpt and libSaClm this C program will load, without running it", HelpName = "PATH" };
        var command = new Command("doctor", "Diagnose this machine's host and suggest fixes; changes nothing") { file, program, client };
        tree.SetAction(command, (invocation, parsed, cancel) => RunAsync(invocation, parsed.GetValue(file), parsed.GetValue(program), parsed.GetValue(client), cancel));
        return command;
    }

    private static async Task<int> RunAsync(Invocation invocation, string? file, string? program, string? client, CancellationToken cancel)
    {
        file ??= File.Exists(Installed) ? Installed : null;
        var (libraries, ofLibraries) = await LibraryCheck.RunAsync(invocation.Terminal, client, cancel);
        var ofHost = await RunningHost.LookAsync(invocation, cancel);
        if (ofHost is null && file is null && libraries.Count + ofLibraries.Count == 0 && client is null)
            throw new CliFailure(ExitCode.Unreachable, NoHost.What, NoHost.Next);
        var ofFile = file is null ? [] : (await HostProgram.AskAsync(invocation.Terminal, program, ["--config", file, "--doctor"], cancel)).Said;

        // The running host and the check of its file can each find the same fault, in words that differ.
        var advised = (ofHost ?? []).Select(known => known.Next).ToHashSet();
        List<Finding> findings = [.. ofHost ?? [], .. ofFile.Select(FindingOf).Where(found => !advised.Contains(found.Next))];
        var notes = findings.FindAll(finding => finding.IsNote);
        findings.RemoveAll(finding => finding.IsNote);
        var isAway = ofHost is null && findings.Count == 0;
        if (isAway)
            findings.Add(file is null ? NoHost : new("no host answers here, and nothing is found that would keep it from working", invocation.Start.Advice()));
        if (File.Exists(MirrorSetup.SettingsPath))
            findings.AddRange((await LookAtInstalledMirrorAsync(invocation, cancel)).ExceptBy(findings.ConvertAll(known => known.Next), found => found.Next));
        findings.AddRange(ofLibraries);
        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, new(findings, notes, libraries.Select(JsonOf)), CommandShapes.Default.DoctorJson);
        else
            WriteText(invocation.Terminal.Out, findings, notes, libraries, client);
        return isAway && ofLibraries.Count == 0 ? ExitCode.Unreachable : findings.Count == 0 ? ExitCode.Ok : ExitCode.Refused;
    }

    /// <summary>The host's program prints what it has found, perhaps the word "note", and its advice, with tabs between them.</summary>
    private static Finding FindingOf(string line)
    {
        var parts = line.Split('\t');
        return new(parts[0], parts[^1]) { IsNote = parts is [_, "note", _] };
    }

    private static async Task<IReadOnlyList<Finding>> LookAtInstalledMirrorAsync(Invocation invocation, CancellationToken cancel) =>
        await RunningHost.LookAsync(invocation.At(MirrorSetup.Socket), cancel)
        ?? [new("this machine's mirror does not run", $"'systemctl status {MirrorSetup.Unit}' says why. If it is gone for good, delete {MirrorSetup.Folder}")];

    private static void WriteText(
        TextWriter to, List<Finding> findings, List<Finding> notes, IReadOnlyList<LoadedLibrary> libraries, string? client)
    {
        if (findings.Count == 0)
            to.WriteLine("nothing found");
        foreach (var finding in findings.Concat(notes))
        {
            to.WriteLine(finding.IsNote ? $"note: {finding.What}" : finding.What);
            to.WriteLine($"  next: {finding.Next}");
        }

        if (client is not null && libraries.Count == 0)
            to.WriteLine($"{client} links neither libSaCkpt nor libSaClm");
        foreach (var library in libraries.Where(library => library.Path is not null))
            to.WriteLine($"{client ?? "a C program"} will load {library.Path} (vendor: {library.ReadVendor()})");
    }

    private static LibraryJson JsonOf(LoadedLibrary library) => new(library.Name, library.Path, library.ReadVendor());
}

internal sealed record DoctorJson(IEnumerable<Finding> Findings, IEnumerable<Finding> Notes, IEnumerable<LibraryJson> Libraries);

internal sealed record LibraryJson(string Name, string? Path, string? Vendor);
