using System.CommandLine;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Output;
using Checkpoint.Cli.Top;

namespace Checkpoint.Cli.Commands;

/// <summary>Shows what a cluster does while it does it: again and again on a terminal, once elsewhere.</summary>
public static class TopCommand
{
    private const string Home = "\e[H";
    private const string ClearLine = "\e[K";
    private const string ClearBelow = "\e[J";

    /// <summary>An empty screen without a cursor, where lines that are too long are cut.</summary>
    private const string Begin = "\e[?25l\e[?7l\e[2J";

    private const string End = "\e[?25h\e[?7h";

    /// <summary>More often shows nothing more, and costs the host.</summary>
    private const long IntervalMin = 100 * AisTime.NanosecondsPerMillisecond;

    private const long IntervalMax = 3600 * AisTime.NanosecondsPerSecond;

    public static Command Build(CommandTree tree)
    {
        var interval = Values.Duration("--interval", "The refresh interval, over which rates are measured", AisTime.NanosecondsPerSecond);
        var count = Values.Count("--count", "Exit after this many frames", int.MaxValue, "until Ctrl-C on a terminal, else 1");
        var command = new Command("top", "Show hosts, call latencies, failovers and the busiest checkpoints, live") { interval, count };
        tree.SetAction(command, (invocation, parsed, cancel) =>
        {
            var isLive = invocation.Terminal.OutputIsTerminal && !invocation.Json;
            var frames = parsed.GetResult(count) is null && !isLive ? 1 : count.Of(parsed);
            return RunAsync(invocation with { Budget = invocation.Budget.ForEach() }, AisTime.ToTimeSpan(Math.Clamp(interval.Of(parsed), IntervalMin, IntervalMax)), frames, isLive, cancel);
        });
        return command;
    }

    private static async Task RunAsync(Invocation invocation, TimeSpan interval, int frames, bool isLive, CancellationToken cancel)
    {
        var terminal = invocation.Terminal;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancel, terminal.ReaderGone());
        var link = await invocation.ConnectAsync(cancel);
        try
        {
            var before = await TopSample.TakeAsync(link, terminal.Clock, cancel);
            if (isLive)
                terminal.Out.Write(Begin);
            for (var frame = 0; frame < frames; frame++)
            {
                await Task.Delay(interval, terminal.Clock, ended.Token);
                try
                {
                    var now = await TopSample.TakeAsync(link, terminal.Clock, ended.Token);
                    // Another run of the host counts from 0.
                    Show(terminal, new TopView(before.Status.Host == now.Status.Host ? before : now, now), invocation.Json, isLive);
                    before = now;
                }
                catch (CliFailure gone) when (isLive && gone.ExitCode == ExitCode.Unreachable)
                {
                    // The host may come back, or another one of this machine answers.
                    Draw(terminal, $"{terminal.Style.Bad("no answer")} {gone.Message}\n");
                    link = await FindAsync(invocation, link, ended.Token);
                }
            }
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            // Ctrl-C is how it ends, and the end of whoever reads it.
        }
        finally
        {
            if (isLive)
                terminal.Out.Write(End);
            await link.DisposeAsync();
        }
    }

    /// <returns>The link as it was, when nobody answers yet.</returns>
    private static async Task<HostLink> FindAsync(Invocation invocation, HostLink lost, CancellationToken cancel)
    {
        try
        {
            var found = await invocation.ConnectAsync(cancel);
            await lost.DisposeAsync();
            return found;
        }
        catch (CliFailure nobody) when (nobody.ExitCode == ExitCode.Unreachable)
        {
            return lost;
        }
    }

    private static void Show(Terminal terminal, TopView view, bool json, bool isLive)
    {
        if (json)
            JsonOutput.Line(terminal, view.ToJson(), TopShapes.Default.TopJson);
        else if (isLive)
        {
            var frame = new StringWriter { NewLine = "\n" };
            view.WriteText(frame, terminal.Style);
            Draw(terminal, frame.ToString());
        }
        else
            view.WriteText(terminal.Out, terminal.Style);
        terminal.Flush();
    }

    /// <summary>Over the frame before, so that nothing flickers; what does not fit is left out.</summary>
    private static void Draw(Terminal terminal, string frame)
    {
        var lines = frame.TrimEnd('\n').Split('\n').Take(terminal.Size.Rows - 1);
        terminal.Out.Write($"{Home}{string.Concat(lines.Select(line => $"{line}{ClearLine}\n"))}{ClearBelow}");
        terminal.Flush();
    }
}
