namespace Checkpoint.Actors.Views;

/// <summary>The result of the last probe of a seed.</summary>
/// <param name="Address">The address that the seed advertises, if known; otherwise the configured one.</param>
/// <param name="Why">For the operator: why the seed blocks this host.</param>
public sealed record SeedReport(string Address, SeedStatus Status, string Why = "")
{
    /// <summary>The number of consecutive probes with this result.</summary>
    public int Times { get; init; } = 1;

    /// <summary>A host at that address has used this host's journal before.</summary>
    public bool IsKnown { get; init; }

    /// <summary>It is in a view.</summary>
    public bool IsMember { get; init; }

    /// <summary>It has stopped serving because of a second cluster.</summary>
    public bool HasYielded { get; init; }

    /// <summary>Its cluster has more hosts than this host's. Between two single hosts, the older one wins.</summary>
    public bool Outranks { get; init; }
}

public enum SeedStatus
{
    /// <summary>Not probed yet, or the handshake succeeded and the answer is outstanding.</summary>
    Pending,

    /// <summary>Nothing listens there, or the address cannot be reached.</summary>
    Absent,

    /// <summary>The port accepts connections and does not answer.</summary>
    Silent,

    /// <summary>The port accepts connections and closes them without sending anything.</summary>
    Closes,

    /// <summary>The two hosts reject each other's secret or certificate.</summary>
    Refuses,

    /// <summary>It uses a different journal.</summary>
    Foreign,

    /// <summary>It has this host's journal, and a setting that must be equal differs.</summary>
    Differs,

    /// <summary>It has this host's journal, which has lost its view.</summary>
    Ahead,

    /// <summary>It has this host's journal.</summary>
    Same,
}
