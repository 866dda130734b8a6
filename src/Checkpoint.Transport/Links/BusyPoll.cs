namespace Checkpoint.Transport.Links;

/// <summary>
/// Lets a thread look for its next input for a moment before it blocks. To wake a thread on a core that has gone to sleep costs more than a small write
/// does, and a synchronous write wakes five. Between two looks every other thread that is ready gets the core. For one thread at a time.
/// <code>
///   blocks at once --inputs come in a row--> polls --a pause, or polling has lost its share of the time--> blocks at once
/// </code>
/// </summary>
/// <param name="window">How long it looks at most; zero: never.</param>
/// <param name="clock">A real one: nothing else ends a window.</param>
/// <param name="giveWay">Lets the threads run that wait for this core.</param>
internal sealed class BusyPoll(TimeSpan window, TimeProvider clock, Action giveWay)
{
    /// <summary>Heartbeats and single calls bring fewer inputs in a row, so a host at rest never polls.</summary>
    internal const int InARow = 8;

    /// <summary>One part in so many of the time may be lost, to looking in vain and to threads that keep the core.</summary>
    internal const int LossShare = 16;

    /// <summary>The largest window that makes sense: a longer wait is a pause.</summary>
    public static readonly TimeSpan WindowMax = TimeSpan.FromMilliseconds(1);

    /// <summary>What may be lost at once. One loss counts for no more, since the whole machine may have stood still.</summary>
    internal static readonly TimeSpan LossMax = TimeSpan.FromMilliseconds(8);

    /// <summary>Who keeps the core for so long computes. The kernel would have interrupted it for a thread that had blocked.</summary>
    private static readonly TimeSpan Kept = TimeSpan.FromMilliseconds(1);

    private readonly long _began = clock.GetTimestamp();
    private TimeSpan _lastAt;
    private TimeSpan _paidAt = TimeSpan.MinValue;
    private int _inARow;

    /// <summary>With this machine's clock and scheduler.</summary>
    public BusyPoll(TimeSpan window)
        : this(window, TimeProvider.System, static () => Thread.Yield())
    {
    }

    /// <summary>It would poll now: inputs come in a row, and it has time left to lose.</summary>
    public bool IsOn => _inARow == InARow && Now >= _paidAt;

    private TimeSpan Now => clock.GetElapsedTime(_began);

    /// <summary>The last input is followed by a pause, however soon the next one comes: the row begins anew.</summary>
    public void EndRow() => _inARow = 0;

    /// <summary>To be called whenever the thread is about to block.</summary>
    /// <param name="look">Says whether there is input, and never waits.</param>
    /// <returns>True: <paramref name="look"/> has found some. False: the thread is to block.</returns>
    public bool Finds(Func<bool> look)
    {
        if (window == TimeSpan.Zero)
            return false;
        var now = Now;
        _inARow = now - _lastAt > WindowMax ? 0 : Math.Min(_inARow + 1, InARow);
        _lastAt = now;
        if (_inARow < InARow || now < _paidAt)
            return false;
        for (var end = now + window; !look();)
        {
            if (now >= end)
            {
                Lose(window, now);
                return false;
            }

            giveWay();
            (var before, now) = (now, Now);
            if (now - before >= Kept)
            {
                Lose(now - before, now);
                return false;
            }
        }

        return true;
    }

    /// <summary>A time without losses is saved up, for <see cref="LossMax"/> at most.</summary>
    private void Lose(TimeSpan lost, TimeSpan now)
    {
        var saved = now - (LossMax * LossShare);
        _paidAt = (_paidAt > saved ? _paidAt : saved) + ((lost < LossMax ? lost : LossMax) * LossShare);
    }
}
