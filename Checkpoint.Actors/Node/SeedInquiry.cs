using Akka.Actor;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Checkpoint.Transport;

namespace Checkpoint.Actors.Node;

/// <summary>Asks a seed that has failed the handshake, or answered no hello, whether it is a host of an older release.</summary>
/// <returns>Why this host cannot join it; null when it is not.</returns>
public delegate Task<string?> OlderHostCheck(Address seed, Knock knock, CancellationToken stop);

/// <summary>Finds out what is at one seed's address: first whether the two accept each other's connections, then whether they share a journal.</summary>
/// <param name="own">This host's hello. Without the cluster's identity.</param>
/// <param name="cluster">That identity, as far as it is known.</param>
/// <param name="standing">This host's own answer at this moment.</param>
internal sealed class SeedInquiry(
    ActorSystem system, ISeedJournal journal, HostHello own, OlderHostCheck older, Func<Guid> cluster, Func<SeedAnswer> standing, Action<string> warn)
{
    private const string Cure =
        "Give all hosts of a cluster the same checkpoint.journal, and the same checkpoint.secret-file or certificates of one authority (checkpoint.tls). "
        + "If that address is not a host of this cluster, take it out of the seeds";

    /// <summary>Needs no journal, so that a host that cannot join says so at once.</summary>
    public async Task<SeedReport> KnockAsync(Address seed, CancellationToken stop)
    {
        var knock = await SocketTransport.Of(system)!.KnockAsync(seed.Host!, seed.Port!.Value, SeedHellos.AnswerPatience, stop);
        var address = AddressOf(seed);
        if (knock.Outcome != KnockOutcome.Admitted && await older(seed, knock, stop) is { } refusal)
            return new(address, SeedStanding.Older, refusal);
        return knock.Outcome switch
        {
            KnockOutcome.Absent => new(address, SeedStanding.Absent, knock.Reason),
            KnockOutcome.Silent => Silent(address),
            KnockOutcome.Closed => new(address, SeedStanding.Closes, $"the seed {address} ends connections without a word. Is checkpoint.tls.enabled the same on both?"),
            KnockOutcome.Refused => new(address, SeedStanding.Refuses, $"the seed {address} and this host refuse each other: {knock.Reason.TrimEnd('.')}. {Cure}"),
            _ => new(address, SeedStanding.Pending),
        };
    }

    /// <param name="knocked">What came of <see cref="KnockAsync"/>.</param>
    /// <param name="before">The last report of this seed.</param>
    /// <returns>Null: the seed is this host under another name.</returns>
    public async Task<SeedReport?> AskAsync(Address seed, SeedReport knocked, SeedReport before, CancellationToken stop)
    {
        if (knocked.Standing == SeedStanding.Pending)
        {
            if (before.Standing == SeedStanding.Foreign)
                await journal.SignAsync(stop); // A failover of the database may have lost the row.
            if (await SeedHellos.AskAsync(system, seed, own with { Cluster = cluster(), Limits = own.Limits.Add(SeedAnswer.Asked) }, stop) is { } theirs)
                return theirs.Sender == own.Sender ? null : Judge(theirs, await journal.ViewsAsync(stop));
            if (await older(seed, new Knock(KnockOutcome.Admitted), stop) is { } refusal)
                return new(AddressOf(seed), SeedStanding.Older, refusal);
            knocked = Silent(AddressOf(seed));
        }

        return knocked with { IsKnown = await journal.SignerAsync(knocked.Address, stop) is not null };
    }

    /// <param name="rows">Read after the seed has answered: it may have written the first view a moment ago.</param>
    private SeedReport Judge(HostHello theirs, IReadOnlyList<View> rows)
    {
        var mine = own with { Cluster = rows.Count == 0 ? Guid.Empty : rows[^1].Cluster };
        var (answer, self) = (SeedAnswer.Of(theirs.Limits), standing());
        var report = new SeedReport(theirs.Sender.Address, SeedStanding.Same)
        {
            IsMember = theirs.Limits.Contains(HelloRules.IsMember),
            HasYielded = answer?.HasYielded == true,
            Outranks = answer is null || answer.Outranks(self),
        };
        var other = $"{theirs.NodeName} at {theirs.Sender.Address}";
        if (answer is null ? HelloRules.MayDiffer(mine, theirs) : !answer.SharesJournal)
        {
            var why = HelloRules.MayDiffer(mine, theirs)
                ? HelloRules.Refusal(mine, theirs)
                : $"checkpoint.journal: this host's journal is not that of {other}, or is a copy of it: all hosts of a cluster share one journal";
            return report with { Standing = SeedStanding.Foreign, Why = $"{why}. Set the same checkpoint.journal.file or connection-string on all of them" };
        }

        if (HelloRules.Refusal(mine with { Cluster = theirs.Cluster }, theirs) is { } difference)
            return report with { Standing = SeedStanding.Differs, Why = difference };
        if (HelloRules.Warning(mine, theirs) is { } warning)
            warn(warning);
        return answer?.IsIn(rows) == false
            ? report with { Standing = SeedStanding.Ahead, Why = $"the journal has lost view {answer.View} of {other}; 'checkpoint status' there says more" }
            : report;
    }

    private string AddressOf(Address seed) => HostIds.Of(SeedHellos.OwnNameOf(system, seed));

    private static SeedReport Silent(string address) =>
        new(address, SeedStanding.Silent, $"the seed {address} takes connections and does not answer, so it may serve a cluster of its own");
}
