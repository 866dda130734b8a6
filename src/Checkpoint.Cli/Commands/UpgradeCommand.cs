using System.CommandLine;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Output;
using static Checkpoint.Protocol.SessionProtocol;
using Command = System.CommandLine.Command;

namespace Checkpoint.Cli.Commands;

/// <summary>The last step of a rolling upgrade.</summary>
public static class UpgradeCommand
{
    public static Command Build(CommandTree tree)
    {
        var force = new Option<bool>("--force") { Description = "Even if a host is missing; it can then return only with the new release" };
        var command = new Command("upgrade", "Raise the cluster's protocol once all hosts run the new release; no host can go back then")
        {
            force,
        };
        tree.SetAction(command, (invocation, parsed, cancel) => RunAsync(invocation, parsed.GetValue(force), cancel));
        return command;
    }

    private static async Task RunAsync(Invocation invocation, bool isForced, CancellationToken cancel)
    {
        await using var link = await invocation.ConnectAsync(cancel);
        var before = await link.AskAsync<NodeHosts>(new GetNodeHosts(), cancel);
        await RaiseAsync(link, before, isForced, cancel);
        var protocol = (await link.AskAsync<NodeHosts>(new GetNodeHosts(), cancel)).Protocol;
        if (invocation.Json)
        {
            JsonOutput.Document(invocation.Terminal, new(before.Protocol, protocol), CommandShapes.Default.UpgradeJson);
            return;
        }

        invocation.Terminal.Out.WriteLine(protocol > before.Protocol
            ? $"raised the cluster's protocol from {before.Protocol} to {protocol}"
            : $"the cluster already uses protocol {protocol}, the newest that {link.HostName} speaks");
    }

    private static async Task RaiseAsync(HostLink link, NodeHosts before, bool isForced, CancellationToken cancel)
    {
        try
        {
            await link.CallAsync(client => client.Calls.CallAsync(new Upgrade(isForced), cancel), cancel);
        }
        catch (CheckpointException late) when (late.Status == AisStatus.Timeout)
        {
            const string Advice = "repeat this command until it succeeds, and do not stop all hosts before that. "
                + "'checkpoint status' shows what they wait for";
            throw CliFailure.Refused(late.Status, late.Reason, Advice);
        }
        catch (CheckpointException refused) when (refused.Status == AisStatus.BadOperation)
        {
            var advice = isForced || before.Rows.Any(row => row.Release?.NewestProtocol == before.Protocol)
                ? $"install the release of {link.HostName} on every host first, one at a time (docs/UPGRADING.md)"
                : $"start it with the release of {link.HostName}, or remove it with 'checkpoint drain NODE'; or add --force";
            throw CliFailure.Refused(refused.Status, $"nothing was done: {refused.Reason}", advice);
        }
    }
}

internal sealed record UpgradeJson(int Previous, int Protocol);
