using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>
/// The clocks of the host that writes or reads a row, at that moment. In memory all times are of its monotonic clock. A row says when it was
/// written, by both clocks of its writer, and its times as distances from then: another host reads them as its own, whatever the wall clocks say.
/// </summary>
/// <param name="Self">This run of this host; null before the service has started on it.</param>
/// <param name="Now">Monotonic nanoseconds.</param>
/// <param name="Wall">Nanoseconds since 1970 UTC.</param>
public sealed record JournalTimes(HostId? Self, long Now, long Wall, HostClocks Hosts)
{
    /// <summary>In place of the time since the last close, for an imported checkpoint that nobody has opened yet.</summary>
    private const long NotYet = -1;

    internal void WriteStamp(WireWriter to)
    {
        to.I64(Wall);
        to.Bool(Self is not null);
        if (Self is null)
            return;
        to.Host(Self);
        to.I64(Now);
    }

    /// <summary>
    /// By the monotonic clock of the host that wrote it, when this one has heard that. Else the wall clocks are all that is left: as wrong as
    /// they differ.
    /// </summary>
    internal RowAge ReadStamp(ref WireReader from)
    {
        var byWall = new RowAge(Math.Max(0, Saturating.Subtract(Wall, from.I64())), IsCertain: false);
        if (!from.Bool())
            return byWall;
        var (host, at) = (from.Host(), from.I64());
        var offset = host == Self ? 0 : Hosts.OffsetOf(host);
        return offset is { } ahead ? new RowAge(Math.Max(0, Saturating.Subtract(Now, Saturating.Add(at, ahead))), IsCertain: true) : byWall;
    }

    internal void WriteClosed(WireWriter to, long time) =>
        to.I64(time == AisTime.End ? NotYet : Math.Max(0, Saturating.Subtract(Now, time)));

    internal long ReadClosed(ref WireReader from, RowAge age) => from.I64() switch
    {
        >= 0 and var ago => Saturating.Subtract(Saturating.Subtract(Now, age.Nanoseconds), ago),
        NotYet => AisTime.End,
        _ => throw new WireFormatException("a last close after the row that says so"),
    };

    /// <summary>Of versions 1 and 2, by the wall clock alone.</summary>
    internal long ReadClosedByWall(ref WireReader from) => Saturating.Subtract(Now, Math.Max(0, Saturating.Subtract(Wall, from.I64())));

    internal void WriteDeadline(WireWriter to, long deadline) => to.I64(Remaining.Of(deadline, Now));

    /// <summary>
    /// Rather too late than too early: until then no copy of the request is done a second time. So the row counts as just written where its age
    /// is not certain.
    /// </summary>
    internal long ReadDeadline(ref WireReader from, RowAge age) =>
        Remaining.From(from.I64(), age.IsCertain ? Saturating.Subtract(Now, age.Nanoseconds) : Now);

    /// <summary>Of version 2, where it was a time of the writer's wall clock: that says nothing here.</summary>
    internal long ReadDeadlineByWall(ref WireReader from)
    {
        from.I64();
        return Saturating.Add(Now, RequestOrigin.TimeMax);
    }

    /// <summary>How long ago a row was written.</summary>
    /// <param name="IsCertain">By monotonic clocks.</param>
    internal readonly record struct RowAge(long Nanoseconds, bool IsCertain);
}
