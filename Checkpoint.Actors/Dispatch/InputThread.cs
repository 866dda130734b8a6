using Akka.Dispatch;
using Checkpoint.Transport.Links;

namespace Checkpoint.Actors.Dispatch;

/// <summary>
/// A thread that brings inputs: it reads a client's socket or a link, or beats the time. It runs the actors that it wakes itself, one after the other, so
/// that an input needs no other thread between the kernel and its effect. An actor that runs elsewhere at that moment finds the input in its mailbox: whoever
/// is inside takes what has gathered.
/// <code>
///   reader --Tell--> session runs --Tell--> (after it) agent runs: frames go out --Tell--> (after it) session runs: the answer goes out
/// </code>
/// What the actors send for the inputs that are at hand goes out together (<see cref="IOutlet"/>), when the thread is about to wait for the next.
/// What would keep the thread from its reading for long is run elsewhere: an actor's second turn, and all after <see cref="TurnsMax"/>.
/// </summary>
internal sealed class InputThread
{
    /// <summary>Turns for one input; an actor's turn ends after the throughput of its dispatcher.</summary>
    internal const int TurnsMax = 64;

    [ThreadStatic]
    private static InputThread? _current;

    [ThreadStatic]
    private static InputThread? _spare;

    private readonly List<IOutlet> _outlets = [];
    private readonly Queue<(IRunnable Turn, Action<IRunnable> Elsewhere)> _next = new();
    private IRunnable? _running;
    private int _turns;
    private BusyPoll? _poll;

    private InputThread()
    {
    }

    /// <summary>The calling thread is one from now on. It holds no lock when it tells an actor something.</summary>
    /// <param name="poll">With which it looks for inputs, if it does.</param>
    public static void Begin(BusyPoll? poll = null) => (_current ??= new InputThread())._poll = poll;

    /// <summary>
    /// The input at hand belongs to an open, a close or an unlink. What follows from it takes longer than a poll looks, and the entities' threads need the cores.
    /// </summary>
    public static void ExpectPause() => _current?._poll?.EndRow();

    /// <summary>Something waits in the outlet: it leaves when the calling thread has done what is at hand, or at once where no input thread calls.</summary>
    public static void Flush(IOutlet outlet)
    {
        if (_current is not { } thread)
            outlet.Flush();
        else if (!thread._outlets.Contains(outlet))
            thread._outlets.Add(outlet);
    }

    /// <summary>To be called by an input thread without a lock, whenever it is about to wait for anything, and at its end.</summary>
    public static void Pause()
    {
        if (_current is not { _outlets: { Count: > 0 } outlets })
            return;
        for (var index = outlets.Count - 1; index >= 0; index--) // An answer goes before the updates that it does not wait for.
            outlets[index].Flush();
        outlets.Clear();
    }

    /// <summary>Runs an actor's turn on the calling thread, now or after the turn that it is in; else <paramref name="elsewhere"/>.</summary>
    internal static void Run(IRunnable turn, Action<IRunnable> elsewhere)
    {
        if (_current is { } thread && thread.Takes(turn))
            thread.Take(turn, elsewhere);
        else
            elsewhere(turn);
    }

    /// <summary>
    /// A thread that was given a turn runs the actors that this wakes, too. Otherwise a session and the agent that have once left the reader's thread
    /// go on waking each other's threads for as long as the load lasts.
    /// </summary>
    internal static void RunAsOne(IRunnable turn)
    {
        _current = _spare ??= new InputThread();
        try
        {
            _current.Take(turn, static _ => throw new InvalidOperationException("The first turn is never left over."));
        }
        finally
        {
            Pause();
            _current = null;
        }
    }

    /// <summary>A thread that is no input thread becomes one for this one message.</summary>
    public static void Deliver(Akka.Actor.IActorRef actor, object message)
    {
        if (_current is null)
            RunAsOne(new ActionRunnable(() => actor.Tell(message, Akka.Actor.ActorRefs.NoSender)));
        else
            actor.Tell(message, Akka.Actor.ActorRefs.NoSender);
    }

    /// <summary>The turns that wait for the calling thread run elsewhere.</summary>
    internal static void GiveAway()
    {
        while (_current is { } thread && thread._next.TryDequeue(out var left))
            left.Elsewhere(left.Turn);
    }

    private bool Takes(IRunnable turn) => _running is null || (turn != _running && _turns < TurnsMax);

    private void Take(IRunnable turn, Action<IRunnable> elsewhere)
    {
        _turns++;
        _next.Enqueue((turn, elsewhere));
        if (_running is not null)
            return;
        try
        {
            while (_next.TryDequeue(out var next))
            {
                _running = next.Turn;
                _running.Run();
            }
        }
        finally
        {
            (_running, _turns) = (null, 0);
            GiveAway(); // A turn has thrown: what others were told is not lost with it.
        }
    }
}
