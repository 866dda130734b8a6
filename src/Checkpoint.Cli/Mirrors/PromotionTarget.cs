using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Export;
using Checkpoint.Cli.Output;
using Checkpoint.Client;
using static Checkpoint.Protocol.MirrorProtocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Cli.Mirrors;

/// <summary>What a promotion changes at its target before the import.</summary>
/// <param name="Replaced">The checkpoints that have to be deleted.</param>
/// <param name="Obsolete">Those of them that had moved to the mirrored cluster, and were deleted there.</param>
/// <param name="Arriving">The names that are imported.</param>
internal sealed record TargetPlan(HashSet<CheckpointName> Replaced, List<CheckpointName> Obsolete, HashSet<CheckpointName> Arriving);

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

    /// <param name="earlier">Null in the first attempt.</param>
    /// <exception cref="CliFailure">It cannot take the copy.</exception>
    public async Task<TargetPlan> CheckAsync(
        MirrorStatus mirror, PromotionChoices choices, EarlierAttempts? earlier, CancellationToken cancel)
    {
        await CheckClusterAsync(mirror, cancel);
        var names = new NamePatterns(choices.Names);
        var copies = await mirrorLink.ListCurrentAsync(cancel);
        var wanted = copies.FindAll(row => names.Match(row.Name));
        var all = await link.ListCurrentAsync(cancel);
        var moves = await SiteMoves.ReadAsync(link, cancel);
        RequireNoThirdSite(moves, wanted, mirror.Cluster);
        var returning = await FindHandedOverAsync(moves, all.FindAll(row => names.Match(row.Name)), mirror.Cluster, cancel);

        // After a forced promotion, a checkpoint may be absent only because the mirror had not got it yet.
        var obsolete = all.IntersectBy(choices.IsForced ? [] : returning.Except(wanted.Select(row => row.Name)), row => row.Name).ToList();
        var present = all.IntersectBy(wanted.Select(row => row.Name), row => row.Name).Concat(obsolete).ToList();

        // A refused write to a new name leaves an empty checkpoint, which is no content of the target's own.
        var empty = present.Where(row => row.Sections == 0 && moves.Of(row.Name).Any(move => move.Peer == mirror.Cluster));
        var contested = wanted.ExceptBy(empty.Select(row => row.Name).Except(returning), row => row.Name).ToList();
        await new TargetContent(link, mirrorLink, choices, earlier).RequireReplaceableAsync(present, contested, [.. returning], cancel);
        var open = await OpenCheckpoints.FindAsync(link, present.Select(row => row.Name), skipsFollowed: false, clock, cancel);
        if (open.Count > 0)
            throw CliFailure.Refused(AisStatus.Busy, $"programs have these open at the target: {Names(open)}", "stop them, and the Redis clients");

        var status = await link.AskAsync<NodeStatus>(new GetNodeStatus(), cancel);
        var copy = await mirrorLink.AskAsync<NodeStatus>(new GetNodeStatus(), cancel);
        await RequireCountAsync(all.Count - present.Count + wanted.Count, cancel);
        RequireMemory(status, needed: ShareOf(copy.BytesUsed, wanted, copies), freed: ShareOf(status.BytesUsed, present, all));
        HashSet<CheckpointName> arriving = [.. wanted.Select(row => row.Name)];
        return new([.. present.Select(row => row.Name)], obsolete.ConvertAll(row => row.Name), arriving);
    }

    /// <summary>Call it after the backup. The cluster then takes writes to the selected names, even if they had moved away.</summary>
    /// <param name="source">The mirrored cluster.</param>
    /// <param name="names">Null for all.</param>
    public async Task ClearAsync(TargetPlan plan, Guid source, IReadOnlyList<NamePattern>? names, CancellationToken cancel)
    {
        foreach (var name in plan.Obsolete)
            await (await link.ForAsync(name, cancel)).CallAsync(client => client.UnlinkAsync(name, cancel), cancel);

        // Nothing can have moved away from a cluster without a mirror.
        var own = await link.AskAsync<NodeMirrors>(new GetMirrors(), cancel);
        if (own.Rows.Count > 0)
            await SiteMoves.ReleaseAsync(link, source, names ?? [NamePattern.All], cancel);
    }

    /// <summary>The sessions through which an import writes these names.</summary>
    public async Task<List<SessionId>> SessionsForAsync(IEnumerable<CheckpointName> names, CancellationToken cancel)
    {
        HashSet<SessionId> sessions = [link.Session];
        foreach (var name in names)
            sessions.Add((await link.ForAsync(name, cancel)).Session);
        return [.. sessions];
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

    private static void RequireNoThirdSite(MoveList moves, List<CheckpointRow> wanted, Guid source)
    {
        var elsewhere = wanted.Select(row => row.Name).ToLookup(name => moves.Of(name).FirstOrDefault(move => move.Peer != source)?.Mirror);
        if (elsewhere.FirstOrDefault(names => names.Key is not null) is { } moved)
        {
            throw CliFailure.Refused(
                AisStatus.Access,
                $"the target has moved {Names([.. moved])} to another cluster than the mirrored one; nothing was done",
                $"only if that cluster no longer takes writes to them, run 'checkpoint mirror forget {moved.Key}' at the target");
        }
    }

    /// <summary>A checkpoint that was created after the promoted copy was taken has never been at the other site.</summary>
    private async Task<List<CheckpointName>> FindHandedOverAsync(
        MoveList moves, List<CheckpointRow> rows, Guid source, CancellationToken cancel)
    {
        List<CheckpointName> names = [];
        foreach (var name in rows.Select(row => row.Name))
        {
            var move = moves.Of(name).FirstOrDefault(one => one.Peer == source);
            if (move is null || !await SiteMoves.IsSavedAsync(link, name, cancel))
                continue;
            var detail = await link.CallAsync(client => client.ShowAsync(name, cancel), cancel);
            if (detail.CreationTimestamp <= move.At)
                names.Add(name);
        }

        return names;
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
}
