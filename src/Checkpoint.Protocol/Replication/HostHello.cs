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

    /// <summary>The sender wants <see cref="Seed"/> in the answer. Older releases ignore that.</summary>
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
