using System.CommandLine;
using System.Diagnostics;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Hosts;
using Checkpoint.Cli.Output;
using Checkpoint.Cli.Views;

namespace Checkpoint.Cli.Commands;

public static class StatusCommand
{
    private const string Missing = "missing";

    /// <summary>After a view change, hosts that lack nothing need a commit and a heartbeat to say so.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan SettlePause = TimeSpan.FromMilliseconds(100);

    public static Command Build(CommandTree tree)
    {
        var command = new Command("status", "Show the hosts, journal, clock skew, links, primaries and clients");
        var takeovers = new Option<bool>("--takeovers") { Description = "Show the latest failovers instead, with the time of each step" };
        var expect = Values.Count("--expect", "For scripts: exit with 7 unless at least this many hosts hold everything, and one may be stopped without harm", 0, "only whether this host serves");
        var ignore = new Option<string[]>("--ignore") { Description = "With --expect: do not fail for this reason; repeatable", HelpName = "REASON" };
        ignore.AcceptOnlyFromAmong([Missing, .. Alarm.Dangers]);
        command.Options.Add(takeovers);
        command.Options.Add(expect);
        command.Options.Add(ignore);
        tree.SetAction(command, (invocation, parsed, cancel) => parsed.GetValue(takeovers)
            ? TakeoversAsync(invocation, cancel)
            : RunAsync(invocation, expect.Of(parsed), parsed.GetValue(ignore) ?? [], cancel));
        return command;
    }

    /// <param name="expected">Hosts; 0: the caller wants to see, not to know.</param>
    private static async Task RunAsync(Invocation invocation, int expected, string[] ignored, CancellationToken cancel)
    {
        if (expected == 0 && ignored.Length > 0)
            throw new CliFailure(ExitCode.Usage, "--ignore needs --expect");
        var started = Stopwatch.GetTimestamp();
        while (!await TryShowAsync(invocation, expected, ignored, mayWait: Stopwatch.GetElapsedTime(started) < SettleTime, cancel))
            await Task.Delay(SettlePause, TimeProvider.System, cancel);
    }

    /// <returns>False if it showed nothing because enough hosts are about to be ready.</returns>
    private static async Task<bool> TryShowAsync(Invocation invocation, int expected, string[] ignored, bool mayWait, CancellationToken cancel)
    {
        await using var link = await invocation.ConnectAsync(cancel);
        if (link.IsMirror)
        {
            await MirrorCommand.ShowAsync(invocation, link, cancel);
            return expected == 0 ? true : throw new CliFailure(ExitCode.HostsMissing, $"{link.HostName} is a mirror, which counts no hosts", "ask a host");
        }

        var status = await link.AskAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel);

