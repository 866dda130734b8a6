using Akka.Configuration;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Host.Lifecycle;

/// <summary>Keeps an embedded host off the thread pool, which the application may block for longer than a lease lasts.</summary>
public static class EmbeddedHost
{
    /// <summary>Gives actors and connections threads of their own.</summary>
    public static readonly Config Threads = ConfigurationFactory.ParseString($"""
        {WorkerExecutor.Hocon}
        akka.actor.default-dispatcher.own-threads = on
        checkpoint-session-dispatcher.own-threads = on
        checkpoint-journal-dispatcher.own-threads = on
        """);

    /// <summary>Includes time in suspend, as the clock of <c>checkpointd</c> does.</summary>
    public static TimeProvider Clock { get; } = new WorkerTimers(BootClock.Instance);

    /// <summary>The same host, with actors and connections on threads of its own.</summary>
    public static HostConfiguration WithOwnThreads(HostConfiguration configuration) => configuration with { Akka = Threads.WithFallback(configuration.Akka) };
}
