namespace Checkpoint.Trials;

/// <summary>Where one host of a trial is on the network.</summary>
/// <param name="Address">That the others reach it at.</param>
public sealed record TrialPlace(string Address, int Port)
{
    /// <summary>What starts the host's command there, as <c>ip netns exec NAME</c>.</summary>
    public IReadOnlyList<string> Launcher { get; init; } = [];

    /// <summary>More of <c>--set key=value</c>.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    /// <summary>At ports that are free at this moment.</summary>
    public static IReadOnlyList<TrialPlace> OnLoopback(int count) => [.. LoopbackPorts.Free(count).Select(port => new TrialPlace("127.0.0.1", port))];

    /// <summary>On loopback, each with one of these ports as its "http" or "redis" endpoint.</summary>
    public static IReadOnlyList<TrialPlace> WithEndpoints(string kind, IReadOnlyList<int> ports) =>
        [.. OnLoopback(ports.Count).Zip(ports, (place, port) => place with { Settings = [$"checkpoint.{kind}.endpoint={port}"] })];
}
