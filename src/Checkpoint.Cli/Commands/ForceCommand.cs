using System.CommandLine;
using System.Globalization;
using Checkpoint.Cli.Output;
using Checkpoint.Client;

namespace Checkpoint.Cli.Commands;

/// <summary>Lets a host go on that has lost the majority of its view, when an operator knows that the others are dead.</summary>
public static class ForceCommand
{
    public static Command Build(CommandTree tree)
    {
        var nodes = new Argument<string[]>("NODE") { Description = "The names of dead nodes, as 'checkpoint status' shows them, or the addresses that one of its alarms names", Arity = ArgumentArity.OneOrMore };
        var yes = new Option<bool>("--yes") { Description = "Confirm that they are dead; without this, the command only explains the risk" };
        var command = new Command("force", "Declare nodes dead, so that a minority can resume service, or give up their missing stores") { nodes, yes };
        tree.SetAction(command, (invocation, parsed, cancel) => RunAsync(invocation, parsed.GetRequiredValue(nodes), parsed.GetValue(yes), cancel));
        return command;
    }

    private static async Task RunAsync(Invocation invocation, string[] names, bool isSure, CancellationToken cancel)
    {
        var startedAt = invocation.Terminal.Clock.GetTimestamp();
        await using var link = await invocation.ConnectAsync(cancel);
        var status = await link.AskAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel);
        var known = status.Nodes.Where(node => node.InView).Select(node => (Name: node.NodeName, node.Host)).ToList();
        var alarms = (await link.AskAsync<SessionProtocol.NodeAlarms>(new SessionProtocol.GetNodeAlarms(), cancel)).Rows;

        // A node whose store is missing may run with an empty one. Then its store is meant.
        var stores = alarms.Where(alarm => alarm.Kind == Alarm.StoreMissing).SelectMany(alarm => alarm.Hosts).Select(host => host.Address).Intersect(names).ToList();
        known.RemoveAll(host => stores.Contains(host.Name));
        known.AddRange(alarms.SelectMany(alarm => alarm.Hosts).Select(host => (host.Address, host)));
        if (names.FirstOrDefault(name => !known.Exists(host => host.Name == name)) is { } stranger)
            throw CliFailure.Refused(AisStatus.NotExist, $"no host of the view of {status.NodeName} is called {stranger}", "'checkpoint status' shows their names");
        var risk = stores.Count > 0
            ? $"What only the store of {string.Join(" or ", stores)} has is lost for good, even if that store returns. Its host must not be running with it"
            : $"If {string.Join(" or ", names)} still runs and is only unreachable, both sides will accept writes, and those of one side will be lost";
        var advice = stores.Count > 0
            ? "first try to bring that store back, as 'checkpoint status' says; if it is lost for good, add --yes"
            : "switch them off, or make sure that their processes are gone; then add --yes";
        if (!isSure)
            throw new CliFailure(ExitCode.Usage, $"nothing was done. {risk}", advice);

        invocation.Terminal.Error.WriteLine($"checkpoint: note: {risk}");
        await link.CallAsync(client => client.Calls.CallAsync(new SessionProtocol.DeclareDead([.. known.Where(host => names.Contains(host.Name)).Select(host => host.Host)]), cancel), cancel);
        status = await UntilServingAsync(link, cancel);
        var took = invocation.Terminal.Clock.GetElapsedTime(startedAt);
        if (invocation.Json)
        {
            var forced = new ForceJson(status.NodeName, status.ViewNumber, Math.Round(took.TotalSeconds, 3));
            JsonOutput.Document(invocation.Terminal, forced, CommandShapes.Default.ForceJson);
            return;
        }

        invocation.Terminal.Out.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{status.NodeName} serves again in view {status.ViewNumber}, after {took.TotalSeconds:0.0} s"));
    }

    /// <summary>The host has accepted the command by now, so no failure may look like a refusal.</summary>
    private static async Task<SessionProtocol.NodeStatus> UntilServingAsync(Connection.HostLink link, CancellationToken cancel)
    {
        try
        {
            return await link.CallAsync(client => ServingAsync(client, cancel), cancel);
        }
        catch (Exception failure) when (failure is CheckpointException or CliFailure)
        {
            throw new CliFailure(
                ExitCode.NotServing,
                $"force was applied, but {link.HostName} does not serve yet: {(failure as CheckpointException)?.Reason ?? failure.Message}",
                "keep it running; 'checkpoint status' shows what it waits for");
        }
    }

    private static async ValueTask<SessionProtocol.NodeStatus> ServingAsync(CheckpointClient client, CancellationToken cancel)
    {
        var status = await client.Calls.CallAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel);
        return status.Serving ? status : throw new CheckpointException(
            AisStatus.TryAgain,
            status.JournalAway ? "it resumes by itself when the journal is back" : "it is restoring, or waits for another host or store");
    }
}

internal sealed record ForceJson(string Node, long View, double Seconds);
