using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Checkpoint.Cli.Connection;

namespace Checkpoint.Cli.Output;

/// <summary><c>--help</c> as it is, and below it the command's <see cref="Examples"/>.</summary>
internal sealed class HelpWithExamples(SynchronousCommandLineAction standard, HostOptions host) : SynchronousCommandLineAction
{
    /// <summary>Who asks for help need not have typed the rest.</summary>
    public override bool ClearsParseErrors => true;

    public static void AddTo(RootCommand root, HostOptions host)
    {
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpWithExamples((SynchronousCommandLineAction)help.Action!, host);
    }

    public override int Invoke(ParseResult parseResult)
    {
        host.ShowFor(parseResult.CommandResult.Command);
        var exitCode = standard.Invoke(parseResult);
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
}
