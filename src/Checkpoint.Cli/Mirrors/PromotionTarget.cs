using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Export;
using Checkpoint.Cli.Output;
using Checkpoint.Client;
using static Checkpoint.Protocol.MirrorProtocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Cli.Mirrors;

/// <summary>The cluster that is to get a mirror's copy.</summary>
internal sealed class PromotionTarget(HostLink link, HostLink mirrorLink, TimeProvider clock)
{
    private const int NamesMax = 10;

    /// <summary>A planned promotion comes right after its round, so it waits out a small difference between the clocks.</summary>
    private static readonly TimeSpan SkewMax = TimeSpan.FromSeconds(5);

    /// <summary>The lag gives the first site's time only roughly, so a smaller lead of the target's clock is not reported.</summary>
    private static readonly TimeSpan LeadMax = TimeSpan.FromMinutes(1);

    /// <returns>Null unless the target's clock is ahead of the first site's.</returns>
    public async Task<string?> FindClockLeadAsync(CancellationToken cancel)
    {
        var own = await link.AskAsync<NodeMirrors>(new GetMirrors(), cancel);
        var mirror = await mirrorLink.AskAsync<MirrorStatus>(new GetMirrors(), cancel);
        var lead = AisTime.ToTimeSpan(Math.Max(0, own.Now - mirror.RoundTime - mirror.Report.Lag));
        return mirror.Report.HasRound && lead > LeadMax
            ? $"the target's clock is {lead.TotalSeconds:0} s ahead of the first site's, so sections expire early there"
            : null;
    }

    /// <returns>The checkpoints that have to be deleted first.</returns>
    /// <exception cref="CliFailure">It cannot take the copy.</exception>
    public async Task<List<CheckpointRow>> CheckAsync(MirrorStatus mirror, PromotionChoices choices, CancellationToken cancel)
    {
        await CheckClusterAsync(mirror, cancel);
        var names = new NamePatterns(choices.Names);
        var copies = await mirrorLink.ListCurrentAsync(cancel);
        var wanted = copies.FindAll(row => names.Match(row.Name));
        var all = await link.ListCurrentAsync(cancel);
        var present = all.IntersectBy(wanted.Select(row => row.Name), row => row.Name).ToList();
        var foreign = await ForeignAsync(present, mirror.PromotedAt, cancel);
        if (choices.Names.Length == 0)
            await RequireNoOwnContentAsync(wanted.IntersectBy(foreign, row => row.Name), cancel);
        if (foreign.Count > 0 && !choices.Replaces)
            throw CliFailure.Refused(AisStatus.Exist, $"the target has content in {Names(foreign)}", "add --replace, which saves it to a file first");
        var open = await OpenCheckpoints.FindAsync(link, present.Select(row => row.Name), clock, cancel);
        if (open.Count > 0)
            throw CliFailure.Refused(AisStatus.Busy, $"programs have these open at the target: {Names(open)}", "stop them, and the Redis clients");

        var status = await link.AskAsync<NodeStatus>(new GetNodeStatus(), cancel);
        var copy = await mirrorLink.AskAsync<NodeStatus>(new GetNodeStatus(), cancel);
        await RequireCountAsync(all.Count - present.Count + wanted.Count, cancel);
        RequireMemory(status, needed: ShareOf(copy.BytesUsed, wanted, copies), freed: ShareOf(status.BytesUsed, present, all));
        return present;
    }

    /// <summary>
    /// The numbers of leaders count from the creation of their checkpoint, which may be older here than at the first site. From this write
    /// on they count from the present time.
    /// </summary>
    public async Task RaiseFencingNumbersAsync(CancellationToken cancel)
    {
        if (await link.CallAsync(client => client.TryOpenAsync(ActiveNames.Checkpoint, OpenFlags.Write, cancel), cancel) is not SessionCheckpoint leaders)
            return;
        var raise = new Change(leaders.Id, new ContentOp.Set(ActiveNames.Floor, default, AisTime.End));
        await link.CallAsync(client => client.Calls.CallAsync(raise, cancel), cancel);
        await link.CloseAsync(leaders, cancel);
    }

