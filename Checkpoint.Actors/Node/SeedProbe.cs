using Akka.Actor;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Checkpoint.Transport;

namespace Checkpoint.Actors.Node;

/// <summary>Probes one seed: first whether the two hosts accept each other's connections, then whether they share a journal.</summary>
/// <param name="helloIn">This host's hello in a view.</param>
/// <param name="newest">The newest view that this host knows.</param>
/// <param name="ownAnswer">This host's own current answer.</param>
internal sealed class SeedProbe(
    ActorSystem system, ISeedJournal journal, Func<View?, HostHello> helloIn, Func<View?> newest, Func<SeedAnswer> ownAnswer,
    Action<string> warn)
{
    private const string Advice =
        "Give all hosts of a cluster the same checkpoint.journal, and the same checkpoint.secret-file or certificates of one authority (checkpoint.tls). "
        + "If that address is not a host of this cluster, take it out of the seeds";

    /// <summary>Needs no journal, so that a host that cannot join says so at once.</summary>
    public async Task<SeedReport> ProbeAsync(Address seed, CancellationToken stop)
    {
        var probe = await SocketTransport.Of(system)!.ProbeAsync(seed.Host!, seed.Port!.Value, SeedHellos.AnswerPatience, stop);
        var address = AddressOf(seed);
        return probe.Outcome switch
        {
            ProbeOutcome.Absent => new(address, SeedStatus.Absent, probe.Reason),
            ProbeOutcome.Silent => Silent(address),
            ProbeOutcome.Closed => new(address, SeedStatus.Closes, $"the seed {address} closes connections without answering. Is checkpoint.tls.enabled the same on both?"),
            ProbeOutcome.Refused => new(address, SeedStatus.Refuses, $"the seed {address} and this host refuse each other: {probe.Reason.TrimEnd('.')}. {Advice}"),
            _ => new(address, SeedStatus.Pending),
        };
    }

    /// <param name="probed">The result of <see cref="ProbeAsync"/>.</param>
    /// <param name="before">The last report of this seed.</param>
    /// <returns>Null: the seed is this host under another name.</returns>
    public async Task<SeedReport?> AskAsync(Address seed, SeedReport probed, SeedReport before, CancellationToken stop)
    {
        if (probed.Status == SeedStatus.Pending)
        {
            if (before.Status == SeedStatus.Foreign)
                await journal.WriteStartupRowAsync(stop); // A failover of the database may have lost the row.
            var own = helloIn(newest());
            if (await SeedHellos.AskAsync(system, seed, own with { AsksSeed = true }, stop) is { } theirs)
                return theirs.Sender == own.Sender ? null : Classify(theirs, await journal.ViewsAsync(stop));
            probed = Silent(AddressOf(seed));
        }

        return probed with { IsKnown = await journal.ReadStartupUidAsync(probed.Address, stop) is not null };
    }

    /// <param name="rows">Read after the seed has answered: it may have written the first view a moment ago.</param>
    private SeedReport Classify(HostHello theirs, IReadOnlyList<View> rows)
    {
        var mine = helloIn(rows.Count == 0 ? null : rows[^1]);
        var (answer, self) = (theirs.Seed, ownAnswer());
        var report = new SeedReport(theirs.Sender.Address, SeedStatus.Same)
        {
            IsMember = theirs.IsMember,
            HasYielded = answer?.HasYielded == true,
            Outranks = answer is null || answer.Outranks(self),
        };
        var other = $"{theirs.NodeName} at {theirs.Sender.Address}";
        if (answer is null ? HelloRules.MayDiffer(mine, theirs) : !answer.SharesJournal)
        {
            var why = HelloRules.MayDiffer(mine, theirs)
                ? HelloRules.Refusal(mine, theirs)
                : $"checkpoint.journal: this host's journal is not that of {other}, or is a copy of it: all hosts of a cluster share one journal";
            return report with { Status = SeedStatus.Foreign, Why = $"{why}. Set the same checkpoint.journal.file or connection-string on all of them" };
        }

        if (HelloRules.Refusal(mine with { Cluster = theirs.Cluster }, theirs) is { } difference)
            return report with { Status = SeedStatus.Differs, Why = difference };
        if (HelloRules.Warning(mine, theirs) is { } warning)
            warn(warning);
        return answer?.IsIn(rows) == false
            ? report with { Status = SeedStatus.Ahead, Why = $"the journal has lost view {answer.View} of {other}; 'checkpoint status' there says more" }
            : report;
    }

    private string AddressOf(Address seed) => HostIds.Of(SeedHellos.OwnNameOf(system, seed));

    private static SeedReport Silent(string address) =>
        new(address, SeedStatus.Silent, $"the seed {address} takes connections and does not answer, so it may serve a cluster of its own");
}
