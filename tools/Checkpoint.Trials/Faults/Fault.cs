namespace Checkpoint.Trials.Faults;

/// <summary>Something that goes wrong once.</summary>
/// <param name="Text">What happens to whom.</param>
/// <param name="StrikeAsync">Ends when it has happened.</param>
/// <param name="MendAsync">Lets it last, and ends when it is over.</param>
public sealed record Fault(string Text, Func<CancellationToken, Task> StrikeAsync, Func<CancellationToken, Task> MendAsync)
{
    /// <summary>Whom it may cost the cluster: no other fault touches them meanwhile.</summary>
    public IReadOnlyList<TrialHost> Hosts { get; init; } = [];

    /// <summary>Others may leave out a host for it, and decide so when it is nearly over.</summary>
    public bool MaySilence { get; init; }

    /// <summary>By how much a host's clock is wrong meanwhile.</summary>
    public TimeSpan ClockShift { get; init; }
}
