namespace Checkpoint.Simulation;

/// <summary>One schedule from its seed.</summary>
public interface ISchedule
{
    SimWorld World { get; }

    /// <summary>Calls that were answered.</summary>
    int Calls { get; }

    int Faults { get; }

    int ViewChanges { get; }

    /// <exception cref="SimViolation">A property does not hold.</exception>
    void Run();
}
