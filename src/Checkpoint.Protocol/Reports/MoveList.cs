namespace Checkpoint.Protocol;

/// <summary>All <see cref="MoveRecord"/>s of a cluster. A name has moved to a peer if the newest record that selects it says so.</summary>
internal sealed class MoveList
{
    public static readonly MoveList Empty = new([]);

    private readonly List<MoveRecord> _moves;

    public MoveList(IEnumerable<MoveRecord> records)
    {
        Records = [.. records];
        _moves = [.. Records.Where(record => record.Mirror is not null && !IsOverridden(record, later => later.Covers(record.Names)))];
    }

    public IReadOnlyList<MoveRecord> Records { get; }

    /// <summary>The name of a mirror whose move still holds for some names; null if there is none.</summary>
    public string? Mirror => _moves.FirstOrDefault()?.Mirror;

    /// <summary>The moves that hold for a name, if a mirror would follow its checkpoint.</summary>
    public IEnumerable<MoveRecord> Of(CheckpointName name) => ServiceCheckpoints.TreatmentOf(name).IsMirrored
        ? _moves.Where(move => move.Names.Matches(name) && !IsOverridden(move, later => later.Matches(name)))
        : [];

    /// <summary>The time of a change that must come after all records, even if the clock has been set back.</summary>
    public long NextTime(long now) => Records.Select(record => Saturating.Add(record.ChangedAt, 1)).Append(now).Max();

    /// <summary>What returns from one cluster says nothing about a move to another, which may still serve those names.</summary>
    private bool IsOverridden(MoveRecord move, Func<NamePattern, bool> selects) =>
        Records.Any(other => other.At > move.At && other.Peer == move.Peer && selects(other.Names));
}
