using Akka.Configuration;
using Akka.Dispatch;

namespace Checkpoint.Actors.Dispatch;

/// <summary>
/// Runs an actor on the <see cref="InputThread"/> that wakes it, else on a thread of its own, so that it never waits for the pool. That one blocks until
/// there is something to do.
/// </summary>
public sealed class OwnThreadExecutor(Config config, IDispatcherPrerequisites prerequisites) : ExecutorServiceConfigurator(config, prerequisites)
{
    public override ExecutorService Produce(string id) => new Service(id);

    private sealed class Service : ExecutorService
    {
        private readonly object _gate = new();
        private readonly Queue<IRunnable> _turns = new();
        private readonly Thread _thread;
        private readonly Action<IRunnable> _enqueue;
        private bool _isShutDown;

        public Service(string id)
            : base(id)
        {
            _enqueue = Enqueue;
            _thread = new Thread(RunAll) { IsBackground = true, Name = id };
            _thread.Start();
        }

        public override void Execute(IRunnable run) => InputThread.Run(run, _enqueue);

        public override void Shutdown()
        {
            lock (_gate)
            {
                _isShutDown = true;
                Monitor.Pulse(_gate);
            }
        }

        private void Enqueue(IRunnable turn)
        {
            if (Thread.CurrentThread == _thread)
                InputThread.GiveAway(); // The actor has more to do: those that it has woken must not go first.
            lock (_gate)
            {
                _turns.Enqueue(turn);
                Monitor.Pulse(_gate);
            }
        }

        private void RunAll()
        {
            TimeSlice.Shorten();
            while (Next() is { } turn)
                InputThread.RunAsOne(turn);
        }

        private IRunnable? Next()
        {
            lock (_gate)
            {
                while (_turns.Count == 0 && !_isShutDown)
                    Monitor.Wait(_gate);
                return _turns.TryDequeue(out var next) ? next : null;
            }
        }
    }
}
