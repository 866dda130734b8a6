namespace Checkpoint.Trials;

/// <summary>What one run of <see cref="CallTrial"/> does.</summary>
/// <param name="Names">Checkpoint names around each kill.</param>
public sealed record TrialOptions(int Kills, int Names, int Seed, TrialSite Site)
{
    /// <summary>Calls are issued at +0, +0.1 ... +3 s.</summary>
    public static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);
    public const int Steps = 31;

    /// <summary>For a .NET client whose host was killed to be served by another one: it notices after 1.5 s of silence, and a join may need the next view.</summary>
    public static readonly TimeSpan MovePatience = TimeSpan.FromSeconds(30);

    /// <summary>Names that a .NET client of the victim has open, around each kill.</summary>
    public const int MovedNames = 8;

    /// <summary>For each call. It is long, since the machine may be busy.</summary>
    public TimeSpan Budget { get; } = TimeSpan.FromSeconds(10);
}
