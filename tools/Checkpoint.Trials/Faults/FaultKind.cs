namespace Checkpoint.Trials.Faults;

/// <summary>Faults of one kind are counted together.</summary>
/// <param name="Part">Of two faults of one part the second waits until the first is over.</param>
/// <param name="Takes">How many hosts it may cost the cluster at most, for a while or with their content.</param>
/// <param name="Make">Another fault of this kind, which strikes among these whole hosts.</param>
public sealed record FaultKind(string Name, FaultPart Part, int Takes, Func<IReadOnlyList<TrialHost>, Fault> Make);

/// <summary>What fails.</summary>
public enum FaultPart
{
    Hosts,
    Clock,
    Journal,
    Network,
    Programs,
}
