using Akka.Actor;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Logging;

namespace Checkpoint.Host.Lifecycle;

/// <summary>What a host gets from whoever runs it: the program <c>checkpointd</c>, or an application that has one inside.</summary>
/// <param name="Orders">To leave, or to read the configuration again.</param>
/// <param name="Load">Reads the configuration again.</param>
/// <param name="OpenLog">May throw <see cref="IOException"/> and <see cref="UnauthorizedAccessException"/>.</param>
/// <param name="Ready">Is told when the host is ready, with the line that says so.</param>
/// <param name="Hangs">Has to end a host that hangs in its leave, and is told why.</param>
/// <param name="Variable">Where a service manager is looked for that wants to be told how the host is: the environment, or nothing.</param>
public sealed record HostOwner(
    HostOrders Orders,
    Func<HostConfiguration> Load,
    Func<HostOptions, IHostLog> OpenLog,
    Action<string> Ready,
    Action<string, ActorSystem> Hangs,
    Func<string, string?> Variable)
{
    /// <summary>An application's memory and threads are not the host's to spend on a mirror.</summary>
    internal bool SendsToMirror { get; init; }
}
