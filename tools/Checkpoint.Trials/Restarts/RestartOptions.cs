namespace Checkpoint.Trials.Restarts;

/// <summary>What one run of <see cref="RestartTrial"/> does.</summary>
/// <param name="Rounds">Restarts of each host.</param>
/// <param name="Programs">The directory of <c>writer</c> and <c>stops</c>, built.</param>
/// <param name="BusyLoops">Processes of normal priority that compute all the time.</param>
public sealed record RestartOptions(int Rounds, int Seed, string Programs, int BusyLoops, TrialSite Site)
{
    /// <summary>Load before a leave, and after the host is back: at least.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(0.5);
}
