using System.CommandLine;
using System.Text.Json;
using Checkpoint.Cli.Hosts;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Commands;

/// <summary>Looks for what keeps a host from working, whether it runs or not, and says what to do about each.</summary>
public static class DoctorCommand
{
    private const string Installed = "/etc/checkpoint/node.conf";

    public static Command Build(CommandTree tree)
    {
        var file = new Argument<string?>("FILE") { Description = $"The host's configuration file [default: {Installed}, if it exists]", Arity = ArgumentArity.ZeroOrOne };
        var program = HostProgram.Option();
        var command = new Command("doctor", "Diagnose this machine's host and suggest fixes; changes nothing") { file, program };
        tree.SetAction(command, (invocation, parsed, cancel) => RunAsync(invocation, parsed.GetValue(file), parsed.GetValue(program), cancel));
        return command;
    }

    private static async Task<int> RunAsync(Invocation invocation, string? file, string? program, CancellationToken cancel)
    {
        file ??= File.Exists(Installed) ? Installed : null;
        var ofHost = await RunningHost.LookAsync(invocation, cancel);
        if (ofHost is null && file is null)
            throw new CliFailure(ExitCode.Unreachable, $"no host answers, and {Installed} is not there", "start one with 'checkpoint serve', or name a host's configuration: 'checkpoint doctor FILE'");
        var ofFile = file is null ? [] : (await HostProgram.AskAsync(invocation.Terminal, program, ["--config", file, "--doctor"], cancel)).Said;
        List<Finding> findings = [.. ofHost ?? [], .. ofFile.Select(line => line.Split('\t')).Select(parts => new Finding(parts[0], parts[^1]))];
        var isAway = ofHost is null && findings.Count == 0;
        if (isAway)
            findings.Add(new("no host answers here, and nothing is found that would keep it from working", invocation.Start.Advice()));
        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, json => WriteJson(json, findings));
        else
            WriteText(invocation.Terminal.Out, findings);
        return isAway ? ExitCode.Unreachable : findings.Count == 0 ? ExitCode.Ok : ExitCode.Refused;
    }

    private static void WriteText(TextWriter to, List<Finding> findings)
    {
        if (findings.Count == 0)
            to.WriteLine("nothing found");
        foreach (var finding in findings)
        {
            to.WriteLine(finding.What);
            to.WriteLine($"  next: {finding.Next}");
        }
    }

    private static void WriteJson(Utf8JsonWriter json, List<Finding> findings)
    {
        json.WriteStartObject();
        json.WriteStartArray("findings");
        foreach (var finding in findings)
        {
            json.WriteStartObject();
            json.WriteString("what", finding.What);
            json.WriteString("next", finding.Next);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }
}
