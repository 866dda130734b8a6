using System.Globalization;

namespace Checkpoint.Protocol;

internal enum MirrorState : byte
{
    /// <summary>It has saved a round of its present join.</summary>
    Following,

    /// <summary>The first round of its join is on its way.</summary>
    Copying,
    Disconnected,
    OutOfMemory,
    DiskFailing,
    OtherCluster,
    Promoting,
    Promoted,
}

/// <summary>What a mirror says of itself, at its own site and in its section of <see cref="Checkpoint"/>.</summary>
/// <param name="Detail">The error, or the progress of a round; it may be empty.</param>
/// <param name="Sender">The node name of its last sender; empty before the first.</param>
/// <param name="Lag">Nanoseconds since its saved round began; without one, since the mirror started.</param>
internal sealed record MirrorReport(string Name, MirrorState State, string Detail, string Sender, bool HasRound, long Lag, long LagMax)
{
    /// <summary>Every report has this size, so that a full cluster still takes the next one.</summary>
    public const int SectionBytes = 2048;

    public const int CountMax = 16;

    /// <summary>It belongs to the service, and is saved, but neither mirrored nor exported.</summary>
    public static readonly CheckpointName Checkpoint = new("safCkpt=checkpoint-mirrors");

    public static readonly CreationAttributes Attributes =
        new(CreationFlags.WriteAllReplicas, CountMax * SectionBytes, AisTime.End, CountMax, SectionBytes, 64);

    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>At a host: the mirror no longer reports. It is not encoded.</summary>
    public bool IsOverdue { get; private init; }

    public bool IsPromoted => State is MirrorState.Promoting or MirrorState.Promoted;

    public string StateName => State switch
    {
        MirrorState.OutOfMemory => "out-of-memory",
        MirrorState.DiskFailing => "disk-failing",
        MirrorState.OtherCluster => "other-cluster",
        _ => State.ToString().ToLowerInvariant(),
    };

    public double LagSeconds => Lag / (double)AisTime.NanosecondsPerSecond;

    /// <summary>It lacks the detail, which may name a checkpoint.</summary>
    public string Summary => State switch
    {
        MirrorState.Following => $"{LagText}, sent by {Sender}",
        MirrorState.Copying => $"{LagText}, copying from {Sender}",
        MirrorState.OutOfMemory => $"{LagText}, for lack of memory",
        MirrorState.DiskFailing => $"{LagText}, because its disk fails",
        MirrorState.OtherCluster => "it keeps the copy of another cluster, and does not follow",
        MirrorState.Promoting => "its promotion has begun, and it no longer follows",
        MirrorState.Promoted => "promoted, so another cluster goes on with its content",
        _ => $"{LagText}, not connected",
    };

    public string Text => $"mirror {Name}: {Summary}{(Detail.Length > 0 ? $" ({Detail})" : "")}";

    public Alarm? Alarm => IsPromoted || State == MirrorState.OtherCluster || Lag > LagMax
        ? new(IsPromoted ? Alarm.MirrorPromoted : Alarm.MirrorBehind, Text, Advice, []) { Subject = Name, PublicText = $"mirror {Name}: {Summary}" }
        : null;

    public string Advice => State switch
    {
        MirrorState.Following => "the link or the mirror's disk is too slow for these writes: check both, or raise checkpoint.mirror.lag-max",
        MirrorState.Copying => "wait for the copy. If it makes no progress, check the link and the mirror's disk",
        MirrorState.OutOfMemory => "give the mirror and the hosts room for twice the content; a mirror takes at most 8 GiB",
        MirrorState.DiskFailing => "make room on the mirror's disk, or repair it",
        MirrorState.OtherCluster => "export or promote its copy, which may be the last one. To follow these hosts, give it an empty data directory",
        MirrorState.Promoting or MirrorState.Promoted => "let programs use only one of the two sites, because nothing is merged. "
            + $"If that is the mirrored cluster, stop the mirror and run 'checkpoint drain {Name}' there",
        _ => $"check that the mirror runs, its link, and 'checkpoint mirror status' there. If it is gone for good: checkpoint drain {Name}",
    };

    private string LagText => HasRound ? string.Create(CultureInfo.InvariantCulture, $"{LagSeconds:0.0} s behind") : "no copy yet";

    /// <summary>What a host knows from a report of this age.</summary>
    public MirrorReport After(long age)
    {
        var older = this with { Lag = Saturating.Add(Lag, Math.Max(0, age)), IsOverdue = age > AisTime.FromTimeSpan(4 * Interval) };
        return older.IsOverdue && !IsPromoted ? older with { State = MirrorState.Disconnected, Detail = "it sends no reports" } : older;
    }
}
