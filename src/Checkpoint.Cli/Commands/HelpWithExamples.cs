using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Checkpoint.Cli.Connection;

namespace Checkpoint.Cli.Output;

/// <summary><c>--help</c> as it is, and below it the command's <see cref="Examples"/>.</summary>
internal sealed class HelpWithExamples(SynchronousCommandLineAction standard, HostOptions host, ILookup<string, Command> groups)
    : SynchronousCommandLineAction
{
    /// <summary>Who asks for help need not have typed the rest.</summary>
    public override bool ClearsParseErrors => true;

    public static void AddTo(RootCommand root, HostOptions host, ILookup<string, Command> groups)
    {
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpWithExamples((SynchronousCommandLineAction)help.Action!, host, groups);
    }

    public override int Invoke(ParseResult parseResult)
    {
        host.ShowFor(parseResult.CommandResult.Command);
        var exitCode = parseResult.CommandResult.Command is RootCommand ? InvokeGrouped(parseResult) : standard.Invoke(parseResult);
        var examples = Examples.Of(parseResult.CommandResult.Command);
        if (examples.Count > 0)
        {
            var to = parseResult.InvocationConfiguration.Output;
            to.WriteLine(examples.Count == 1 ? "Example:" : "Examples:");
            foreach (var example in examples)
                to.WriteLine($"  {example}");
            to.WriteLine();
        }

        return exitCode;
    }

    /// <summary>The library has no groups, so its last paragraph, the list of commands, is replaced.</summary>
    private int InvokeGrouped(ParseResult parsed)
    {
        var to = parsed.InvocationConfiguration.Output;
        using var text = new StringWriter { NewLine = "\n" };
        parsed.InvocationConfiguration.Output = text;
        var exitCode = standard.Invoke(parsed);
        parsed.InvocationConfiguration.Output = to;
        to.WriteLine(string.Join("\n\n", text.ToString().TrimEnd().Split("\n\n")[..^1]));
        foreach (var group in groups)
        {
            to.WriteLine($"\n{group.Key}:");
            foreach (var command in group.Where(command => !command.Hidden))
                to.WriteLine($"  {command.Name,-12} {command.Description}");
        }

        to.WriteLine();
        return exitCode;
    }
}
