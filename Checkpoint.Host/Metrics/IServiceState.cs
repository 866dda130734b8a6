namespace Checkpoint.Host.Lifecycle;

/// <summary>What a service manager is told about a host or a relay.</summary>
public interface IServiceState
{
    /// <summary>Its start waits for other machines, which may take any time.</summary>
    bool WaitsForOthers { get; }

    /// <returns>One line; null if it is live.</returns>
    string? WhyNotLive();

    /// <returns>One line; null if it is ready.</returns>
    string? WhyNotReady();

    string Summary();
}
