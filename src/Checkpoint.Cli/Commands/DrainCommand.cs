using System.CommandLine;
using System.Globalization;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Output;
using Checkpoint.Client;

namespace Checkpoint.Cli.Commands;

/// <summary>Makes a node leave without a client noticing.</summary>
public static class DrainCommand
{
    /// <summary>A graceful leave hands over every orderer first: less than this would often be too little.</summary>
    private const long LeaveMin = 60 * AisTime.NanosecondsPerSecond;

    public static Command Build(CommandTree tree)
    {
        var node = new Argument<string>("NODE") { Description = "The node's name, as 'checkpoint status' shows it" };
        var yes = new Option<bool>("--yes") { Description = "Even if it has the last replica of a checkpoint, which is then lost, or the journal cannot record its leave" };
        var command = new Command("drain", "Move a node's primaries to other nodes, and wait until it has left the cluster (--timeout is at least 1m)") { node, yes };
        tree.SetAction(command, (invocation, parsed, cancel) => RunAsync(invocation, parsed.GetRequiredValue(node), parsed.GetValue(yes), cancel));
        return command;
    }

    private static async Task RunAsync(Invocation invocation, string node, bool isSure, CancellationToken cancel)
    {
        var patient = invocation with { Budget = invocation.Budget.AtLeast(LeaveMin) };
        var startedAt = invocation.Terminal.Clock.GetTimestamp();
        await using var link = await patient.ConnectAsync(cancel);
        invocation.Terminal.Error.WriteLine($"draining {node} ...");
        var unfinished = CliFailure.Refused(AisStatus.Timeout, $"{node} has begun to leave, and still listens");
        try
        {
            await DrainAsync(link, node, isSure, invocation.Terminal.Error, cancel);
        }
        catch (CheckpointException unknown) when (unknown.Status == AisStatus.NotExist)
        {
            throw CliFailure.Refused(unknown.Status, unknown.Reason, "'checkpoint status' shows the names of the nodes");
        }
        catch (CliFailure lost) when (lost.ExitCode == ExitCode.Unreachable && link.HostName == node)
        {
            unfinished = lost; // It took the connection with it, before its answer or instead of it.
        }

        // A host can say of itself no more than that it begins to leave. It has left when its socket has.
        if (link.HostName == node)
            await link.UntilGoneAsync(unfinished, cancel);

        var took = invocation.Terminal.Clock.GetElapsedTime(startedAt);
        if (invocation.Json)
        {
            var drained = new DrainJson(node, Left: true, Math.Round(took.TotalSeconds, 3));
            JsonOutput.Document(invocation.Terminal, drained, CommandShapes.Default.DrainJson);
            return;
        }

        invocation.Terminal.Out.WriteLine($"{node} has left after {took.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture)} s");
    }

    private static async Task DrainAsync(HostLink link, string node, bool isSure, TextWriter notes, CancellationToken cancel)
    {
        try
        {
            await link.CallAsync(client => client.DrainAsync(node, cancel: cancel), cancel);
        }
        catch (CheckpointException unsafeNow) when (unsafeNow.Status == AisStatus.BadOperation)
        {
            var isJournal = unsafeNow.Cause == RefusalCause.NoView;
            if (!isSure)
            {
                throw new CliFailure(
                    ExitCode.Usage,
                    $"nothing was done. {unsafeNow.Reason}",
                    isJournal ? "repair the journal first. With --yes the node leaves anyway, even with a last replica, and all writes wait"
                    : "wait until another host is ready and has a replica; or save the content with 'checkpoint export FILE', and add --yes to destroy it");
            }

            notes.WriteLine($"checkpoint: note: {(isJournal ? "this stops all writes" : "this destroys content")}. {unsafeNow.Reason}");
            await link.CallAsync(client => client.Calls.CallAsync(new SessionProtocol.Drain(node, IsForced: true), cancel), cancel);
        }
    }
}

internal sealed record DrainJson(string Node, bool Left, double Seconds);
