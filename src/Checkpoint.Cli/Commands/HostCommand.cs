using System.CommandLine;
using Checkpoint.Cli.Hosts;

namespace Checkpoint.Cli.Commands;

/// <summary>Replaces this process with <c>checkpointd</c>, so that signals and exit codes are the host's own.</summary>
public static class HostCommand
{
    public static Command Build(CommandTree tree)
    {
        var config = new Option<string>("--config") { Description = "The host's HOCON file", HelpName = "FILE", Required = true };
        var set = new Option<string[]>("--set") { Description = "Override a setting of the file; repeatable", HelpName = "KEY=VALUE" };
        var program = HostProgram.Option();
        var command = new Command("host", "Run one host from its configuration file, until Ctrl-C") { config, set, program };
        tree.SetAction(command, Task<int> (invocation, parsed, cancel) =>
        {
            var file = parsed.GetRequiredValue(config);
            if (file.Length == 0)
                throw new CliFailure(ExitCode.Usage, "--config needs the path of a file");
            string[] format = invocation.Json ? ["checkpoint.log.format=json"] : [];
            var settings = format.Concat(parsed.GetValue(set) ?? []);
            throw HostProgram.Execute(invocation.Terminal, parsed.GetValue(program), settings, cancel, file);
        });
        return command;
    }
}
