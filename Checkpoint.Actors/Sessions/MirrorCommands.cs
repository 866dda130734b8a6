using System.Collections.Concurrent;
using Akka.Actor;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;
using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>A host's answer to one command of <see cref="MirrorProtocol"/>.</summary>
/// <param name="closeUnused">Asks all hosts to close a checkpoint that they keep open for Redis clients who have gone.</param>
internal sealed class MirrorCommands(SessionSetup setup, AgentStatus status, long deadline, Action<CheckpointName> closeUnused)
{
    private const int AtOnce = 16;
    private const int NamesMax = 10;

    /// <summary>The hosts do not confirm a close, so only time tells an unused handle from a program's.</summary>
    private static readonly TimeSpan CloseTime = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ClosePause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(30);

    private long _number;
    private IReadOnlyList<NamePattern>? _chosen;

    private NodeServices Node => setup.Node;

    /// <exception cref="CheckpointException">It is refused.</exception>
    public async Task<MirrorResult> RunAsync(MirrorCommand command)
    {
        switch (command)
        {
            case JoinMirror join:
                return await Node.MirrorJoins.AcceptAsync(join).ConfigureAwait(false);
            case GetMirrors:
                var cluster = Node.Machine?.LastStartedView?.Cluster ?? Guid.Empty;
                return new NodeMirrors(cluster, AisTime.Now(Node.Clock), CountNotMirrored(status), status.Mirrors);
            case PreparePromotion prepare:
                _chosen = prepare.Names;
                await PreparePromotionAsync().ConfigureAwait(false);
                return await DescribeWritesAsync().ConfigureAwait(false);
            case GetWrites:
                return new CheckpointWrites(status.Incarnations.LastOrDefault(held => !held.Unlinked)?.Writes ?? WriteHistory.Unknown);
            case FindDeletions find:
                var reply = await Node.Agent.Ask<IReply>(new ListDeleted(0, find.Checkpoints), AskLimit).ConfigureAwait(false);
                var list = reply as DeletedList ?? throw new CheckpointException(reply.Status, reply.Reason);
                return new KnownDeletions(list.Deleted);
            default:
                throw new CheckpointException(AisStatus.NotSupported, $"{Node.NodeName} is a host, and no mirror");
        }
    }

    private static IEnumerable<IncarnationStatus> OfUsers(AgentStatus all) =>
        all.Incarnations.Where(held => !held.Unlinked && ServiceCheckpoints.TreatmentOf(held.Name).IsMirrored);

    private static int CountNotMirrored(AgentStatus all) => OfUsers(all).Count(held => held.Level == SaveLevel.Memory);

    private static bool HasShortRetention(IncarnationStatus held) => held.RetentionDuration < SessionProtocol.CloseUnused.RetentionMin;

    /// <summary>A checkpoint may have gone meanwhile, or may lack an active replica; neither has a write left to wait for.</summary>
    private static void Require(AisStatus answer, string? reason)
    {
        if (answer is not (AisStatus.Ok or AisStatus.NotExist))
            throw new CheckpointException(answer, reason);
    }

    private IEnumerable<IncarnationStatus> Chosen(AgentStatus all) =>
        OfUsers(all).Where(held => _chosen is null || _chosen.Any(pattern => pattern.Matches(held.Name)));

    private List<IncarnationStatus> Mirrored(AgentStatus all) => [.. Chosen(all).Where(held => held.Level != SaveLevel.Memory)];

    private async Task PreparePromotionAsync()
    {
        if (!status.Serving)
            throw new CheckpointException(AisStatus.TryAgain, $"{Node.NodeName} does not serve");
        var mirrored = Mirrored(status);
        var open = await OpenOnesAsync(mirrored).ConfigureAwait(false);
        var began = Node.Clock.GetTimestamp();
        while (open.Count > 0 && Node.Clock.GetElapsedTime(began) < CloseTime)
        {
            foreach (var held in open.Where(held => !HasShortRetention(held)))
                closeUnused(held.Name);
            await Task.Delay(ClosePause, Node.Clock).ConfigureAwait(false);
            open = await OpenOnesAsync(open).ConfigureAwait(false);
        }

        if (open.Count > 0)
        {
            var names = string.Join(", ", open.Select(held => $"{held.Name}").Order(StringComparer.Ordinal).Take(NamesMax));
            var idle = open.Find(HasShortRetention) is { } brief
                ? $". If only Redis clients have used {brief.Name}, the hosts hold it for its short retention: raise that to 10m or more"
                : "";
            throw new CheckpointException(
                AisStatus.Busy, $"programs have {open.Count} of the mirrored checkpoints open, such as {names}{idle}");
        }

        foreach (var held in mirrored.Where(held => !held.Attributes.Flags.IsSynchronous() && !held.IsSetAside))
        {
            var answer = await Node.Agent.Ask<IReply>(new Query(0, held.Incarnation, new QueryBody.Synchronize(), deadline), AskLimit).ConfigureAwait(false);
            Require(answer.Status, answer.Reason);
        }
    }

    /// <summary>The first status lacks the writes that have arrived during the preparation.</summary>
    private async Task<PromotionPrepared> DescribeWritesAsync()
    {
        var present = await Node.Agent.Ask<AgentStatus>(new GetAgentStatus(0, true, null), AskLimit).ConfigureAwait(false);
        var writtenAt = Mirrored(present).Select(held => held.WrittenAt).DefaultIfEmpty().Max();
        return new(Node.Self, writtenAt, Chosen(present).Count(held => held.Level == SaveLevel.Memory));
    }

    private async Task<List<IncarnationStatus>> OpenOnesAsync(List<IncarnationStatus> candidates)
    {
        ConcurrentBag<IncarnationStatus> open = [];
        var asker = new SessionId(Guid.NewGuid());
        await Parallel.ForEachAsync(candidates, new ParallelOptions { MaxDegreeOfParallelism = AtOnce }, async (held, cancel) =>
        {
            var describe = new CheckpointProtocol.Describe(held.Name, (ulong)Interlocked.Increment(ref _number), deadline) { Asker = asker };
            var reply = await Node.Checkpoints.Ask<CheckpointProtocol.IReply>(describe, AskLimit, cancel).ConfigureAwait(false);
            Require(reply.Status, (reply as CheckpointProtocol.Refused)?.Reason);
            if (reply is CheckpointProtocol.Described { Openers.Count: > 0 })
                open.Add(held);
        }).ConfigureAwait(false);
        return [.. open];
    }
}
