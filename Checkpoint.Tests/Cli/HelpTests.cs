using System.CommandLine;
using Checkpoint.Cli;
using Checkpoint.Cli.Output;

namespace Checkpoint.Tests.Cli;

/// <summary>What <c>--help</c> says beside the descriptions.</summary>
public sealed class HelpTests
{
    private const string Program = "checkpoint ";

    private static readonly CommandTree Tree = new(new Terminal(Stream.Null, TextWriter.Null, Stream.Null, false, false, _ => null, TimeProvider.System));

    [Fact(DisplayName = "Every command that does something has an example, and the command line takes it")]
    public void Examples_are_taken()
    {
        foreach (var command in Leaves(Tree.Root))
        {
            var examples = Examples.Of(command);
            Assert.True(examples.Count > 0, $"{command.Name} has no example");
            foreach (var example in examples)
            {
                var typed = example[(example.LastIndexOf(Program, StringComparison.Ordinal) + Program.Length)..].Split([" |", ")"], 2, StringSplitOptions.None)[0];
                var parsed = Tree.Root.Parse(typed);
                Assert.True(parsed.Errors.Count == 0, $"{example}: {string.Join(' ', parsed.Errors)}");
                Assert.Equal(command, parsed.CommandResult.Command);
            }
        }
    }

    [Fact(DisplayName = "--help ends with the examples, whatever else is missing on the line")]
    public async Task Help()
    {
        var run = await CliRun.OfAsync("get", "--help");

        Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
        Assert.EndsWith("Example:\n  checkpoint get calls call-7\n\n", run.Out.ReplaceLineEndings("\n"));
        Assert.Contains("SECTION", run.Out);
    }

    [Fact(DisplayName = "A command that talks to no host has none of the options that say which: certs init has a --host of its own")]
    public async Task Without_host()
    {
        var certs = (await CliRun.OfAsync("certs", "init", "--help")).Out;
        var get = (await CliRun.OfAsync("get", "--help")).Out;

        Assert.Equal((2, 0), (certs.Split("--host <").Length, certs.Split("--socket <").Length - 1));
        Assert.Equal((2, 2), (get.Split("--host <").Length, get.Split("--socket <").Length));
    }

    private static IEnumerable<Command> Leaves(Command command) => command.Subcommands.Count == 0 ? [command] : command.Subcommands.SelectMany(Leaves);
}
