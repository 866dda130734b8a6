using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>
/// Renews a leader's lease and detects its expiry. It blocks the calling thread, and uses no timer and no other thread than the link's,
/// because the leader's work may have exhausted the thread pool.
/// </summary>
/// <param name="claim">The answer that made this program the leader.</param>
/// <param name="ends">One completes, with the reason, when the client or the session that owns the section has ended.</param>
internal sealed class LeaderLease(CallDoor calls, SessionProtocol.FindOwner question, Claim claim, Task<string>[] ends)
{
    /// <summary>A tenth of the lease: several answers may be late before it is over.</summary>
    private static readonly TimeSpan RenewInterval = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan RenewTimeout = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// The kernel's timed waits exclude time in suspend. A lease that expired during a suspend is noticed at most this long after it.
    /// </summary>
    private static readonly TimeSpan WaitMax = RenewInterval / 2;

    private Claim _last = claim;
    private long _askedAt = claim.AskedAt;
    private Task<SessionProtocol.Answer>? _asked;
    private bool _isTaken;

    private TimeSpan Left => _last.Lease - calls.Clock.GetElapsedTime(_last.AskedAt);

    /// <summary>
    /// Call this before the work starts. If the first answer waited for the thread pool until its lease had nearly expired, this asks
    /// again.
    /// </summary>
    /// <returns>Why this program is not the leader; null: it is.</returns>
    public string? Confirm()
    {
        if (Left <= _last.Lease / 2)
            Take(Ask().GetAwaiter().GetResult());
        return WhyLost();
    }

    /// <returns>Why the leadership was lost; null if the work finished first.</returns>
    public string? KeepUntil(Task work)
    {
        while (!work.IsCompleted)
        {
            if (_asked is { IsCompleted: true })
                Take(_asked.Result);
            if (WhyLost() is { } why)
                return why;
            if (_asked is null && calls.Clock.GetElapsedTime(_askedAt) >= RenewInterval)
                _asked = Ask();
            Task[] events = _asked is null ? [work, .. ends] : [work, .. ends, _asked];
            Task.WaitAny(events, (int)Math.Clamp(Left.TotalMilliseconds, 1, WaitMax.TotalMilliseconds));
        }

        return null;
    }

    private Task<SessionProtocol.Answer> Ask()
    {
        _askedAt = calls.Clock.GetTimestamp();
        var call = calls.Make(question, RenewTimeout);
        var answered = call.ForBlockingCaller();
        calls.Connection.Submit(call);
        return answered;
    }

    private void Take(SessionProtocol.Answer answer)
    {
        _asked = null;
        CallTelemetry.Tell(nameof(SessionProtocol.FindOwner), answer.Status, calls.Clock.GetElapsedTime(_askedAt));
        var now = Claim.Of(answer, _askedAt);
        if (now.Ownership == Ownership.Own && now.Fencing == _last.Fencing)
            _last = now;
        else if (now.Ownership != Ownership.Unknown)
            _isTaken = true;
    }

    private string? WhyLost()
    {
        if (Array.Find(ends, end => end.IsCompleted) is { } ended)
            return $"the connection changed: {ended.Result}";
        if (_isTaken)
            return "its claim was deleted or replaced";
        if (Left > TimeSpan.Zero)
            return null;
        var ago = $"{calls.Clock.GetElapsedTime(_last.AskedAt).TotalSeconds:0.00} s ago";
        return _last.Lease > TimeSpan.Zero
            ? $"its host has not renewed the lease of {_last.Lease.TotalSeconds:0.00} s that it gave {ago}"
            : $"its host had no lease {ago}";
    }
}
