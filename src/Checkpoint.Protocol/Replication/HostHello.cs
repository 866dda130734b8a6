using System.Collections.Immutable;

namespace Checkpoint.Protocol;

/// <summary>
/// What a starting host and another one tell each other before the first joins anything. Answered by the other's own.
/// </summary>
/// <param name="IsAnswer">An answer is not answered.</param>
/// <param name="Sender">Who says it.</param>
/// <param name="NodeName">What operators call it.</param>
/// <param name="Cluster">The identity of the cluster as the sender's journal of views has it; empty: its journal has none (yet).</param>
/// <param name="Limits">What hosts compare, key and value, as an operator writes them. Who does not know a key passes over it.</param>
public sealed record HostHello(bool IsAnswer, HostId Sender, string NodeName, Guid Cluster, ImmutableArray<HostLimit> Limits);

/// <param name="Key">The setting's.</param>
public sealed record HostLimit(string Key, string Value);
