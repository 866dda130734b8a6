using System.Collections.Concurrent;
using Akka.Actor;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Store;
using Checkpoint.Transport.Links;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Appends to the redo log on a thread of its own, because even a write without a sync can wait for the disk, and heartbeats must not.
/// As with a link, the batches of one round of inputs go out together. The thread then runs the agent with the result.
/// </summary>
internal sealed class RedoThread : IOutlet, IDisposable
{
    private readonly ConcurrentQueue<RedoBatch> _batches = new();
    private readonly ManualResetEventSlim _wakeUp = new(initialState: false, spinCount: 0);
    private volatile bool _isOver;

    /// <param name="busyPoll">The window of its <see cref="BusyPoll"/>.</param>
    public RedoThread(RedoLog log, IActorRef agent, TimeSpan busyPoll) =>
        new Thread(() => Run(log, agent, new BusyPoll(busyPoll))) { IsBackground = true, Name = "checkpoint-redo" }.Start();

    public void Append(RedoBatch batch)
    {
        _batches.Enqueue(batch);
        InputThread.Flush(this);
    }

    public void Flush() => _wakeUp.Set();

    public void Dispose()
    {
        _isOver = true;
        _wakeUp.Set();
    }

    /// <returns>Null on success.</returns>
    private static string? TryAppend(RedoLog log, List<RedoBatch> batches)
    {
        try
        {
            log.Append(batches);
            return null;
        }
        catch (Exception e) // After any error the host keeps serving from memory, and reports it.
        {
            return e.Message.ReplaceLineEndings(" ");
        }
    }

    private void Run(RedoLog log, IActorRef agent, BusyPoll poll)
    {
        TimeSlice.Shorten();
        List<RedoBatch> taken = [];
        var isWoken = () => _wakeUp.IsSet;
        while (!_isOver)
        {
            if (!poll.Finds(isWoken))
                _wakeUp.Wait();
            _wakeUp.Reset();
            while (_batches.TryDequeue(out var batch))
                taken.Add(batch);
            if (taken.Count > 0)
                InputThread.Deliver(agent, new MachineInput.RedoAppended(taken.Count, TryAppend(log, taken)));
            taken.Clear();
        }
    }
}
