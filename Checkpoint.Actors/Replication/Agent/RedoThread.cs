using System.Collections.Concurrent;
using Akka.Actor;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Store;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Appends to the redo log on a thread of its own, because even a write without a sync can wait for the disk, and heartbeats must not.
/// The thread runs the agent with the result, so a busy host's next batch needs no further thread to wake.
/// </summary>
internal sealed class RedoThread : IDisposable
{
    private readonly BlockingCollection<RedoBatch> _batches = [];

    public RedoThread(RedoLog log, IActorRef agent)
    {
        var thread = new Thread(() =>
        {
            foreach (var batch in _batches.GetConsumingEnumerable())
                InputThread.Deliver(agent, new MachineInput.RedoAppended(TryAppend(log, batch)));
        })
        {
            IsBackground = true,
            Name = "checkpoint-redo",
        };
        thread.Start();
    }

    public void Append(RedoBatch batch) => _batches.Add(batch);

    public void Dispose() => _batches.CompleteAdding();

    /// <returns>Null on success.</returns>
    private static string? TryAppend(RedoLog log, RedoBatch batch)
    {
        try
        {
            log.Append(batch);
            return null;
        }
        catch (Exception e) // After any error the host keeps serving from memory, and reports it.
        {
            return e.Message.ReplaceLineEndings(" ");
        }
    }
}
