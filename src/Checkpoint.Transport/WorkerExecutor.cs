using Akka.Configuration;
using Akka.Dispatch;

namespace Checkpoint.Transport.Threads;

/// <summary>
/// An executor for Akka's dispatchers that does not use the thread pool. All dispatchers of the process that name it share its threads. It
/// keeps none while they are idle, where Akka's fork-join executor keeps several for each dispatcher.
/// </summary>
internal sealed class WorkerExecutor(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    private const string Name = "\"Checkpoint.Transport.Threads.WorkerExecutor, Checkpoint.Transport\"";

    /// <summary>
    /// HOCON that takes Akka's own actors, those of remoting and of the cluster among them, and <see cref="SocketTransport"/> off the
    /// thread pool.
    /// </summary>
    public const string Hocon = $"""
        akka.actor.internal-dispatcher.executor = {Name}
        akka.remote.default-remote-dispatcher.executor = {Name}
        akka.remote.backoff-remote-dispatcher.executor = {Name}
        akka.persistence.dispatchers.default-plugin-dispatcher.executor = {Name}
        akka.persistence.dispatchers.default-replay-dispatcher.executor = {Name}
        {SocketTransport.Section}.own-threads = on
        """;

    private static readonly WorkerThreads Threads = new("checkpoint actor", 32);

    /// <summary>Runs an actor's turn on the shared threads.</summary>
    public static void Queue(IRunnable turn) => Threads.Queue(turn.Run);

    /// <inheritdoc/>
    public override ExecutorService Produce(string id) => new Service(id);

    private sealed class Service(string id) : ExecutorService(id)
    {
        public override void Execute(IRunnable run) => Queue(run);

        public override void Shutdown()
        {
        }
    }
}
