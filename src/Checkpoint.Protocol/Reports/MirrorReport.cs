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
/// <param name="LagMax">
/// Nanoseconds. A mirror with <see cref="Warnings"/> gives them here as a negative number. The format has no other place for them,
/// and hosts and mirrors of 0.10 use this one.
/// </param>
internal sealed record MirrorReport(string Name, MirrorState State, string Detail, string Sender, bool HasRound, long Lag, long LagMax)
{
    /// <summary>Every report has this size, so that a full cluster still takes the next one.</summary>
    public const int SectionBytes = 2048;

    public const int CountMax = 16;

    /// <summary>It belongs to the service.</summary>
    public static readonly CheckpointName Checkpoint = new("safCkpt=checkpoint-mirrors");

    public static readonly CreationAttributes Attributes =
        new(CreationFlags.WriteAllReplicas, CountMax * SectionBytes, AisTime.End, CountMax, SectionBytes, 64);

    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>A mirror whose last report is older than this has stopped, or is cut off.</summary>
    public static readonly TimeSpan AgeMax = 4 * Interval;

    /// <summary>At a host: the mirror no longer reports. It is not encoded.</summary>
    public bool IsOverdue { get; private init; }

    /// <summary>At a host: the cluster refuses writes to checkpoints that this mirror's promotion has moved. It is not encoded.</summary>
    public bool HasMoved { get; init; }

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
        MirrorState.Promoted when HasMoved => "promoted, so another cluster goes on with its content",
        MirrorState.Promoted => "promoted, so it no longer follows",
        _ => $"{LagText}, not connected",
    };

    public string Text => TextOf(Summary);

    public MirrorWarnings Warnings => LagMax < 0 && !IsPromoted ? (MirrorWarnings)(-LagMax) : MirrorWarnings.None;

    /// <summary>The lag of a mirror without a copy says nothing, because it begins anew with each start.</summary>
    public bool IsBehind => !IsPromoted && (!HasRound || State == MirrorState.OtherCluster || IsLagTooLong);

    public IEnumerable<Alarm> AlarmsAtHosts => AlarmsWith(AdviceAtHosts);

    public IEnumerable<Alarm> AlarmsAtMirror => AlarmsWith(AdviceAtMirror);

    /// <summary>This is read at the second site, and perhaps when the first one is lost.</summary>
    public string AdviceAtMirror => State switch
    {
        MirrorState.Following => "the link or the mirror's disk is too slow for these writes: check both, or raise checkpoint.mirror.lag-max",
        MirrorState.Copying => "wait for the copy. If it makes no progress, check the link and the mirror's disk",
        MirrorState.OutOfMemory => "give the mirror and the hosts room for twice the content; a mirror takes at most 8 GiB",
        MirrorState.DiskFailing =>
            "make room on the mirror's disk, or repair it. If its files are gone, export its copy before you restart it",
        MirrorState.OtherCluster => "export or promote its copy, which may be the last one. "
            + "Only then, to follow these hosts, give it an empty data directory",
        MirrorState.Promoting => "repeat the promotion with the same options. It refuses if programs have written at the second site since",
        MirrorState.Promoted => "let programs use only one of the two sites, because nothing is merged",
        _ when HasRound => "check the link, the mirror's certificate and the first site. "
            + "Only if that site is lost, and stays switched off: checkpoint mirror promote --force",
        _ => "check the link, the mirror's certificate and the first site",
    };

    /// <summary>It never names <c>drain</c>, because a host may have the mirror's name.</summary>
    private string AdviceAtHosts => State switch
    {
        MirrorState.Promoted when HasMoved => "use the other site, or promote back. "
            + $"Only if no other site goes on with the content, stop the mirror, and then: checkpoint mirror forget {Name}",
        MirrorState.Promoted => $"{AdviceAtMirror}. "
            + $"If that is this site, as after a promotion back, stop the mirror, and then: checkpoint mirror forget {Name}",
        MirrorState.Following or MirrorState.Copying or MirrorState.OutOfMemory or MirrorState.DiskFailing or MirrorState.OtherCluster
            or MirrorState.Promoting => AdviceAtMirror,
        _ => $"check that the mirror runs, its link and its log. If it is gone for good: checkpoint mirror forget {Name}",
    };

    private bool IsLagTooLong => LagMax < 0 ? IsOverdue || Warnings.HasFlag(MirrorWarnings.Lags) : Lag > LagMax;

    private string LagText => HasRound ? string.Create(CultureInfo.InvariantCulture, $"{LagSeconds:0.0} s behind") : "no copy yet";

    /// <summary>What a host knows from a report of this age.</summary>
    public MirrorReport After(long age)
    {
        var older = this with { Lag = Saturating.Add(Lag, Math.Max(0, age)), IsOverdue = age > AisTime.FromTimeSpan(AgeMax) };
        return older.IsOverdue && !IsPromoted ? older with { State = MirrorState.Disconnected, Detail = "it sends no reports" } : older;
    }

    private IEnumerable<Alarm> AlarmsWith(string advice)
    {
        if (IsPromoted || IsBehind)
            yield return AlarmOf(IsPromoted ? Alarm.MirrorPromoted : Alarm.MirrorBehind, Summary, advice);
        if (HasMoved && !IsPromoted)
        {
            yield return AlarmOf(
                Alarm.MirrorPromoted,
                "its promotion has moved checkpoints, and this site takes no write to them",
                "use the other site, or repeat a promotion that was interrupted. "
                + $"Only if no other site goes on with them, stop the mirror, and then: checkpoint mirror forget {Name}");
        }

        if (Warnings.HasFlag(MirrorWarnings.KeepsExports))
        {
            yield return AlarmOf(
                Alarm.MirrorKept,
                "it keeps an export of checkpoints that the cluster has lost, deleted or restored",
                "that file may be their last copy: move it out of the mirror's directory. "
                + "'checkpoint import FILE --list' shows what it has");
        }

        if (Warnings.HasFlag(MirrorWarnings.ExportsAreFull))
        {
            yield return AlarmOf(
                Alarm.MirrorKeptFull,
                "its exports have reached their bound, so it keeps nothing of what the cluster loses next",
                "move them out of the mirror's directory, or raise checkpoint.mirror.kept-max");
        }

        if (Warnings.HasFlag(MirrorWarnings.CertificateEnds))
        {
            yield return AlarmOf(
                Alarm.CertificateExpiring,
                "its certificate is due for renewal",
                "renew it, as with 'checkpoint cluster renew' and 'cluster install': the mirror reads the new files by itself");
        }
    }

    private Alarm AlarmOf(string kind, string summary, string advice) => new(kind, TextOf(summary), advice, [])
    {
        Subject = Name,
        PublicText = $"mirror {Name}: {summary}",
    };

    private string TextOf(string summary) => $"mirror {Name}: {summary}{(Detail.Length > 0 ? $" ({Detail})" : "")}";
}
