using System.CommandLine;
using Checkpoint.Cli.Output;
using Checkpoint.Client;

namespace Checkpoint.Cli.Commands;

/// <summary>Makes the host of this machine misbehave, for tests. Only hosts that were started with <c>checkpoint.faults.enabled = on</c> do it.</summary>
public static class FaultCommand
{
    public static Command Build(CommandTree tree)
    {
        var fault = new Argument<string>("FAULT")
        {
            Description = "stall MILLISECONDS, drop FRACTION, no-memory on|off, clock-offset MILLISECONDS, throw STEP NAME, corrupt NAME SECTION, collect, or none: all off",
        };
        var value = new Argument<string[]>("VALUE") { Description = "The fault's arguments", Arity = ArgumentArity.ZeroOrMore };
        var command = new Command("fault", "Inject a fault into a host, for tests; needs checkpoint.faults.enabled") { fault, value };
        tree.SetAction(command, (invocation, parsed, cancel) =>
            RunAsync(invocation, parsed.GetRequiredValue(fault), string.Join(' ', parsed.GetValue(value) ?? []), cancel));
        return command;
    }

    private static async Task RunAsync(Invocation invocation, string fault, string value, CancellationToken cancel)
    {
        await using var link = await invocation.ConnectAsync(cancel);
        try
        {
            await link.CallAsync(client => client.Calls.CallAsync(new SessionProtocol.InjectFault(fault, value), cancel), cancel);
        }
        catch (CheckpointException refused)
        {
            throw CliFailure.Refused(refused.Status, refused.Reason, refused.Status switch
            {
                AisStatus.BadOperation => "a host for tests is started with --set checkpoint.faults.enabled=on",
                AisStatus.InvalidParam => "'checkpoint fault --help' shows the faults",
                _ => null,
            });
        }

        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, new(link.HostName, fault, value), CommandShapes.Default.FaultJson);
        else
            invocation.Terminal.Out.WriteLine($"{link.HostName}: {fault} {value}".TrimEnd());
    }
}

internal sealed record FaultJson(string Node, string Fault, string Value);
