namespace Checkpoint.Actors.Replication;

/// <summary>The round trips of the recent requests to one host. Times are nanoseconds.</summary>
/// <param name="window">Older requests are forgotten.</param>
internal sealed class RoundTrips(long window)
{
    private readonly Queue<long> _unanswered = new();
    private readonly Queue<(long SentAt, long Time)> _answered = new();

    /// <summary>The shortest round trip, also of those before the window.</summary>
    public long Quickest { get; private set; } = long.MaxValue;

    /// <summary>When the newest request that has an answer was sent.</summary>
    public long AnsweredUpTo { get; private set; } = long.MinValue;

    public void OnSent(long sentAt)
    {
        _unanswered.Enqueue(sentAt);
        while (_unanswered.Peek() < sentAt - window)
            _unanswered.Dequeue();
        while (_answered.Count > 0 && _answered.Peek().SentAt < sentAt - window)
            _answered.Dequeue();
    }

    /// <summary>It also ends the round trips of earlier requests, whose answers were lost.</summary>
    public void OnAnswer(long sentAt, long now)
    {
        Quickest = Math.Min(Quickest, now - sentAt);
        AnsweredUpTo = Math.Max(AnsweredUpTo, sentAt);
        while (_unanswered.Count > 0 && _unanswered.Peek() <= sentAt)
        {
            var began = _unanswered.Dequeue();
            _answered.Enqueue((began, now - began));
        }
    }

    public void ForgetUnanswered() => _unanswered.Clear();

    /// <summary>An unanswered request counts with its age.</summary>
    public long Mean(long now)
    {
        var sum = 0L;
        foreach (var trip in _answered)
            sum += trip.Time;
        foreach (var sentAt in _unanswered)
            sum += now - sentAt;
        return sum / Math.Max(1, _answered.Count + _unanswered.Count);
    }
}
