using System.CommandLine;
using System.Globalization;
using System.Text.Json;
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
        var alarms = (await link.AskNewerAsync<SessionProtocol.NodeAlarms>(new SessionProtocol.GetNodeAlarms(), cancel))?.Rows ?? [];

        // A node whose store is missing may run with an empty one. Then its store is meant.
        var stores = alarms.Where(alarm => alarm.Kind == Alarm.StoreMissing).SelectMany(alarm => alarm.Hosts).Select(host => host.Address).Intersect(names).ToList();
        known.RemoveAll(host => stores.Contains(host.Name));
        known.AddRange(alarms.SelectMany(alarm => alarm.Hosts).Select(host => (host.Address, host)));
        if (names.FirstOrDefault(name => !known.Exists(host => host.Name == name)) is { } stranger)
            throw CliFailure.Refused(AisStatus.NotExist, $"no host of the view of {status.NodeName} is called {stranger}", "'checkpoint status' shows their names");
        var risk = stores.Count > 0
            ? $"What only the store of {string.Join(" or ", stores)} has is lost for good, even if that store returns. Its host must not be running with it"
            : $"If {string.Join(" or ", names)} still runs and is only unreachable, both sides will accept writes, and those of one side will be lost";
        if (!isSure)
            throw new CliFailure(ExitCode.Usage, $"nothing was done. {risk}", "switch them off, or make sure that their processes are gone; then add --yes");

        invocation.Terminal.Error.WriteLine($"checkpoint: note: {risk}");
        await link.CallAsync(client => client.Calls.CallAsync(new SessionProtocol.DeclareDead([.. known.Where(host => names.Contains(host.Name)).Select(host => host.Host)]), cancel), cancel);
        status = await link.CallAsync(client => ServingAsync(client, cancel), cancel);
        var took = invocation.Terminal.Clock.GetElapsedTime(startedAt);
        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, json => WriteJson(json, status, took));
        else
            invocation.Terminal.Out.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{status.NodeName} serves again in view {status.ViewNumber}, after {took.TotalSeconds:0.0} s"));
    }

    private static async ValueTask<SessionProtocol.NodeStatus> ServingAsync(CheckpointClient client, CancellationToken cancel)
    {
        var status = await client.Calls.CallAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel);
        if (status is { Serving: false, JournalAway: true })
            throw new CheckpointException(
                AisStatus.TryAgain,
                $"the nodes are declared dead, but {status.NodeName} cannot record a new view while the journal is unavailable. It resumes by itself when the journal is back"
                + (status.Journal == "etcd" ? ". If most members of etcd are lost for good, restart one with --force-new-cluster" : ""));
        return status.Serving ? status : throw new CheckpointException(AisStatus.TryAgain, $"{status.NodeName} does not serve yet: too few of its view's hosts are left or known dead, or a store is still missing");
    }

    private static void WriteJson(Utf8JsonWriter json, SessionProtocol.NodeStatus status, TimeSpan took)
    {
        json.WriteStartObject();
        json.WriteString("node", status.NodeName);
        json.WriteNumber("view", status.ViewNumber);
        json.WriteNumber("seconds", Math.Round(took.TotalSeconds, 3));
        json.WriteEndObject();
    }
}
