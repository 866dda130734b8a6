namespace Checkpoint.Client.Connection;

/// <summary>
/// The right to read a link, which the link's own thread may lend to the thread pool. A thread of the pool reads an answer and then runs the
/// application's continuation itself, so no thread wakes another. Nobody reads meanwhile. The link's thread therefore takes the turn back from a continuation that stays away.
/// <code>
///   Own --Lend--> Free --a thread of the pool reads--> Taken --an answer, whose continuation runs--> Free
///    ^-------------'  for a whole look                   '--anything else--> Own
/// </code>
/// </summary>
/// <param name="read">Reads once, without blocking, and never throws. It returns a held call, or null to give the turn back.</param>
/// <param name="clock">For <see cref="Pause"/>.</param>
internal sealed class ReadingTurn(Func<Call?> read, TimeProvider clock) : IThreadPoolWorkItem
{
    /// <summary>How long nothing is lent after the turn had to be taken back. Answers wait for two looks at most, so they lose a sixteenth of the time at most.</summary>
    internal static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(32);

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(1);

    private readonly object _gate = new();
    private Holder _holder = Holder.Own;
    private long _reads;
    private long? _takenBackAt;
    private bool _isQueued;

    private enum Holder
    {
        Own,
        Free,
        Taken,
    }

    /// <summary>For the link's thread. It returns when that thread has the turn again.</summary>
    public void Lend()
    {
        lock (_gate)
        {
            if (_takenBackAt is { } at && clock.GetElapsedTime(at) < Pause)
                return;
            _holder = Holder.Free;
            Queue();
            while (_holder != Holder.Own)
            {
                var reads = _reads;
                Monitor.Wait(_gate, Look);
                if (_holder == Holder.Free && _reads == reads)
                    (_holder, _takenBackAt) = (Holder.Own, clock.GetTimestamp());
            }
        }
    }

    void IThreadPoolWorkItem.Execute()
    {
        for (var isFirst = true; Read(isFirst) is { } call; isFirst = false)
        {
            call.Release(continuesHere: true);
            if (ThreadPool.PendingWorkItemCount == 0)
                continue;
            lock (_gate)
                Queue(); // Behind those that wait: the pool may have no other thread.
            return;
        }
    }

    /// <param name="isFirst">This thread has just left the pool's queue.</param>
    private Call? Read(bool isFirst)
    {
        lock (_gate)
        {
            _isQueued &= !isFirst;
            if (_holder != Holder.Free)
                return null;
            _holder = Holder.Taken;
        }

        var call = read();
        lock (_gate)
        {
            _reads++;
            _holder = call is null ? Holder.Own : Holder.Free;
            if (call is null)
                Monitor.Pulse(_gate);
        }

        return call;
    }

    /// <summary>Under the lock.</summary>
    private void Queue()
    {
        if (!_isQueued)
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        _isQueued = true;
    }
}
