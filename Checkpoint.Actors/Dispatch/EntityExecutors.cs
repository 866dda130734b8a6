using Akka.Configuration;
using Akka.Dispatch;

namespace Checkpoint.Actors.Dispatch;

/// <summary>Runs the region and its entities on <see cref="EntityThreads"/>.</summary>
public sealed class EntityExecutor(Config config, IDispatcherPrerequisites prerequisites) : ExecutorServiceConfigurator(config, prerequisites)
{
    public override ExecutorService Produce(string id) => new EntityThreads(id);
}

/// <summary>Runs the entities' journal at the end of the chain that wakes it (<see cref="EntityThreads"/>), else on <see cref="SpareThreads"/>.</summary>
public sealed class JournalExecutor(Config config, IDispatcherPrerequisites prerequisites) : ExecutorServiceConfigurator(config, prerequisites)
{
    public override ExecutorService Produce(string id) => new ChainOrPool(id, EntityThreads.TryRunLast, SpareThreads.Of(Config, preferLocal: true));
}

/// <summary>
/// The default dispatcher's: <see cref="SpareThreads"/>, but in the chain of an entity or the journal that wakes the actor (<see cref="EntityThreads"/>). Akka.Persistence
/// has two actors in the way of each entity, for its recovery and for its answers, whose dispatcher nobody can choose.
/// </summary>
public sealed class DefaultExecutor(Config config, IDispatcherPrerequisites prerequisites) : ExecutorServiceConfigurator(config, prerequisites)
{
    public override ExecutorService Produce(string id) => new ChainOrPool(id, EntityThreads.TryRunAsGuest, SpareThreads.Of(Config, preferLocal: true));
}

internal sealed class ChainOrPool(string id, Func<IRunnable, bool> tryChain, Action<IRunnable> elsewhere) : ExecutorService(id)
{
    public override void Execute(IRunnable run)
    {
        if (!tryChain(run))
            elsewhere(run);
    }

    public override void Shutdown()
    {
    }
}
