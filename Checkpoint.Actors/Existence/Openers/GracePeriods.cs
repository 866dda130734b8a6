using Checkpoint.Actors.Checkpoints;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Existence;

/// <summary>How long an entity keeps the handles of a lost host, so that their programs can reattach them. Times are monotonic.</summary>
/// <param name="hold">Null where no client reattaches.</param>
/// <param name="hosts">Null where no host stops cleanly.</param>
/// <param name="relays">Null where there are no relays.</param>
internal sealed class GracePeriods(CheckpointEntityOptions options, ReattachHold? hold, StoppedHosts? hosts, StoppedHosts? relays)
{
    /// <summary>As <see cref="StoppedUntil"/>, for handles of which nobody knows the host.</summary>
    public long AnyStoppedUntil => Math.Max(hosts?.UntilAny() ?? long.MinValue, RelaysStoppedUntil);

    private long RelaysStoppedUntil => relays?.UntilAny() ?? long.MinValue;

    public long End(long since) => Math.Max(EndWithoutHold(since), hold?.Until ?? long.MinValue);

    public long EndWithoutHold(long since) => Saturating.Add(since, AisTime.FromTimeSpan(options.ReattachGrace));

    /// <summary>If the former handle of a program that has reattached does not show up by then, there was none.</summary>
    public long SurplusEnd(long since) => Saturating.Add(since, AisTime.FromTimeSpan(options.ReattachGrace + options.AgentPatience));

    /// <summary>A lost host may have kept its remote handles for a stopped relay, and only that host knew which.</summary>
    public long StoppedUntil(CheckpointState state, HostId host)
    {
        var until = hosts?.Until(host) ?? long.MinValue;
        var relaysUntil = RelaysStoppedUntil;
        return relaysUntil > until && state.Lives.Values.Any(life => life.HasRemoteOpenerOn(host)) ? relaysUntil : until;
    }

    /// <summary>The host or a relay has stopped cleanly, and the handles of that host still count.</summary>
    public bool IsStopped(CheckpointState state, HostId host, long now) => StoppedUntil(state, host) > now;
}
