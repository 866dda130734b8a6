using System.Collections.Immutable;
using System.Net;

namespace Checkpoint.Protocol;

/// <summary>
/// What a starting host and another one tell each other before the first joins anything. Answered by the other's own.
/// </summary>
/// <param name="IsAnswer">An answer is not answered.</param>
/// <param name="Sender">Who says it.</param>
/// <param name="NodeName">What operators call it.</param>
/// <param name="Cluster">The identity of the cluster as the sender's journal of views has it; empty: its journal has none (yet).</param>
/// <param name="Limits">What hosts compare, key and value, as an operator writes them. Who does not know a key passes over it.</param>
public sealed record HostHello(bool IsAnswer, HostId Sender, string NodeName, Guid Cluster, ImmutableArray<HostLimit> Limits)
{
    /// <summary>A view has taken the sender in.</summary>
    public bool IsMember { get; init; }

    /// <summary>The sender wants <see cref="Seed"/> in the answer.</summary>
    public bool AsksSeed { get; init; }

    /// <summary>Only in the answer to <see cref="AsksSeed"/>.</summary>
    public SeedAnswer? Seed { get; init; }

    /// <summary>Only in answers: the memory that the sender's content takes.</summary>
    public long? ContentBytes { get; init; }

    /// <summary>Only in answers: where the sender serves HTTP, if it does.</summary>
    public IPEndPoint? HttpEndpoint { get; init; }

    /// <summary>Only in answers: the address that the sender announces to Redis clients, if it serves them.</summary>
    public DnsEndPoint? RedisEndpoint { get; init; }
}

/// <param name="Key">The setting's.</param>
public sealed record HostLimit(string Key, string Value);

/// <summary>What a seed adds to its hello for a host that asks as a joining one.</summary>
/// <param name="SharesJournal">
/// The seed's journal has the startup row of the asking host. A copy of a journal has the same cluster id, but not that row.
/// </param>
/// <param name="View">The number of its view; 0 when it is in none.</param>
/// <param name="Proposer">The uid of that view's proposer.</param>
/// <param name="Hosts">How many hosts that view has.</param>
/// <param name="Started">When it started, in nanoseconds since 1970 UTC.</param>
public sealed record SeedAnswer(bool SharesJournal, long View, long Proposer, long Hosts, long Started, bool HasYielded)
{
    /// <summary>Compares only values that all hosts of a view share, so they all get the same result.</summary>
    public bool Outranks(SeedAnswer other) => Rank().CompareTo(other.Rank()) > 0;

    /// <summary>Whether the journal has the seed's view, or has pruned it.</summary>
    public bool IsIn(IReadOnlyList<View> rows) =>
        View == 0 || (rows.Count > 0 && View < rows[0].Number) || rows.Any(row => row.Number == View && row.Proposer.Uid == Proposer);

    private (long, long, long) Rank() => (Hosts, Hosts == 1 ? -Started : 0, Proposer);
}
