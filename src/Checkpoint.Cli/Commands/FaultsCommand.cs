using System.CommandLine;
using System.Diagnostics;
using Checkpoint.Cli.Native;

namespace Checkpoint.Cli.Commands;

/// <summary>Starts the trial that checks every call while hosts die: a program of its own, for it may know more of the service than this one.</summary>
public static class FaultsCommand
{
    public static Command Build(CommandTree tree)
    {
        var arguments = new Argument<string[]>("ARGUMENT")
        {
            Description = "Options: [--minutes N | --each N] [--kinds KIND,...] [--seed S] [--nodes 2|3|5] [--profile default|carrier] [--network | --etcd] [--store]",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var command = new Command("faults", "Inject failures into a test cluster under load, and check every answer for linearizability") { arguments };
        command.Hidden = !tree.HasCheckout;
        tree.SetAction(command, (invocation, parsed, cancel) =>
        {
            var script = Checkout.FileOf(invocation.Terminal, Checkout.Trials);
            invocation.Terminal.Flush();
            return NativePrograms.RunAsync(new ProcessStartInfo("bash", [script, "faults", .. parsed.GetValue(arguments) ?? []]), null, null, cancel);
        });
        return command;
    }
}
