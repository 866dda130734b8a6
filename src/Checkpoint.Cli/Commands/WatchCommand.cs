using System.CommandLine;
using Checkpoint.Cli.Streams;
using Checkpoint.Cli.Views;
using Checkpoint.Client;
using Checkpoint.Client.Connection;

namespace Checkpoint.Cli.Commands;

/// <summary>Prints the changes of a checkpoint as they become stable, until Ctrl-C.</summary>
public static class WatchCommand
{
    public static Command Build(CommandTree tree)
    {
        var name = Values.Name();
        var count = Values.Count("--count", "Exit after this many updates", int.MaxValue, "run until Ctrl-C");
        var command = new Command("watch", "Print each change of a checkpoint, live and in order; with --json one object per line") { name, count };
        tree.SetAction(command, async (invocation, parsed, cancel) =>
            await RunAsync(invocation, parsed.GetRequiredValue(name), count.Of(parsed), cancel));
        return command;
    }

    private static async Task RunAsync(Invocation invocation, CheckpointName name, int count, CancellationToken cancel)
    {
        invocation.Terminal.Output.Write([]); // One that was closed says so now: the first change may never come.
        await using var link = await invocation.ConnectAsync(cancel);
        var opened = await link.VisitAsync(name, OpenFlags.Read, cancel);
        var changes = await link.CallAsync(_ => ((SessionCheckpoint)opened).SubscribeAsync(cancel), cancel);
        if (!invocation.Json)
            invocation.Terminal.Error.WriteLine($"watching {name}; Ctrl-C ends it");
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancel, invocation.Terminal.ReaderGone());
        try
        {
            await PrintAsync(invocation, changes, count, ended.Token);
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            // Ctrl-C is how a watch ends, and the end of whoever reads it: the connection's end closes the handle.
            return;
        }
        catch (ReaderGoneException)
        {
            return;
        }
        catch (CheckpointException end)
        {
            throw link.FailureOf(end) ?? CliFailure.Refused(end.Status, end.Reason, "'checkpoint list' shows the checkpoints there are");
        }

        await link.CloseAsync(opened, cancel);
    }

    /// <exception cref="CheckpointException">Nothing will follow.</exception>
    private static async Task PrintAsync(Invocation invocation, ChangeStream changes, int count, CancellationToken cancel)
    {
        while (await changes.Updates.WaitToReadAsync(cancel))
        {
            while (changes.Updates.TryRead(out var update))
            {
                switch (update)
                {
                    case SessionProtocol.Changed changed:
                        ChangeView.Write(invocation.Terminal, changed, invocation.Json);
                        count--;
                        break;
                    case SessionProtocol.Gap gap:
                        ChangeView.Write(invocation.Terminal, gap, invocation.Json);
                        break;
                }

                changes.GiveCredit(1); // For a gap too: the session took one for it.
                if (count == 0)
                    return;
            }

            invocation.Terminal.Flush();
        }
    }
}