        // A host that does not serve refuses the list; its status is then the more wanted.
        var list = await link.TryAskAsync<SessionProtocol.CheckpointList>(new SessionProtocol.ListCheckpoints(), cancel);
        var limits = await link.AskAsync<SessionProtocol.NodeLimits>(new SessionProtocol.GetNodeLimits(), cancel);
        var clocks = await link.AskAsync<SessionProtocol.NodeClocks>(new SessionProtocol.GetNodeClocks(), cancel);
        var links = (await link.AskAsync<SessionProtocol.NodeLinks>(new SessionProtocol.GetNodeLinks(), cancel)).Rows;
        var missing = (await link.AskAsync<SessionProtocol.NodeMissing>(new SessionProtocol.GetNodeMissing(), cancel)).Rows;
        var loss = await link.AskAsync<SessionProtocol.NodeLoss>(new SessionProtocol.GetNodeLoss(), cancel);
        var told = await link.AskAsync<SessionProtocol.NodeAlarms>(new SessionProtocol.GetNodeAlarms(), cancel);
        var store = await link.AskAsync<SessionProtocol.NodeStore>(new SessionProtocol.GetNodeStore(), cancel);
        var reports = await link.AskAsync<SessionProtocol.NodeHosts>(new SessionProtocol.GetNodeHosts(), cancel);
        var relays = await link.AskAsync<SessionProtocol.NodeRelays>(new SessionProtocol.GetNodeRelays(), cancel);
        var redis = await link.AskAsync<SessionProtocol.NodeRedis>(new SessionProtocol.GetNodeRedis(), cancel);
        var refusals = redis.Users.Count > 0
            ? await link.AskAsync<SessionProtocol.RedisRefusals>(new SessionProtocol.GetRedisRefusals(), cancel)
            : null;
        var delays = await link.AskAsync<SessionProtocol.NodeDelays>(new SessionProtocol.GetNodeDelays(), cancel);
        var mirrors = await link.AskAsync<MirrorProtocol.NodeMirrors>(new MirrorProtocol.GetMirrors(), cancel);
        var alarms = told.Rows;
        var view = new StatusView(status, list?.Rows ?? [], limits.Rows, new ClocksView(status.Host, clocks.Rows), links, missing)
        {
            LastLoss = loss.Last,
            Alarms = alarms,
            Delays = delays.Rows,
            Store = store,
            Relays = relays,
            Mirrors = mirrors,
            Redis = new RedisView(redis) { Refusals = refusals?.Rows ?? [] },
            Hosts = new HostsView(status, reports, missing.Count),
        };
        if (mayWait && view.Hosts.Ready < expected && view.Hosts.Ready + view.Hosts.Settling >= expected)
            return false;
        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, view.ToJson(), ViewShapes.Default.StatusJson);
        else
            view.WriteText(invocation.Terminal.Out, invocation.Terminal.Style);
        if (!status.Serving)
            throw alarms.FirstOrDefault(alarm => alarm.StopsService) is { } why
                ? new CliFailure(ExitCode.NotServing, $"{status.NodeName}: {why.What}", why.Advice)
                : NotServing(status);
        if (alarms.FirstOrDefault(alarm => alarm.Kind == Alarm.CommitsStuck) is { } stuck)
            throw new CliFailure(ExitCode.HostsMissing, stuck.What, stuck.Advice);
        if (expected > 0 && HostCount.Of(status, missing) is var hosts && (hosts.There < expected || (hosts.Missing > 0 && !ignored.Contains(Missing))))
            throw HostsMissing(hosts, expected, missing, alarms.FirstOrDefault(alarm => alarm.Kind is Alarm.Probation or Alarm.HostSlow));
        if (view.Hosts.Ready < expected)
            throw new CliFailure(
                ExitCode.HostsMissing,
                $"{view.Hosts.Ready} of {expected} expected hosts hold everything; not ready: {string.Join(", ", view.Hosts.NotReady)}",
                "stop no host that is ready, and ask again. If nothing changes, run 'checkpoint status' on the host that is not");
        if (expected > 0 && (status.JournalAway || alarms.Any(alarm => alarm.BlocksViews)))
            throw new CliFailure(
                ExitCode.HostsMissing, $"{Alarm.NoViewText}, so no failover could finish", "stop no host until it works again");
        if (expected > 0 && alarms.FirstOrDefault(alarm => Alarm.Dangers.Except(ignored).Contains(alarm.Kind)) is { } danger)
            throw new CliFailure(ExitCode.HostsMissing, $"stopping a machine could do harm ({danger.Kind}): {danger.What}", danger.Advice);
        return true;
    }

    private static async Task TakeoversAsync(Invocation invocation, CancellationToken cancel)
    {
        await using var link = await invocation.ConnectAsync(cancel);
        var takeovers = await link.AskAsync<SessionProtocol.Takeovers>(new SessionProtocol.GetTakeovers(), cancel);
        var view = new TakeoversView(takeovers.Rows);
        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, view.ToJson(), ViewShapes.Default.TakeoversJson);
        else
            view.WriteText(invocation.Terminal.Out, invocation.Terminal.Style);
    }

    /// <summary>A view serves while more than half of its hosts answer each other.</summary>
    private static CliFailure NotServing(SessionProtocol.NodeStatus status)
    {
        var hosts = status.Nodes.Where(node => node.InView).ToList();
        var silent = hosts.Where(node => node.Reachability != "reachable").Select(node => node.NodeName).ToList();
        var wanted = (hosts.Count / 2) + 1 - (hosts.Count - silent.Count);
        return wanted <= 0 || silent.Count == 0
            ? new CliFailure(ExitCode.NotServing, $"{status.NodeName} does not serve", "it starts, leaves, or waits for a view: ask again, and look into its log if it stays so")
            : new CliFailure(
                ExitCode.NotServing,
                $"{status.NodeName} does not serve: of the {hosts.Count} hosts of its view {string.Join(" and ", silent)} do not answer",
                $"start {(wanted == silent.Count ? "what does not run" : $"{wanted} of them")} again, "
                + "but no machine that you have given up. "
                + $"Do not stop {status.NodeName}: it may be the last that has the content. If they run, repair the network. "
                + $"Only if they are switched off for good: checkpoint force {string.Join(' ', silent)}");
    }

    /// <param name="slow">A restart would end the probation of such a host, so it gets other advice.</param>
    private static CliFailure HostsMissing(HostCount hosts, int expected, IReadOnlyList<SessionProtocol.MissingRow> missing, Alarm? slow)
    {
        var names = missing.Select(host => host.NodeName).ToList();
        return new CliFailure(
            ExitCode.HostsMissing,
            $"{hosts} are there, {expected} were expected{(names.Count > 0 ? $"; missing: {string.Join(", ", names)}" : "")}",
            slow is not null && names.Count <= 1 ? slow.Advice
            : names.Count > 0 ? MissingHosts.AdviceFor(names)
            : "start the others, but no machine that you have given up. If they run, see their logs");
    }
}
