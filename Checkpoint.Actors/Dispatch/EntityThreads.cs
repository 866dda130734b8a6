using Akka.Dispatch;

namespace Checkpoint.Actors.Dispatch;

/// <summary>
/// The threads on which a host's entities run. A command passes a dozen turns of region, entity, Akka.Persistence and journal, and waking another thread costs
/// more than any of them. So a thread runs what its turns wake by itself, one after the other: a chain. Only what comes from outside wakes a thread.
/// <code>
///   a link's reader --Tell--> region -> entity -> agent -> entity -> journal -> entity -> agent: the answer goes out
/// </code>
/// The journal may wait for the disk or for another host. So its turn comes last, when all that was to be sent has left, and no other turn waits behind it.
/// It is one actor, so one thread is always free for the entities that need no row.
/// </summary>
public sealed class EntityThreads : ExecutorService
{
    /// <summary>Turns of one chain. What is woken after them takes its place behind all that waits.</summary>
    internal const int ChainMax = 64;

    private const int Count = 2;

    [ThreadStatic]
    private static Chain? _chain;

    private readonly Lock _gate = new();
    private readonly Queue<Turn> _waiting = new();

    /// <summary>The thread that ran last is woken first: its memory is still in the processor's caches.</summary>
    private readonly Stack<WakeSignal> _idle = new();
    private bool _isShutDown;

    internal EntityThreads(string id)
        : base(id)
    {
        for (var i = 0; i < Count; i++)
            new Thread(RunAll) { IsBackground = true, Name = "entities" }.Start();
    }

    /// <summary>To be called in a turn, before anything that may wait or take long: what the calling thread would have run after it runs elsewhere.</summary>
    public static void StepAside()
    {
        InputThread.GiveAway();
        _chain?.GiveAway();
    }

    public override void Execute(IRunnable run)
    {
        var turn = new Turn(run, IsGuest: false);
        if (_chain?.TryAdd(turn) != true)
            Enqueue(turn);
    }

    public override void Shutdown()
    {
        lock (_gate)
        {
            _isShutDown = true;
            while (_idle.TryPop(out var idle))
                idle.Wake();
        }
    }

    /// <summary>The journal's turn.</summary>
    /// <returns>False: no entity thread calls, or its chain is full.</returns>
    internal static bool TryRunLast(IRunnable run) => _chain?.TryAddLast(new Turn(run, IsGuest: false)) == true;

    /// <summary>The turn of an actor of Akka's own that an entity or the journal wakes. What that one wakes in turn is not taken: it may be anything.</summary>
    /// <returns>False: somebody else wakes it, or the chain is full.</returns>
    internal static bool TryRunAsGuest(IRunnable run) => _chain is { TakesGuests: true } chain && chain.TryAdd(new Turn(run, IsGuest: true));

    private void Enqueue(Turn turn)
    {
        WakeSignal? idle;
        lock (_gate)
        {
            _waiting.Enqueue(turn);
            _idle.TryPop(out idle);
        }

        idle?.Wake();
    }

    private void RunAll()
    {
        InputThread.Begin();
        _chain = new Chain(this);
        var signal = new WakeSignal();
        while (Next(signal) is { } turn)
            _chain.RunFrom(turn);
    }

    private Turn? Next(WakeSignal signal)
    {
        while (true)
        {
            lock (_gate)
            {
                if (_waiting.TryDequeue(out var next))
                    return next;
                if (_isShutDown)
                    return null;
                _idle.Push(signal);
            }

            signal.Wait();
        }
    }

    private readonly record struct Turn(IRunnable Run, bool IsGuest);

    /// <summary>Of one thread. It runs each turn as an input, so the agent and the sessions that a turn wakes run right after it.</summary>
    private sealed class Chain(EntityThreads owner) : IRunnable
    {
        private readonly Queue<Turn> _next = new();
        private Turn? _last;
        private Turn _running;
        private int _turns;

        public bool TakesGuests { get; private set; }

        public bool TryAdd(Turn turn)
        {
            if (++_turns > ChainMax)
                return false;
            _next.Enqueue(turn);
            return true;
        }

        public bool TryAddLast(Turn turn)
        {
            if (_last is not null || ++_turns > ChainMax)
                return false;
            _last = turn;
            return true;
        }

        public void GiveAway()
        {
            while (_next.TryDequeue(out var turn))
                owner.Enqueue(turn);
        }

        public void RunFrom(Turn first)
        {
            _turns = 0;
            for (Turn? turn = first; turn is not null; turn = Take())
            {
                _running = turn.Value;
                InputThread.Run(this, static chain => chain.Run());
                InputThread.Pause();
            }

            _running = default;
        }

        public void Run()
        {
            TakesGuests = !_running.IsGuest;
            _running.Run.Run();
            TakesGuests = false;
        }

        public void Execute() => Run();

        private Turn? Take()
        {
            if (_next.TryDequeue(out var turn))
                return turn;
            (var last, _last) = (_last, null);
            return last;
        }
    }
}
