using Akka.Configuration;
using Akka.Dispatch;

namespace Checkpoint.Actors.Dispatch;

/// <summary>Runs the region and its entities on <see cref="EntityThreads"/>.</summary>
public sealed class EntityExecutor(Config config, IDispatcherPrerequisites prerequisites) : ExecutorServiceConfigurator(config, prerequisites)
{
    public override ExecutorService Produce(string id) => new EntityThreads(id);
}

/// <summary>Runs the entities' journal at the end of the chain that wakes it (<see cref="EntityThreads"/>), else on the thread pool.</summary>
public sealed class JournalExecutor(Config config, IDispatcherPrerequisites prerequisites) : ExecutorServiceConfigurator(config, prerequisites)
{
    public override ExecutorService Produce(string id) => new ChainOrPool(id, EntityThreads.TryRunLast);
}

/// <summary>
/// The default dispatcher's: the thread pool, but in the chain of an entity or the journal that wakes the actor (<see cref="EntityThreads"/>). Akka.Persistence
/// has two actors in the way of each entity, for its recovery and for its answers, whose dispatcher nobody can choose.
/// </summary>
public sealed class DefaultExecutor(Config config, IDispatcherPrerequisites prerequisites) : ExecutorServiceConfigurator(config, prerequisites)
{
    public override ExecutorService Produce(string id) => new ChainOrPool(id, EntityThreads.TryRunAsGuest);
}

internal sealed class ChainOrPool(string id, Func<IRunnable, bool> tryChain) : ExecutorService(id)
{
    public override void Execute(IRunnable run)
    {
        if (!tryChain(run))
            ThreadPool.UnsafeQueueUserWorkItem(run, preferLocal: true); // As Akka's own executor does it.
    }

    public override void Shutdown()
    {
    }
}
