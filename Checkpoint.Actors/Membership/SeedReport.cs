namespace Checkpoint.Actors.Views;

/// <summary>What a host last found at the address of one of its seeds.</summary>
/// <param name="Address">As the seed calls itself, where that is known; else as configured.</param>
/// <param name="Why">For the operator, where the seed is in the way.</param>
public sealed record SeedReport(string Address, SeedStanding Standing, string Why = "")
{
    /// <summary>How many times in a row it was found so.</summary>
    public int Times { get; init; } = 1;

    /// <summary>A host at that address has used this host's journal before.</summary>
    public bool IsKnown { get; init; }

    /// <summary>It is in a view.</summary>
    public bool IsMember { get; init; }

    /// <summary>It has stopped serving because of a second cluster.</summary>
    public bool HasYielded { get; init; }

    /// <summary>Its cluster has more hosts than this host's; of two single hosts it has run longer.</summary>
    public bool Outranks { get; init; }
}

public enum SeedStanding
{
    /// <summary>Not asked yet, or it has let this host in and the question is under way.</summary>
    Pending,

    /// <summary>Nothing listens there, or the address cannot be reached.</summary>
    Absent,

    /// <summary>Something takes connections there and does not answer.</summary>
    Silent,

    /// <summary>Something takes connections there and ends them without a word.</summary>
    Closes,

    /// <summary>The two do not accept each other's secret or certificate.</summary>
    Refuses,

    /// <summary>It is a host of a release that cannot form a cluster with this one, and that answers no hello.</summary>
    Older,

    /// <summary>It has another journal.</summary>
    Foreign,

    /// <summary>It has this host's journal, and a setting that must be equal differs.</summary>
    Differs,

    /// <summary>It has this host's journal, which has lost its view.</summary>
    Ahead,

    /// <summary>It has this host's journal.</summary>
    Same,
}
