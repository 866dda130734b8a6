using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// Decides what a host does about its seeds. Pure. The journal decides who forms a cluster, so hosts with different journals would form one
/// cluster each. A host listens before it probes, so if two start at once, at least one finds the other. If they cannot reach each other at
/// startup they meet later, and then one stops serving.
/// </summary>
public static class SeedRules
{
    /// <summary>One result is not enough: a stopping host also aborts handshakes, and a database failover can lose a row.</summary>
    public const int ProbesToConfirm = 3;

    /// <summary>Gives the other host time to abort its own start, or to yield.</summary>
    private const int ProbesBeforeYield = 6;

    /// <summary>
    /// A seed that has used this journal most likely still does, and then forms no second cluster. Its start times out after a minute,
    /// which is sooner than this.
    /// </summary>
    private const int ProbesBeforeYieldToKnown = 90;

    /// <summary>Why a starting host must exit with a configuration error; null if it need not.</summary>
    public static string? Refusal(IReadOnlyCollection<SeedReport> seeds)
    {
        var sure = seeds.Where(seed => seed.Times >= ProbesToConfirm).ToList();
        if ((seeds.FirstOrDefault(seed => seed is { Status: SeedStatus.Differs, IsMember: true })
            ?? sure.Find(seed => seed is { Status: SeedStatus.Foreign, IsMember: true })) is { } decided)
            return decided.Why;

        // If the compatible hosts are the majority, they wait for the others to exit.
        var against = sure.FindAll(IsAgainst);
        var agreeing = 1 + seeds.Count(seed => seed.Status is SeedStatus.Same or SeedStatus.Ahead or SeedStatus.Pending);
        return against.Count >= agreeing && !seeds.Any(IsOwnCluster) ? against[0].Why : null;
    }

    /// <summary>The seed that a starting host must wait for before it may form a cluster; null if it may proceed.</summary>
    public static SeedReport? Awaited(IReadOnlyCollection<SeedReport> seeds) => seeds.Any(IsOwnCluster)
        ? null
        : seeds.FirstOrDefault(seed => IsAgainst(seed) || seed.Status == SeedStatus.Ahead
                || seed is { Status: SeedStatus.Silent or SeedStatus.Closes, IsKnown: false })
            ?? seeds.FirstOrDefault(seed => seed.Status == SeedStatus.Pending);

    /// <summary>The seed whose cluster forces this host, which is in a view, to stop serving; null if it may serve.</summary>
    /// <param name="before">The previous result.</param>
    public static SeedReport? Rival(IReadOnlyCollection<SeedReport> seeds, View view, SeedReport? before)
    {
        var inView = 1 + seeds.Count(seed => view.Hosts.Any(host => host.Address == seed.Address));
        var isMajority = 2 * inView > 1 + seeds.Count;
        return seeds.FirstOrDefault(seed =>
        {
            var hasYielded = seed.Address == before?.Address;
            return seed.Status switch
            {
                SeedStatus.Foreign when seed.IsMember && seed.Outranks => hasYielded || seed.Times >= ProbesToConfirm,
                SeedStatus.Foreign when seed.IsMember => !seed.HasYielded && (hasYielded || seed.Times >= ProbesBeforeYield),
                // It may not even be a host, so it must not stop a cluster that has a majority of the seeds.
                SeedStatus.Refuses => !isMajority
                    && (hasYielded || seed.Times >= (seed.IsKnown ? ProbesBeforeYieldToKnown : ProbesBeforeYield)),
                SeedStatus.Closes => !isMajority && !seed.IsKnown && (hasYielded || seed.Times >= ProbesBeforeYield),
                SeedStatus.Silent => hasYielded,
                _ => false,
            };
        });
    }

    private static bool IsAgainst(SeedReport seed) => seed.Status is SeedStatus.Refuses or SeedStatus.Foreign or SeedStatus.Differs;

    /// <summary>The seed is in a live view of this journal, so this host joins it and forms no new cluster.</summary>
    private static bool IsOwnCluster(SeedReport seed) => seed is { Status: SeedStatus.Same, IsMember: true };
}
