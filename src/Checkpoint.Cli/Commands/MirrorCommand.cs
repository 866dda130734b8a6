using System.CommandLine;
using Checkpoint.Cli.Clusters;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Hosts;
using Checkpoint.Cli.Mirrors;
using Checkpoint.Cli.Output;
using Checkpoint.Cli.Views;
using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Cli.Commands;

/// <summary>Runs, shows and promotes a mirror.</summary>
public static class MirrorCommand
{
    private const string SocketName = "socket";

    public static Command Build(CommandTree tree) => new("mirror", "Keep a copy of the saved checkpoints at another site, and promote it")
    {
        Run(tree), Status(tree), Promote(tree), Forget(tree),
    };

    /// <exception cref="CliFailure">The mirror has no copy, or an alarm.</exception>
    internal static async Task ShowAsync(Invocation invocation, HostLink mirror, CancellationToken cancel)
    {
        var status = await mirror.AskAsync<MirrorStatus>(new GetMirrors(), cancel);
        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, MirrorView.ToJson(status), ViewShapes.Default.MirrorJson);
        else
            MirrorView.WriteText(invocation.Terminal.Out, status);
        if (status.Report.AlarmsAtMirror.FirstOrDefault() is not { } alarm)
            return;
        var isCurrent = alarm.Kind is not (Alarm.MirrorBehind or Alarm.MirrorPromoted);
        throw new CliFailure(
            ExitCode.NotServing, isCurrent ? alarm.What : $"the mirror {status.Report.Name} has no current copy", alarm.Advice);
    }

    private static Command Run(CommandTree tree)
    {
        var hosts = new Argument<string>("HOSTS") { Description = "HOST[:PORT] with commas between them, or a connection string" };
        var data = new Option<string>("--data") { Description = "Where the copy and the socket are kept", HelpName = "DIR", Required = true };
        var set = new Option<string[]>("--set") { Description = "A further setting, as in a mirror's file; repeatable", HelpName = "KEY=VALUE" };
        var program = HostProgram.Option();
        var command = new Command("run", "Run a mirror of these hosts, until Ctrl-C") { hosts, data, set, program };
        tree.SetAction(command, Task<int> (invocation, parsed, cancel) =>
        {
            var settings = RelayCommand.SettingsOf("mirror", parsed.GetRequiredValue(hosts), SocketName, parsed.GetRequiredValue(data), invocation);
            throw HostProgram.Execute(invocation.Terminal, parsed.GetValue(program), settings.Concat(parsed.GetValue(set) ?? []), cancel);
        });
        return command;
    }

    private static Command Status(CommandTree tree)
    {
        var data = DataOption();
        var command = new Command("status", "Show this machine's mirror; exits with 6 if it has no current copy, or another alarm")
        {
            data,
        };
        tree.SetAction(command, async (invocation, parsed, cancel) =>
        {
            await using var mirror = await ConnectAsync(invocation, SocketIn(parsed.GetValue(data)) ?? invocation.Host.Socket, cancel);
            await ShowAsync(invocation, mirror, cancel);
        });
        return command;
    }

    private static Command Promote(CommandTree tree)
    {
        var names = new Argument<string[]>("NAME")
        {
            Description = "Only these checkpoints; * matches anything",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var data = DataOption();
        var force = new Option<bool>("--force") { Description = "The first site is lost: do not ask it, and lose what the mirror lacks" };
        var yes = new Option<bool>("--yes") { Description = "With --force: the first site is switched off, and stays so" };
        var replace = new Option<bool>("--replace") { Description = "Delete checkpoints of the same names first; never one that a program has open" };
        var backup = new Option<string?>("--backup") { Description = "Where those are saved [default: replaced-TIME.export]", HelpName = "FILE" };
        var retention = Values.Duration("--retention", "Raise shorter retentions to this, so that programs have time to start", PromotionChoices.Hour);
        var command = new Command("promote", "Move the mirror's copy into the cluster of --socket or --host; the mirror never follows again")
        {
            names, data, force, yes, replace, backup, retention,
        };
        tree.SetAction(command, async (given, parsed, cancel) =>
        {
            tree.EndsInItsOwnTime = tree.IsInterruptedByHangup = true;
            var invocation = given with { Budget = given.Budget.ForEach() };
            await using var mirror = await ConnectAsync(
                given with { Budget = given.Budget.AtLeast(MirrorPromotion.CallLimit).ForEach() }, SocketIn(parsed.GetValue(data)), cancel);
            await using var target = await invocation.ConnectAsync(cancel);
            var choices = new PromotionChoices(
                parsed.GetValue(force), parsed.GetValue(yes), parsed.GetValue(replace), parsed.GetValue(backup), retention.Of(parsed))
            {
                Names = parsed.GetValue(names) ?? [],
            };
            await new MirrorPromotion(invocation, mirror, target, choices).RunAsync(cancel);
        });
        return command;
    }

    private static Command Forget(CommandTree tree)
    {
        var name = new Argument<string>("MIRROR") { Description = "Its name, as 'checkpoint status' shows it" };
        var command = new Command("forget", "Forget a stopped mirror, and take writes again to what it has moved; its copy stays") { name };
        tree.SetAction(command, async (invocation, parsed, cancel) =>
        {
            var mirror = parsed.GetRequiredValue(name);
            await using var link = await invocation.ConnectAsync(cancel);
            var hadMoved = await MirrorRecord.DeleteAsync(link, mirror, invocation.Terminal.Clock, cancel);
            var writable = hadMoved ? ", and take writes to its moved checkpoints again" : "";
            if (invocation.Json)
                JsonOutput.Document(invocation.Terminal, new(mirror), CommandShapes.Default.ForgetJson);
            else
                invocation.Terminal.Out.WriteLine($"the hosts have forgotten the mirror {mirror}{writable}");
        });
        return command;
    }

    private static Option<string?> DataOption() =>
        new("--data") { Description = "The directory of 'mirror run', or the mirror's socket [default: the installed mirror]", HelpName = "DIR" };

    private static string? SocketIn(string? data) => data is null || File.Exists(data) ? data : Path.Combine(data, SocketName);

    private static async Task<HostLink> ConnectAsync(Invocation invocation, string? socket, CancellationToken cancel)
    {
        socket ??= MirrorSetup.Socket;
        HostLink link;
        try
        {
            link = await invocation.At(socket).ConnectAsync(cancel);
        }
        catch (CliFailure away) when (away.IsHostAway)
        {
            throw new CliFailure(ExitCode.Unreachable, $"no mirror answers at {socket}", "start it, for which it needs no host; or name its directory with --data");
        }

        if (link.IsMirror)
            return link;
        await link.DisposeAsync();
        throw new CliFailure(ExitCode.Usage, $"{socket} is the socket of a host", "'checkpoint status' shows the mirrors of a host");
    }
}

internal sealed record ForgetJson(string Mirror);
