using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>
/// Renews a leader's lease and notices its end. It blocks the thread that calls it, and uses no timer and no other thread but the link's: the leader's work
/// may have taken the whole thread pool.
/// </summary>
/// <param name="claim">The answer that made this program the leader.</param>
/// <param name="connectionChanged">Completes, with the reason, when the session that owns the section has ended.</param>
internal sealed class LeaderLease(CallDoor calls, SessionProtocol.FindOwner question, Claim claim, Task<string> connectionChanged)
{
    /// <summary>A tenth of the lease: several answers may be late before it is over.</summary>
    private static readonly TimeSpan RenewInterval = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan RenewTimeout = TimeSpan.FromMilliseconds(250);

    /// <summary>The kernel's timed waits do not count a suspend. A lease that ended during one is noticed so long after it at most.</summary>
    private static readonly TimeSpan WaitMax = RenewInterval / 2;

    private Claim _last = claim;
    private long _askedAt = claim.AskedAt;
    private Task<SessionProtocol.Answer>? _asked;
    private bool _isTaken;

    private TimeSpan Left => _last.Lease - calls.Clock.GetElapsedTime(_last.AskedAt);

    /// <summary>Before the work starts. The first answer may have waited for the thread pool until its lease was nearly over: then it asks again.</summary>
    /// <returns>Why this program is not the leader; null: it is.</returns>
    public string? Confirm()
    {
        if (Left <= _last.Lease / 2)
            Take(Ask().GetAwaiter().GetResult());
        return WhyLost();
    }

    /// <returns>Why the leadership was lost; null: the work has ended before.</returns>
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
            Task[] events = _asked is null ? [work, connectionChanged] : [work, connectionChanged, _asked];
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
        if (now.Standing == Standing.Own && now.Fencing == _last.Fencing)
            _last = now;
        else if (now.Standing != Standing.Unknown)
            _isTaken = true;
    }

    private string? WhyLost()
    {
        if (connectionChanged.IsCompleted)
            return $"the connection changed: {connectionChanged.Result}";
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
