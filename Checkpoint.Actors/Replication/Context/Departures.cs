namespace Checkpoint.Actors.Replication;

/// <summary>How often a host was evicted or has left as a slow one, which decides the length of its probation.</summary>
/// <param name="Reason">Of the last departure. It is empty once the probation has ended, so that a crash causes no other.</param>
public sealed record Departures(int Count, string Reason)
{
    public static readonly Departures None = new(0, "");

    /// <summary>So long in a view clears the count.</summary>
    public static readonly TimeSpan ClearedAfter = TimeSpan.FromMinutes(30);

    /// <summary>The longest probation, as a multiple of the setting.</summary>
    internal const int FactorMax = 16;

    /// <summary>A single eviction may have been an accident.</summary>
    private const int FirstWithProbation = 2;

    /// <summary>The probation that is due, as a multiple of the setting.</summary>
    internal int Factor => Reason.Length == 0 ? 0 : Count switch
    {
        < FirstWithProbation => 0,
        FirstWithProbation => 1,
        FirstWithProbation + 1 => 4,
        _ => FactorMax,
    };

    public Departures AfterEviction() => new(Count + 1, "it was evicted repeatedly");

    public Departures AfterLeave(string reason) => new(Math.Max(Count + 1, FirstWithProbation), $"it left because {reason}");

    public Departures AfterProbation() => this with { Reason = "" };
}