    public static string Names(IReadOnlyCollection<CheckpointName> names) =>
        string.Join(", ", names.Take(NamesMax)) + (names.Count > NamesMax ? $" and {names.Count - NamesMax} more" : "");

    /// <summary>The memory of a single checkpoint is not reported, so some of them count with their share of the data.</summary>
    private static long ShareOf(long bytes, List<CheckpointRow> some, List<CheckpointRow> all) =>
        (long)(bytes * (some.Sum(row => row.UsedSize) / Math.Max(1.0, all.Sum(row => row.UsedSize))));

    private static void RequireMemory(NodeStatus status, long needed, long freed)
    {
        var room = Math.Max(0, status.BytesMax - MemoryReserve.Of(status.BytesMax) - status.BytesUsed + freed);
        if (needed > room)
        {
            throw CliFailure.Refused(
                AisStatus.NoResources,
                $"the copy needs {SizeText.Of(needed)}, and the target has room for {SizeText.Of(room)}",
                "raise checkpoint.replication.memory-max on its hosts");
        }
    }

    private async Task RequireCountAsync(int count, CancellationToken cancel)
    {
        var limits = await link.AskAsync<NodeLimits>(new GetNodeLimits(), cancel);
        var limit = limits.Rows.Single(row => row.Key == LimitRow.CheckpointsMax);
        if (count > limit.Effective)
        {
            throw CliFailure.Refused(
                AisStatus.NoResources,
                $"the target would have {count} checkpoints, and takes {limit.Effective}",
                $"raise {limit.Key} on its hosts");
        }
    }

    /// <summary>Two sites that mirror each other both have the names that have ever moved between them.</summary>
    private async Task RequireNoOwnContentAsync(IEnumerable<CheckpointRow> copies, CancellationToken cancel)
    {
        var content = new OwnContent(mirrorLink, link);
        List<CheckpointName> own = [];
        foreach (var copy in copies)
        {
            if (await content.IsNewerThanAsync(copy, cancel))
                own.Add(copy.Name);
        }

        if (own.Count > 0)
        {
            throw CliFailure.Refused(
                AisStatus.Exist,
                $"the target has content of its own in {Names(own)}, of which the mirror may have only a stale copy; nothing was done",
                "name all that the mirrored cluster has served, or '*' if that is everything: checkpoint mirror promote NAME... --replace. "
                + "A mirror is promoted only once");
        }
    }

    private async Task CheckClusterAsync(MirrorStatus mirror, CancellationToken cancel)
    {
        const string NameOne = "name a host of the second site with --socket or --host, and the mirror with --data";
        if (link.IsMirror)
            throw new CliFailure(ExitCode.Usage, $"the target {link.HostName} is a mirror", NameOne);
        await link.RequireProtocolAsync(cancel);
        var own = await link.AskAsync<NodeMirrors>(new GetMirrors(), cancel);
        if (own.Cluster == mirror.Cluster)
            throw new CliFailure(ExitCode.Usage, $"the target {link.HostName} is of the mirrored cluster itself", NameOne);
        var behind = AisTime.ToTimeSpan(Math.Max(0, mirror.RoundTime - own.Now));
        if (behind > SkewMax)
            throw CliFailure.Refused(
                AisStatus.BadOperation,
                $"the target's clock is {behind.TotalSeconds:0} s before the mirror's round, so fencing numbers would fall",
                "set its clock. If the first site's was wrong, wait that long, or export from the mirror and import");
        await Task.Delay(behind, clock, cancel);
    }

    /// <returns>Those with content, but for what an interrupted promotion has made.</returns>
    private async Task<List<CheckpointName>> ForeignAsync(List<CheckpointRow> present, long promotedAt, CancellationToken cancel)
    {
        List<CheckpointName> foreign = [];
        foreach (var row in present.Where(row => row.Sections > 1 || row.UsedSize > 0))
        {
            var detail = promotedAt == 0 ? null : await link.CallAsync(client => client.ShowAsync(row.Name, cancel), cancel);
            if (detail is null || detail.CreationTimestamp < promotedAt)
                foreign.Add(row.Name);
        }

        return foreign;
    }
}
