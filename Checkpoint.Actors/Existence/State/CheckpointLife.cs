using Checkpoint.Actors.Checkpoints;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// One incarnation as its entity sees it. Times but the creation's are of this host's monotonic clock.
/// <code>
///   open --last close--> retained --due--> deleted        open --unlink--> unlinked --last close--> deleted
///    ^----- open ----------'  `--unlink--> deleted
/// </code>
/// </summary>
/// <param name="ClosedAt">From when on retention counts; null while the journal says open.</param>
/// <param name="Active">The host whose replica an application set active.</param>
public sealed record CheckpointLife(
    IncarnationId Id,
    CreationAttributes Attributes,
    long CreationTime,
    long RetentionDuration,
    long? ClosedAt,
    bool Unlinked,
    HostId? Active)
{
    /// <summary>Derived from sessions, never journaled. By session and handle, which name one open.</summary>
    public OpenerSet Openers { get; init; } = OpenerSet.Empty;

    /// <summary>The open that created it: a copy of it joins, whatever the name is by then.</summary>
    public RequestId? CreatedBy { get; init; }

    /// <summary>The latest departure of an opener in this run of the entity; not journaled.</summary>
    public long LastLeft { get; init; }

    /// <summary>When it is to be deleted; <see cref="AisTime.End"/> while it is open or kept for ever.</summary>
    public long RetentionEnd =>
        ClosedAt is not { } closed ? AisTime.End
        : Unlinked ? (closed == AisTime.End ? 0 : closed)
        : Saturating.Add(closed, RetentionDuration);

    /// <summary>It was imported, and no program has opened it since.</summary>
    public bool AwaitsFirstProgram => ClosedAt == AisTime.End && !Unlinked && Openers.Samples.All(opener => opener.IsVisitor);

    public bool HasOpenerOn(HostId host) => Openers.Samples.Any(opener => opener.Host == host);

    public bool HasRemoteOpenerOn(HostId host) =>
        Openers.Samples.Any(opener => opener.Host == host && opener.Flags.HasFlag(CheckpointProtocol.Opener.Remote));

    public CheckpointEvents.KeptIncarnation Keep() =>
        new(Id, Attributes, CreationTime, RetentionDuration, ClosedAt, Unlinked, Active, CreatedBy);

    public static CheckpointLife Of(CheckpointEvents.KeptIncarnation kept) =>
        new(kept.Incarnation, kept.Attributes, kept.CreationTime, kept.RetentionDuration, kept.ClosedAt, kept.Unlinked, kept.Active)
        {
            CreatedBy = kept.CreatedBy,
        };
}

/// <summary>What names one open: a session is random and never reuses a handle.</summary>
public readonly record struct OpenerKey(SessionId Session, ulong Handle)
{
    public static OpenerKey Of(CheckpointProtocol.Opener opener) => new(opener.Session, opener.Handle);
}
