using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Replication;
using Checkpoint.Redis;

namespace Checkpoint.Host.Metrics;

public enum MetricKind
{
    Gauge,
    Counter,

    /// <summary>Its samples are <c>_bucket</c> with label <c>le</c>, <c>_sum</c> and <c>_count</c>.</summary>
    Histogram,
}

/// <summary>One thing that is measured.</summary>
/// <param name="Name">By Prometheus' rules: the unit and, for counters, <c>_total</c> last.</param>
/// <param name="Unit">As UCUM has it: s, By; empty for a count.</param>
/// <param name="Of">Its samples. No label may hold anything that programs chose: no names of checkpoints, sections or programs.</param>
public sealed record Metric(string Name, MetricKind Kind, string Unit, string Help, Func<HostReading, IEnumerable<Sample>> Of);

/// <param name="Suffix">What follows the metric's name; empty but for histograms.</param>
public readonly record struct Sample(double Value, string Suffix, params KeyValuePair<string, object?>[] Labels);

/// <summary>All that the metrics of one moment are made of.</summary>
/// <param name="Agent">Null while the host has none, or when it is silent.</param>
/// <param name="Counters">Null while the service has not started.</param>
public sealed record HostReading(ReplicaAgentProtocol.AgentFigures? Agent, HostCounters? Counters)
{
    /// <summary>The host has no agent yet because the journal does not work.</summary>
    public bool AwaitsJournal { get; init; }

    /// <summary>Null: the host has no TLS, or has not started.</summary>
    public DateTimeOffset? CertificateExpires { get; init; }

    public RedisServer? Redis { get; init; }
}
