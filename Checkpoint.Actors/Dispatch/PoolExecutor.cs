using Akka.Configuration;
using Akka.Dispatch;

namespace Checkpoint.Actors.Dispatch;

/// <summary>Runs actors on the <see cref="InputThread"/> that wakes them, else on <see cref="SpareThreads"/>.</summary>
public sealed class PoolExecutor(Config config, IDispatcherPrerequisites prerequisites) : ExecutorServiceConfigurator(config, prerequisites)
{
    public override ExecutorService Produce(string id) => new Service(id, SpareThreads.Of(Config, preferLocal: false));

    private sealed class Service(string id, Action<IRunnable> elsewhere) : ExecutorService(id)
    {
        private readonly Action<IRunnable> _elsewhere = turn => elsewhere(new ActionRunnable(() => InputThread.RunAsOne(turn)));

        public override void Execute(IRunnable run) => InputThread.Run(run, _elsewhere);

        public override void Shutdown()
        {
        }
    }
}
