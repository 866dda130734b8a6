using System.IO.Hashing;
using Checkpoint.Actors.Content;
using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Mirror;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Simulation;

/// <summary>The first site as a sender sees it: real tables, which change between any two of its questions.</summary>
internal sealed class SimSource(SimRandom random, ContentMemory memory) : IMirrorSource, IDisposable
{
    private static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 0, AisTime.End, 100_000, 1 << 20, 32);

    private readonly Dictionary<IncarnationId, (IncarnationState State, SectionTable Table)> _all = [];
    private readonly HashSet<IncarnationId> _changed = [];
    private long _count;

    public Guid Cluster { get; set; } = random.Guid();

    public bool IsBusy { get; set; }

    /// <summary>What each snapshot had.</summary>
    public Dictionary<(IncarnationId Id, long Sequence), ulong> Fingerprints { get; } = [];

    /// <summary>The checkpoints of which the sender has no sound replica, and whether that is so on every host.</summary>
    public Dictionary<IncarnationId, bool> Quarantined { get; } = [];

    /// <summary>The deletions that a host tells a returning mirror.</summary>
    public HashSet<IncarnationId> RecordedDeletions { get; } = [];

    public Dictionary<IncarnationId, long> Sequences => _all.ToDictionary(one => one.Key, one => one.Value.Table.Sequence);

    public static ulong FingerprintOf(IEnumerable<PartSnapshot> parts)
    {
        var bytes = new WireWriter();
        foreach (var part in parts)
            bytes.Bool(part.TryWriteSorted(bytes));
        return XxHash3.HashToUInt64(bytes.Written.Span);
    }

    public IReply List(bool wantsAll)
    {
        var ends = Sequences.Where(one => wantsAll || _changed.Contains(one.Key)).ToDictionary();
        var list = new MirroredList(0, ends, wantsAll ? null : [.. _changed.Except(ends.Keys)]);
        _changed.Clear();
        return list;
    }

    public QueryAnswer[] Query(IncarnationId[] ids, QueryBody body) => Array.ConvertAll(ids, id => Answer(id, body));

    public IncarnationId Create()
    {
        _count++;
        var id = new IncarnationId(random.Guid());
        _all[id] = (IncarnationState.Of(id, $"c{_count}", Attributes, new("", 0), _count), new(Attributes, 0, memory));
        _changed.Add(id);
        return id;
    }

    public void Delete(IncarnationId id)
    {
        _all[id].Table.Release();
        _all.Remove(id);
        _changed.Add(id);
    }

    /// <param name="losesAll">The store has the checkpoint only as it was created, and its sequence numbers jump as on a host.</param>
    public void Restore(IncarnationId id, bool losesAll = false)
    {
        _count++;
        var (state, table) = _all[id];
        if (losesAll)
        {
            table.Release();
            table = new(Attributes, 0, memory);
            table.Apply(new ContentOp.CreateSection("after", AisTime.End, default), Protocol.Sequences.FirstOfView(_count), wallTime: 0);
        }

        _all[id] = (state with { RestoredAt = _count }, table);
    }

    public void Set(IncarnationId id, SectionId section, byte[] data) =>
        Apply(id, _all[id].Table.Outline(section) is null ? new ContentOp.CreateSection(section, AisTime.End, data) : new ContentOp.Overwrite(section, data));

    /// <summary>Tables grow and shrink in bursts, so that their parts are split and merged.</summary>
    public void Change()
    {
        var id = _all.Count == 0 || (_all.Count < 4 && random.Chance(0.1)) ? Create() : random.Pick([.. _all.Keys]);
        if (random.Chance(0.02))
        {
            Delete(id);
            return;
        }

        var shrinks = random.Chance(0.3);
        for (var count = random.Pick([1, 1, 3, shrinks ? 80 : 30]); count > 0; count--)
        {
            var section = new SectionId($"s{random.Below(40)}");
            var size = _all[id].Table.Outline(section)?.Size;
            if (shrinks && size is not null)
                Apply(id, new ContentOp.DeleteSection(section));
            else if (size is not null && random.Chance(0.5))
                Apply(id, new ContentOp.Write([new(section, random.Between(0, size.Value + 300), BytesOf(8))]));
            else if (!shrinks)
                Set(id, section, BytesOf(random.Below(random.Chance(0.01) ? 20_000 : 600)));
        }
    }

    public void Dispose() => _all.Keys.ToList().ForEach(Delete);

    private static QueryAnswer Refusal(AisStatus status) => new(0, new QueryResult.Refused(status, $"{status}"));

    private QueryAnswer Answer(IncarnationId id, QueryBody body)
    {
        if (IsBusy && random.Chance(0.2))
            Change();
        if (!_all.TryGetValue(id, out var one))
            return Refusal(AisStatus.NotExist);
        if (body is not TakeSnapshot)
            return Refusal(Quarantined[id] ? AisStatus.Library : AisStatus.Ok);
        if (Quarantined.ContainsKey(id))
            return Refusal(AisStatus.BadOperation);
        var snapshot = one.Table.Snapshot();
        Fingerprints[(id, snapshot.Sequence)] = FingerprintOf(snapshot.Parts);
        return new(0, new SnapshotTaken(one.State, snapshot));
    }

    /// <summary>Few values, so that parts of a changed section often stay the same.</summary>
    private byte[] BytesOf(int length) => [.. Enumerable.Repeat((byte)random.Below(3), length)];

    private void Apply(IncarnationId id, ContentOp op)
    {
        var table = _all[id].Table;
        table.Apply(op, table.Sequence + 1, wallTime: 0);
        _changed.Add(id);
    }
}
