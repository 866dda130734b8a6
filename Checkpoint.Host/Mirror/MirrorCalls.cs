using Checkpoint.Actors.Content;
using Checkpoint.Actors.Mirror;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.MirrorProtocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Mirror;

/// <summary>Answers one client of a mirror's socket from the last saved round.</summary>
internal sealed class MirrorCalls(string name, MirrorMachine machine, MirrorFollower follower, HostFinder hosts) : IDisposable
{
    private readonly MoveRecorder _moves = new(name, machine);
    private SnapshotDump? _dump;

    /// <summary>It pins a checkpoint's blocks for an export.</summary>
    public bool HoldsSnapshot => _dump is not null;

    /// <summary>An empty list would pass for a backup of an empty cluster.</summary>
    private SavedContent Saved => machine.Cluster == Guid.Empty
        ? throw new CheckpointException(AisStatus.BadOperation, $"the mirror {name} has not saved a round yet")
        : machine.Saved;

    public Answer AnswerTo(Request request)
    {
        try
        {
            return new(request.Id, AisStatus.Ok, Body: ResultOf(request));
        }
        catch (CheckpointException refused)
        {
            return new(request.Id, refused.Status, refused.Reason, refused.ErroneousIndex);
        }
        catch (Exception e) when (HostSession.Ends(e) || e is UnauthorizedAccessException)
        {
            return new(request.Id, AisStatus.FailedOperation, e.Message);
        }
    }

    public void Dispose()
    {
        _dump?.Dispose();
        _dump = null;
    }

    private Result? ResultOf(Request request) => request.Command switch
    {
        GetMirrors => follower.Status,
        GetNodeStatus => new NodeStatus(name, NoHost, 0, Serving: true, "", JournalAway: false, [], [], Saved.Count, Footprint(), 0),
        GetNodeHosts => new NodeHosts(HostProtocol.Version, []),
        GetNodeLoss => new NodeLoss(null),
        ListCheckpoints => List(),
        ListVersion3Checkpoints => new CheckpointList([]),
        ReadSnapshot read => NextChunk(read),
        ReadStale read => Read(read),
        PreparePromotion => Prepare(request),
        GetPreparation => follower.Preparation ?? throw new CheckpointException(AisStatus.NotExist, "the mirror knows of no last round"),
        RecordMove record => AtFirstSite(session => _moves.Record(session, record.Move, roundTime: null)),
        UndoMove => follower.Report.IsPromoted ? follower.Status : AtFirstSite(_moves.Undo),
        BeginPromotion begin => Promote(Promotion.Begun, begin),
        GetImporters => new KnownImporters(follower.Importers),
        EndPromotion => Promote(Promotion.Done),
        _ => throw new CheckpointException(AisStatus.NotSupported, $"{name} is a mirror, which answers only status, list, export and stale reads"),
    };

    /// <summary>The saved size is only an upper limit, by which the copy of a full cluster would not fit into an equal one.</summary>
    private long Footprint() => Saved.States.Sum(state =>
    {
        using var checkpoint = Saved.Open(state.Incarnation);
        return checkpoint?.CountFootprint() ?? 0;
    });

    private CheckpointList List()
    {
        List<CheckpointRow> rows = [];
        foreach (var state in Saved.States.OrderBy(state => $"{state.Name}", StringComparer.Ordinal))
        {
            using var checkpoint = Saved.Open(state.Incarnation);
            if (checkpoint?.Count() is { } totals)
                rows.Add(new(state.Name, state.Incarnation, Unlinked: false, state.Attributes.Flags, totals.Count, totals.Bytes, "-", SetAside: false));
        }

        return new(rows);
    }

    private SnapshotChunk NextChunk(ReadSnapshot read)
    {
        if (read.Chunk == 0)
        {
            Dispose();
            using var checkpoint = Saved.Open(read.Incarnation) ?? throw new CheckpointException(AisStatus.NotExist, "the checkpoint is gone");
            _dump = checkpoint.Dump();
        }

        if (_dump?.Chunks != read.Chunk)
            throw new CheckpointException(AisStatus.InvalidParam, $"chunk {read.Chunk} is not the next one of this session's snapshot");
        var bytes = _dump.Next();
        if (_dump.IsDone)
            Dispose();
        return new(bytes, IsLast: !HoldsSnapshot);
    }

    private StaleSection Read(ReadStale read)
    {
        using var checkpoint = Saved.Open(read.Name) ?? throw new CheckpointException(AisStatus.NotExist, $"this mirror has no checkpoint {read.Name}");
        if (checkpoint.Outline(read.Section) is not { } section)
            throw new CheckpointException(AisStatus.NotExist, $"section {read.Section} does not exist", erroneousIndex: 0);
        if (section.IsCorrupted)
            throw new CheckpointException(AisStatus.NotExist, ContentCheck.CorruptedReason(read.Section), erroneousIndex: 0);
        if (section.Size > ContentLimits.SectionSizeMaxBytes)
            throw new CheckpointException(AisStatus.NoResources, ContentCheck.LargeReason(read.Section, section.Size));
        var head = new SectionHead(section.Sequence, section.ExpirationTime, section.LastUpdate);
        return new(checkpoint.State.Incarnation, head, checkpoint.Read(read.Section, (int)section.Size));
    }

    private PromotionPrepared Prepare(Request request)
    {
        using var session = hosts.OpenAny();
        if (((NodeMirrors)session.Call(new GetMirrors())!).Cluster != machine.Cluster)
            throw new IOException($"{session.Address} is of another cluster");
        var answer = (PromotionPrepared)session.Call(request.Command, request.Budget)!;
        follower.OnPrepared(answer);
        return answer;
    }

    private MirrorStatus AtFirstSite(Action<HostSession> work)
    {
        using var session = hosts.OpenAny();
        work(session);
        return follower.Status;
    }

    private MirrorStatus Promote(Promotion stage, BeginPromotion? begin = null)
    {
        follower.Promote(stage, begin);
        return follower.Status;
    }
}
