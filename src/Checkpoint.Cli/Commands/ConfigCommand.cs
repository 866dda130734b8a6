using System.CommandLine;
using Checkpoint.Cli.Hosts;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Commands;

/// <summary>Says what is wrong with a host's configuration before a host is started with it.</summary>
public static class ConfigCommand
{
    public static Command Build(CommandTree tree)
    {
        var file = new Argument<string>("FILE") { Description = "The host's configuration file" };
        var program = HostProgram.Option();
        var check = new Command("check", "Report every error in a host's configuration, without starting the host") { file, program };
        tree.SetAction(check, (invocation, parsed, cancel) => CheckAsync(invocation, parsed.GetRequiredValue(file), parsed.GetValue(program), cancel));
        return new Command("config", "Work with host configurations") { check };
    }

    private static async Task<int> CheckAsync(Invocation invocation, string file, string? program, CancellationToken cancel)
    {
        var (faults, warnings) = await HostProgram.AskAsync(invocation.Terminal, program, ["--config", file, "--check"], cancel);
        if (invocation.Json)
        {
            JsonOutput.Document(invocation.Terminal, new(file, faults, warnings), CommandShapes.Default.ConfigJson);
        }
        else
        {
            invocation.Terminal.Out.WriteLine(faults.Count == 0 ? $"{file}: nothing is wrong" : $"{file}: {faults.Count} error(s)");
            foreach (var fault in faults)
                invocation.Terminal.Out.WriteLine($"  {fault}");
            foreach (var warning in warnings)
                invocation.Terminal.Out.WriteLine($"  warning: {warning}");
        }

        return faults.Count == 0 ? ExitCode.Ok : ExitCode.LocalFile;
    }
}

internal sealed record ConfigJson(string File, IEnumerable<string> Faults, IEnumerable<string> Warnings);
