using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <content>What is true between two steps.</content>
internal sealed partial class ConnectionState
{
    /// <summary>The tests call it after each step.</summary>
    /// <exception cref="InvalidOperationException">An invariant is broken.</exception>
    public void Verify()
    {
        var hasSession = Host is not null;
        Invariant.Require(hasSession || _pending.Count + _toAskAgain.Count + _toGiveBackAgain.Count == 0, "requests end with a session");
        Invariant.Require(hasSession || _handles.All.All(handle => handle.Phase == HandlePhase.Detached), "handles detach with a session");
        Invariant.Require(_pending.Count <= OutstandingMax, "a host gets no more requests than it allows");
        Invariant.Require(_phase != Phase.Leaving || _pending.Count > 0, "a leaving host is left with its last answer");
        Invariant.Require(!IsClosed || (Unanswered == 0 && !_handles.All.Any()), "a closed client has no call and no handle");
        _handles.Verify();
        VerifyCalls();
    }

    private void VerifyCalls()
    {
        var requests = _pending.Values.Select(request => request.Call).OfType<Call>();
        var sent = requests.Where(call => !call.IsAnswered).ToList();
        var ready = _ready.Where(call => !call.IsAnswered).ToList();
        var waiting = _handles.All.SelectMany(handle => handle.Waiting).Concat(_toAskAgain).Where(call => !call.IsAnswered).ToList();
        List<Call> all = [.. sent, .. ready, .. waiting];
        var isFenced = _fence is not null;
        var mayGo = _ready.TryPeek(out var first) && !first.IsAnswered && !IsHeldBack(first.Command);

        Invariant.Require(all.Count == Unanswered && all.Distinct().Count() == all.Count, "an unanswered call is in exactly one place");
        Invariant.Require(all.TrueForAll(_deadlines.Contains), "an unanswered call ends at its deadline");
        Invariant.Require(_changesUnderWay == all.Count(call => !call.IsRead), "no read passes an unanswered change");
        Invariant.Require(sent.TrueForAll(call => call.SentIn == Generation), "a call that was sent ends in TIMEOUT at its deadline");
        Invariant.Require(ready.Concat(waiting).All(call => call.SentIn == 0), "a call that may have been done is not sent again");
        Invariant.Require(all.TrueForAll(call => call.Generation == 0 || call.Generation == Generation), "iterations end with a session");
        Invariant.Require(ready.TrueForAll(call => _handles.Find(call.Handle)?.Phase != HandlePhase.Detached), "calls wait for a handle");
        Invariant.Require(!isFenced || !sent.Exists(call => SessionProtocol.IsUpdate(call.Command)), "no update passes the fence");
        Invariant.Require(_phase != Phase.Connected || _pending.Count == OutstandingMax || !mayGo, "a call that may be sent is sent");
    }

    private bool IsHeldBack(SessionProtocol.Command command) =>
        (_fence is not null && SessionProtocol.IsUpdate(command)) || (_protocolDueAt is not null && command is SessionProtocol.Open);
}
