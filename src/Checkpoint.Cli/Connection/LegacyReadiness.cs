using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Cli.Connection;

/// <summary>
/// Judges the hosts through one of release 0.3, which cannot say who is ready. A comparison of replicas shows who has each checkpoint in
/// memory. Only a host itself knows how far its store is, so each one is asked.
/// </summary>
internal sealed class LegacyReadiness(Invocation invocation, NodeStatus status, bool hasStores)
{
    /// <summary>Several times the interval between the commits of a store.</summary>
    private static readonly TimeSpan CommitTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly TimeProvider _clock = invocation.Terminal.Clock;

    public async Task<NodeHosts> JudgeAsync(CancellationToken cancel)
    {
        var nodes = status.Nodes.Where(node => node is { InView: true, Reachability: "reachable", MemberStatus: "Up" }).ToList();
        var reports = nodes.ConvertAll(node =>
            new HostReport(node.Host, node.Host == status.Host ? HostRelease.Implied : null, HostReadiness.Ready));
        await using var link = await (invocation with { Budget = invocation.Budget.ForEach() }).ConnectAsync(cancel);
        try
        {
            foreach (var checkpoint in (await link.AskAsync<CheckpointList>(new ListCheckpoints(), cancel)).Rows)
                if (await link.CompareAsync(checkpoint.Incarnation, cancel) is { Replicas: var replicas })
                    reports = [.. reports.Zip(nodes, (report, node) => Add(report, ReplicaOf(node, replicas)))];

            var comparedAt = _clock.GetTimestamp();
            foreach (var (index, report) in reports.Index().Where(one => hasStores && one.Item.Readiness == HostReadiness.Ready).ToList())
                reports[index] = report with { Readiness = await JudgeStoreAsync(link, report.Host, comparedAt, cancel) };

            var isSameView = (await link.AskAsync<NodeStatus>(new GetNodeStatus(), cancel)).ViewNumber == status.ViewNumber;
            return new(HostProtocol.Implied, isSameView ? reports : []);
        }
        catch (CheckpointException refused)
        {
            Note($"the replicas could not be compared: {refused.Reason}");
            return new(HostProtocol.Implied, []);
        }
    }

    private static HostReport Add(HostReport report, ComparedReplica? replica) => replica switch
    {
        null => report with { Readiness = HostReadiness.CatchingUp, CheckpointsLeft = report.CheckpointsLeft + 1 },
        { Digest: null } => report with { Readiness = HostReadiness.Quarantined },
        _ => report with { BytesCopied = report.BytesCopied + replica.Bytes },
    };

    /// <summary>A comparison knows hosts only by name, so hosts with the same name count only if all of them have a replica.</summary>
    private ComparedReplica? ReplicaOf(NodeRow node, IReadOnlyList<ComparedReplica> replicas)
    {
        var named = replicas.Where(replica => replica.NodeName == node.NodeName).OrderBy(replica => replica.Digest is not null).ToList();
        return named.Count < status.Nodes.Count(other => other.InView && other.NodeName == node.NodeName) ? null : named[0];
    }

    private async Task<HostReadiness> JudgeStoreAsync(HostLink link, HostId host, long comparedAt, CancellationToken cancel)
    {
        if (host == status.Host)
            return await JudgeOwnStoreAsync(link, host, comparedAt, cancel);
        try
        {
            var place = EndpointPlace.Of(host.Address, "a host of the view", invocation.Host.Proof with { ServerName = "" });
            await using var direct = await HostLink.ConnectAsync([place], invocation.Start, invocation.Budget.ForEach(), _clock, cancel);
            return await JudgeOwnStoreAsync(direct, host, comparedAt, cancel);
        }
        catch (CliFailure failure)
        {
            Note($"{status.NodeName} runs release 0.3, and knows only its own store. Ask an upgraded host, or use --host with "
                + $"--certificate or --secret-file, so that each host can be asked: {failure.Message}");
            return HostReadiness.Unknown;
        }
    }

    /// <summary>The store has what was compared once its oldest unsaved change is younger than the comparison.</summary>
    private async Task<HostReadiness> JudgeOwnStoreAsync(HostLink link, HostId host, long comparedAt, CancellationToken cancel)
    {
        if ((await link.AskAsync<NodeStatus>(new GetNodeStatus(), cancel)).Host != host)
            return HostReadiness.Unknown;
        while (true)
        {
            var elapsed = _clock.GetElapsedTime(comparedAt);
            if ((await link.AskAsync<NodeStore>(new GetNodeStore(), cancel)).Figures is not { IsFailing: false } store)
                return HostReadiness.StoreFailing;
            if (store.Lag <= AisTime.FromTimeSpan(elapsed))
                return HostReadiness.Ready;
            if (elapsed > CommitTimeout)
                return HostReadiness.Saving;
            await Task.Delay(PollInterval, _clock, cancel);
        }
    }

    private void Note(string text)
    {
        if (!invocation.Json)
            invocation.Terminal.Error.WriteLine($"checkpoint: note: {text}");
    }
}
