using System.Globalization;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Output;
using Checkpoint.Cli.Views;

namespace Checkpoint.Cli.Hosts;

/// <summary>What the host of this machine says of itself and of the others, when it runs.</summary>
public static class RunningHost
{
    /// <summary>A finding fails <c>doctor</c>, and a loss cannot be repaired: after a day only <c>status</c> shows it.</summary>
    private const long LossIsNewsFor = 24 * 3600 * AisTime.NanosecondsPerSecond;

    private const string LossAdvice = "restore them with 'checkpoint import FILE NAME...' if you have an export. "
        + "A mirror keeps one, and 'checkpoint mirror status' there names it. "
        + "Stop hosts one at a time. This finding ends after 24 hours";

    /// <returns>Null when none answers.</returns>
    public static async Task<IReadOnlyList<Finding>?> LookAsync(Invocation invocation, CancellationToken cancel)
    {
        HostLink link;
        try
        {
            link = await invocation.ConnectAsync(cancel);
        }
        catch (CliFailure refused) when (refused.ExitCode is ExitCode.NotPermitted or ExitCode.Refused)
        {
            return [new Finding(refused.Message, refused.Next ?? "")];
        }
        catch (CliFailure nobody) when (nobody.ExitCode == ExitCode.Unreachable)
        {
            return null;
        }

        await using (link)
            return await (link.IsMirror ? LookAtMirrorAsync(link, cancel) : LookAsync(link, invocation.Terminal.Clock, cancel));
    }

    private static async Task<IReadOnlyList<Finding>> LookAtMirrorAsync(HostLink link, CancellationToken cancel)
    {
        var report = (await link.AskAsync<MirrorProtocol.MirrorStatus>(new MirrorProtocol.GetMirrors(), cancel)).Report;
        List<Finding> findings = [.. report.AlarmsAtMirror.Select(alarm => new Finding(alarm.What, alarm.Advice))];
        if (report is { State: not MirrorState.Following, IsBehind: false, IsPromoted: false })
            findings.Add(new(report.Text, report.AdviceAtMirror));
        return findings;
    }

    private static async Task<IReadOnlyList<Finding>> LookAsync(HostLink link, TimeProvider clock, CancellationToken cancel)
    {
        List<Finding> findings = [];
        var status = await link.AskAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel);
        if (!status.Serving)
            findings.Add(new($"{status.NodeName} runs and does not serve", "'checkpoint status' shows what it is waiting for"));
        var alarms = await link.AskAsync<SessionProtocol.NodeAlarms>(new SessionProtocol.GetNodeAlarms(), cancel);
        if (status.JournalAway && !alarms.Rows.Any(alarm => alarm.Kind == Alarm.JournalWithoutQuorum))
            findings.Add(new(
                "the journal does not answer: nothing can be created or unlinked",
                "check its server, or the disk of its file"));
        var clocks = await link.AskAsync<SessionProtocol.NodeClocks>(new SessionProtocol.GetNodeClocks(), cancel);
        if (new ClocksView(status.Host, clocks.Rows).Warning is { } apart)
            findings.Add(new($"the clocks of the hosts are {apart}", "run chrony or another NTP client on every machine; 'checkpoint status' shows whose clock it is"));
        var limits = await link.AskAsync<SessionProtocol.NodeLimits>(new SessionProtocol.GetNodeLimits(), cancel);
        findings.AddRange(limits.Rows.Where(limit => limit.Effective < limit.Configured).Select(limit => new Finding(
            string.Create(CultureInfo.InvariantCulture, $"{limit.Key} is lowered from its default {limit.Configured} to {limit.Effective}: {limit.Bound}"),
            "raise that limit (systemd: LimitNOFILE=, TasksMax=, MemoryMax=) and start the host again, or set the key to what can be had")
        {
            IsNote = true,
        }));
        var missing = await link.AskAsync<SessionProtocol.NodeMissing>(new SessionProtocol.GetNodeMissing(), cancel);
        findings.AddRange(missing.Rows.Select(host => new Finding(
            $"{host.NodeName} at {host.Host.Address} is missing since {DurationText.OfTime(host.Since)}",
            status.Serving ? MissingHosts.AdviceFor(host.NodeName) : "'checkpoint status' says what to do")));
        var losses = await link.AskAsync<SessionProtocol.NodeLoss>(new SessionProtocol.GetNodeLoss(), cancel);
        findings.AddRange(alarms.Rows
            .Where(alarm => alarm.Kind != Alarm.ClocksDiffer)
            .Select(alarm => new Finding(alarm.What, alarm.Advice)));
        if (losses.Last is { } loss && AisTime.Now(clock) - loss.FoundAt < LossIsNewsFor)
            findings.Add(new($"lost {LossView.TextOf(loss)}", LossAdvice));
        return findings;
    }
}
