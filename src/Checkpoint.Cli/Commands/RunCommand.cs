using System.CommandLine;
using Checkpoint.Cli.Active;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Commands;

/// <summary>Runs a program on one machine of the cluster at a time.</summary>
public static class RunCommand
{
    /// <summary>Longer than anybody waits, and within the range of a timer.</summary>
    private const long DurationMax = 30 * 24 * 3600 * AisTime.NanosecondsPerSecond;

    public static Command Build(CommandTree tree)
    {
        var name = new Option<string>("--active")
        {
            Description = "The name of the leadership (1 to 200 bytes): one contender runs its program, and the others wait",
            HelpName = "NAME",
            Required = true,
        };
        var tries = new Option<bool>("--try") { Description = $"Do not wait: exit with {ExitCode.NotLeader} when another is the leader. For cron" };
        var grace = Values.Duration("--grace", "Time from SIGTERM to SIGKILL for processes that the program leaves behind", 5 * AisTime.NanosecondsPerSecond);
        var program = new Argument<string[]>("PROGRAM")
        {
            Description = "The program and its arguments, after --",
            Arity = ArgumentArity.OneOrMore,
        };
        var command = new Command("run", $"Run a program while this process is the leader of NAME, and exit with its code; ${ActiveProgram.FencingVariable} has the fencing number")
        {
            name, tries, grace, program,
        };
        tree.SetAction(command, async (invocation, parsed, cancel) =>
        {
            tree.EndsInItsOwnTime = true; // Nobody else may begin before the program has ended.
            var plan = new RunPlan(
                Checked(parsed.GetRequiredValue(name)),
                await SocketAsync(invocation, waits: !parsed.GetValue(tries), cancel),
                parsed.GetValue(tries) ? Duration(invocation.Budget.Total) : null,
                Duration(grace.Of(parsed)),
                invocation.Json,
                Environment.ProcessId,
                ProgramStart.OfThisProcess(parsed.GetRequiredValue(program)));
            var run = new ActiveRun(plan, invocation.Terminal);
            return await Task.Factory.StartNew(() => run.Run(cancel), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        });
        return command;
    }

    private static TimeSpan Duration(long nanoseconds) => AisTime.ToTimeSpan(Math.Min(nanoseconds, DurationMax));

    private static string Checked(string name)
    {
        try
        {
            ActiveNames.SectionOf(name);
            return name;
        }
        catch (ArgumentException fault)
        {
            throw new CliFailure(ExitCode.Usage, fault.Message);
        }
    }

    /// <param name="waits">A standby waits however long a relay has no host.</param>
    private static async Task<string> SocketAsync(Invocation invocation, bool waits, CancellationToken cancel)
    {
        try
        {
            await using var link = await (invocation with { WaitsForWelcome = !waits }).ConnectHereAsync(cancel);
            return link.SocketPath;
        }
        catch (CliFailure busy) when (waits && busy.Status == AisStatus.TryAgain)
        {
            FailureReport.Warn(invocation.Terminal, [$"{busy.Message}; waiting"], invocation.Json);
            await using var link = await (invocation with { Budget = invocation.Budget.AtLeast(AisTime.End) }).ConnectHereAsync(cancel);
            return link.SocketPath;
        }
    }
}
