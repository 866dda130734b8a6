using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Actors.Replication;

/// <content>What a sender needs of its host, and what the host knows of mirrors.</content>
public sealed partial class HostMachine
{
    private readonly MovedCheckpoints _moved;
    private readonly RecordedDeletions _deletions;

    private static bool IsMirrored(Replica? replica) =>
        replica is { IsSaved: true, IsJournal: false, State.Unlinked: false } && ServiceCheckpoints.TreatmentOf(replica.Name).IsMirrored;

    /// <summary>A host that may lack a checkpoint or a write must not answer, because the mirror would follow it.</summary>
    private IReply ListMirrored(ListMirrored list)
    {
        if (!Serves.IsServing)
            return new Done(list.Number, AisStatus.TryAgain, "no view serves");
        if (!_recovery.IsFullForAll)
            return new Done(list.Number, AisStatus.TryAgain, "it is catching up");

        var changed = list.WantsAll ? null : _replicas.Changed;
        _replicas.Changed = [];
        var candidates = changed?.Select(_replicas.Peek) ?? _replicas.All;
        var ends = candidates.Where(IsMirrored).ToDictionary(replica => replica!.Id, replica => replica!.Log.End);
        return new MirroredList(list.Number, ends, changed?.Except(ends.Keys).ToList());
    }

    private ContentResult? MoveRefusal(Replica replica, ContentOp op) => _moved.Refusal(replica, op, _recovery.IsRecovering);

    /// <summary>The cluster's own record of a promotion outlasts whatever the mirror reports later.</summary>
    private List<MirrorReport> MirrorReports()
    {
        var reports = WrittenReports();
        if (_moved.Mirror is not { } promoted)
            return reports;
        if (!reports.Exists(report => report.Name == promoted))
            reports.Add(new(promoted, MirrorState.Promoted, "", "", HasRound: true, Lag: 0, LagMax: 0));
        return reports.ConvertAll(report => report with { HasMoved = report.Name == promoted });
    }

    private List<MirrorReport> WrittenReports()
    {
        List<MirrorReport> reports = [];
        var replica = _replicas.Named(MirrorReport.Checkpoint).LastOrDefault(named => !named.State.Unlinked);
        if (replica is not { IsPublishing: false, Table: { Count: <= MirrorReport.CountMax } table })
            return reports;
        foreach (var id in table.Ids())
        {
            var section = table.Find(id.Bytes.Span);
            var bytes = new byte[Math.Min(section.Outline.Size, MirrorReport.SectionBytes)];
            section.CopyTo(0, bytes);
            if (MirrorCodec.FromSection(bytes) is { } report && id.Equals(new SectionId(report.Name)))
                reports.Add(report.After(_context.Wall + CorrectionOf(replica.OrdererHost) - section.Outline.LastUpdate));
        }

        return reports;
    }
}
