using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit.Xunit2;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Replication;

namespace Checkpoint.Tests.Actors.Dispatch;

/// <summary>Who runs an actor, and that nothing is lost, reordered or left lying whoever does.</summary>
/// <remarks><c>CHECKPOINT_INPUTS=10000000</c> makes <see cref="Hammer"/> bring that many.</remarks>
public sealed class InputThreadTests() : TestKit(ConfigurationFactory.ParseString("akka.loglevel = ERROR").WithFallback(CheckpointReference.Actors()))
{
    private const string Dispatcher = "checkpoint-agent-dispatcher";
    private const int Threads = 8;

    /// <summary>Of each thread, until all wait for the actor: an input that is left lying then has no later one to take it along.</summary>
    private const int Burst = 50;

    [Fact(DisplayName = "A turn that another one causes comes after it on the same thread; an actor's second turn, and what is too much for one input, run elsewhere")]
    public void Turns()
    {
        List<string> ran = [];
        OnInputThread(() =>
        {
            Turn outer = null!;
            outer = new Turn(() =>
            {
                for (var index = 1; index <= InputThread.TurnsMax; index++)
                {
                    var name = $"caused {index}";
                    InputThread.Run(new Turn(() => ran.Add(name)), _ => ran.Add($"{name} elsewhere"));
                }

                InputThread.Run(outer, _ => ran.Add("again elsewhere"));
                ran.Add("outer");
            });
            InputThread.Run(outer, _ => ran.Add("never"));
            InputThread.Run(new Turn(() => ran.Add("next input")), _ => ran.Add("never"));
        });

        string[] caused = [.. Enumerable.Range(1, InputThread.TurnsMax - 1).Select(index => $"caused {index}")];
        Assert.Equal([$"caused {InputThread.TurnsMax} elsewhere", "again elsewhere", "outer", .. caused, "next input"], ran);
    }

    [Fact(DisplayName = "A thread that is given a turn also runs what that turn causes, and nothing afterwards")]
    public void Given_a_turn()
    {
        List<string> ran = [];

        InputThread.RunAsOne(new Turn(() => InputThread.Run(new Turn(() => ran.Add("caused")), _ => ran.Add("caused elsewhere"))));
        InputThread.Run(new Turn(() => ran.Add("later")), _ => ran.Add("later elsewhere"));

        Assert.Equal(["caused", "later elsewhere"], ran);
    }

    [Fact(DisplayName = "A thread that brings no inputs runs nothing; when a turn throws, what it caused runs elsewhere")]
    public void Elsewhere()
    {
        List<string> ran = [];
        InputThread.Run(new Turn(() => ran.Add("here")), _ => ran.Add("elsewhere"));
        OnInputThread(() => Assert.Throws<InvalidOperationException>(() => InputThread.Run(
            new Turn(() =>
            {
                InputThread.Run(new Turn(() => ran.Add("here")), _ => ran.Add("saved"));
                throw new InvalidOperationException();
            }),
            _ => ran.Add("never"))));

        Assert.Equal(["elsewhere", "saved"], ran);
    }

    [Fact(DisplayName = "What an input thread sends leaves when it pauses, once for each outlet; from any other thread it leaves at once")]
    public void Outlets()
    {
        List<string> left = [];
        var (one, two) = (new Outlet(() => left.Add("one")), new Outlet(() => left.Add("two")));
        OnInputThread(() =>
        {
            InputThread.Flush(one);
            InputThread.Flush(two);
            InputThread.Flush(one);
            Assert.Empty(left);
            InputThread.Pause();
            InputThread.Pause();
        });
        Assert.Equal(["two", "one"], left);

        InputThread.Flush(one);
        Assert.Equal(["two", "one", "one"], left);
        InputThread.Pause();
    }

    [Fact(DisplayName = "Eight threads bring inputs: each is taken once, in its thread's order, one at a time and without a later one, whoever runs the actor")]
    [Trait("Category", "Long")]
    public async Task Hammer()
    {
        var bursts = int.Parse(Environment.GetEnvironmentVariable("CHECKPOINT_INPUTS") ?? "400000") / (Threads * Burst);
        var faults = new ConcurrentQueue<string>();
        using var taken = new SemaphoreSlim(0);
        var counter = Sys.ActorOf(Props.Create(() => new Counter(faults, taken)).WithDispatcher(Dispatcher).WithMailbox(ReplicaAgent.Mailbox));
        var isOver = false;
        using var brought = new Barrier(Threads, barrier =>
        {
            if (!taken.Wait(TimeSpan.FromSeconds(60)))
                faults.Enqueue($"an input of burst {barrier.CurrentPhaseNumber} was lost or left lying");
            isOver = !faults.IsEmpty; // Here, so that all threads end after the same burst.
        });

        await Task.WhenAll(Enumerable.Range(0, Threads).Select(source => Task.Factory.StartNew(() => Bring(source), TaskCreationOptions.LongRunning)));

        Assert.Empty(faults);
        Assert.Equal(bursts, brought.CurrentPhaseNumber);

        void Bring(int source)
        {
            if (source % 2 == 0)
                InputThread.Begin();
            for (var number = 1; number <= bursts * Burst; number++)
            {
                counter.Tell((source, number));
                if (number % Burst != 0)
                    continue;
                brought.SignalAndWait();
                if (isOver)
                    return;
            }
        }
    }

    private static void OnInputThread(Action work)
    {
        Exception? failure = null;
        var thread = new Thread(() =>
        {
            InputThread.Begin();
            failure = Record.Exception(work);
        });
        thread.Start();
        thread.Join();
        Assert.Null(failure);
    }

    private sealed class Counter : ReceiveActor
    {
        private readonly int[] _last = new int[Threads];
        private int _inside;
        private long _count;

        public Counter(ConcurrentQueue<string> faults, SemaphoreSlim taken) => Receive<(int Source, int Number)>(input =>
        {
            if (Interlocked.Increment(ref _inside) != 1)
                faults.Enqueue("two threads were inside");
            if (input.Number != ++_last[input.Source])
                faults.Enqueue($"{input} came after {_last[input.Source] - 1}");
            Interlocked.Decrement(ref _inside);
            if (++_count % (Threads * Burst) == 0)
                taken.Release();
        });
    }
}
