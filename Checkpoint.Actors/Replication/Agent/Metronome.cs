using System.Diagnostics;
using Checkpoint.Actors.Dispatch;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Beats once when it was asked to, from a thread of its own that blocks until then. Timers of the runtime fire on the thread pool, which on a busy host may
/// have no thread free for longer than the detection time; Akka's scheduler beats no faster than 10 ms.
/// </summary>
internal sealed class Metronome : IDisposable
{
    private readonly object _gate = new();
    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private TimeSpan? _dueAt;
    private bool _isOver;

    /// <param name="beat">Called on the metronome's thread; must not throw.</param>
    public Metronome(Action beat)
    {
        var thread = new Thread(() =>
        {
            InputThread.Begin();
            TimeSlice.Shorten();
            while (WaitForBeat())
            {
                beat();
                InputThread.Pause();
            }
        })
        {
            IsBackground = true,
            Name = "checkpoint-ticks",
        };
        thread.Start();
    }

    private TimeSpan Now => Stopwatch.GetElapsedTime(_startedAt);

    /// <summary>The next beat is due then, unless one is due sooner. Any thread may ask.</summary>
    public void BeatIn(TimeSpan time)
    {
        lock (_gate)
        {
            var dueAt = Now + time;
            if (_dueAt <= dueAt)
                return;
            _dueAt = dueAt;
            Monitor.Pulse(_gate);
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isOver = true;
            Monitor.Pulse(_gate);
        }
    }

    /// <returns>False when there are no more.</returns>
    private bool WaitForBeat()
    {
        lock (_gate)
        {
            while (!_isOver)
            {
                var left = _dueAt - Now;
                if (left <= TimeSpan.Zero)
                {
                    _dueAt = null;
                    return true;
                }

                Monitor.Wait(_gate, left is { } time ? (int)Math.Ceiling(time.TotalMilliseconds) : Timeout.Infinite);
            }

            return false;
        }
    }
}
