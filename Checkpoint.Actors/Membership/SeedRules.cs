using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// What a host does about its seeds; pure. The journal decides who forms a cluster, so hosts with different journals would each form one. A host listens before it
/// asks, so of two that start at once at least one finds the other. Two that could not reach each other at the start meet later, and then one stops serving.
/// </summary>
public static class SeedRules
{
    /// <summary>A host that stops ends handshakes too, and a database failover can lose a row: one finding is not enough.</summary>
    public const int TimesSure = 3;

    /// <summary>Time for the other side to refuse itself, or to yield.</summary>
    private const int TimesPatient = 6;

    /// <summary>A seed that has used this journal most likely still does, and then founds nothing. It gives up its start before this, after a minute.</summary>
    private const int TimesKnown = 90;

    /// <summary>Why a starting host must end with a bad configuration; null when it need not.</summary>
    public static string? Refusal(IReadOnlyCollection<SeedReport> seeds)
    {
        var sure = seeds.Where(seed => seed.Times >= TimesSure).ToList();
        if ((seeds.FirstOrDefault(seed => seed is { Standing: SeedStanding.Differs, IsMember: true })
            ?? sure.Find(seed => seed is { Standing: SeedStanding.Foreign, IsMember: true })) is { } decided)
            return decided.Why;

        // An older host that was forgotten in an upgrade must not keep this one out of a running cluster, so the other seeds answer first.
        if (seeds.FirstOrDefault(seed => seed.Standing == SeedStanding.Older) is { } older && !seeds.Any(seed => IsOwnCluster(seed) || MayStillAnswer(seed)))
            return older.Why;

        // Hosts that agree and are more wait for the others to refuse themselves.
        var against = sure.FindAll(IsAgainst);
        var agreeing = 1 + seeds.Count(seed => seed.Standing is SeedStanding.Same or SeedStanding.Ahead or SeedStanding.Pending);
        return against.Count >= agreeing && !seeds.Any(IsOwnCluster) ? against[0].Why : null;
    }

    /// <summary>The seed for which a starting host must wait before it may found a cluster; null when it may go on.</summary>
    public static SeedReport? Awaited(IReadOnlyCollection<SeedReport> seeds) => seeds.Any(IsOwnCluster)
        ? null
        : seeds.FirstOrDefault(seed => IsAgainst(seed) || seed.Standing is SeedStanding.Ahead or SeedStanding.Older
                || seed is { Standing: SeedStanding.Silent or SeedStanding.Closes, IsKnown: false })
            ?? seeds.FirstOrDefault(seed => seed.Standing == SeedStanding.Pending);

    /// <summary>The seed to which a host that is in a view gives way; null when it may serve.</summary>
    /// <param name="before">The seed to which it has given way so far.</param>
    public static SeedReport? Rival(IReadOnlyCollection<SeedReport> seeds, View view, SeedReport? before)
    {
        var inView = 1 + seeds.Count(seed => view.Hosts.Any(host => host.Address == seed.Address));
        var isMajority = 2 * inView > 1 + seeds.Count;
        return seeds.FirstOrDefault(seed =>
        {
            var hasYielded = seed.Address == before?.Address;
            return seed.Standing switch
            {
                SeedStanding.Foreign when seed.IsMember && seed.Outranks => hasYielded || seed.Times >= TimesSure,
                SeedStanding.Foreign when seed.IsMember => !seed.HasYielded && (hasYielded || seed.Times >= TimesPatient),
                // Nothing is known of it, not even whether it is a host. So it cannot stop a cluster that has most of the seeds.
                SeedStanding.Refuses => !isMajority && (hasYielded || seed.Times >= (seed.IsKnown ? TimesKnown : TimesPatient)),
                SeedStanding.Closes => !isMajority && !seed.IsKnown && (hasYielded || seed.Times >= TimesPatient),
                SeedStanding.Silent => hasYielded,
                _ => false,
            };
        });
    }

    private static bool IsAgainst(SeedReport seed) => seed.Standing is SeedStanding.Refuses or SeedStanding.Foreign or SeedStanding.Differs;

    private static bool MayStillAnswer(SeedReport seed) => seed is { Standing: SeedStanding.Pending } or { Standing: SeedStanding.Silent, Times: < TimesSure };

    /// <summary>The journal names a view that lives, so this host joins and founds nothing.</summary>
    private static bool IsOwnCluster(SeedReport seed) => seed is { Standing: SeedStanding.Same, IsMember: true };
}
