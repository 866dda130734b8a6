using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <content>How calls end, with or without an answer of a host.</content>
internal sealed partial class ConnectionState
{
    private void EndSession(string why, List<ConnectionEffect> effects)
    {
        foreach (var pending in _pending.Values)
            if (pending.Call is { Command: SessionProtocol.Close } close && _handles.Find(close.Handle) is { } closing)
            {
                closing.MayBeClosed = true;
                End(close, new SessionProtocol.Answer(0, AisStatus.Ok));
            }
            else if (pending.Call is { ChangesNothing: true, Generation: 0, IsAnswered: false } question)
                AskAgain(question);
            else if (pending.Call is { } call)
                Executed(call, Refusal(AisStatus.Timeout, why + Doubt));
        _pending.Clear();
        _toGiveBackAgain.Clear();

        // The session's end closes them, if the host has not. Attached again they would take the place of another program that comes back, and close that.
        foreach (var closed in _handles.All.Where(handle => handle.MayBeClosed).ToList())
            Forget(closed, AisStatus.BadHandle, "the handle was closed", effects);

        _toAskAgain.Sort((one, other) => one.RequestId.CompareTo(other.RequestId));
        var unsent = _toAskAgain.Concat(_ready).Where(call => !call.IsAnswered).ToList();
        _toAskAgain = [];
        _ready = new Queue<Call>();
        _handles.DetachAll();
        foreach (var call in unsent)
        {
            if (call.Generation != 0)
                End(call, Refusal(AisStatus.TryAgain, $"{why}, and the iteration with it: begin it again"));
            else if (call.Handle == 0)
                _ready.Enqueue(call);
            else if (_handles.Find(call.Handle) is not { } handle)
                End(call, Refusal(AisStatus.BadHandle, "the handle was closed"));
            else if (call.OnlyReleases && handle.Waiting.Count == 0)
                End(call, ReleaseDetached(handle, call, effects));
            else if (!call.ChangesNothing && call.RequestId != 0 && call.RequestId < handle.LastExecuted)
                End(call, Refusal(AisStatus.TryAgain, $"{why}, and a later call on the same handle was done already"));
            else
                handle.Waiting.Enqueue(call);
        }
    }

    /// <summary>There will be no other session: only what may have been done has an unknown fate, and nothing is worth another try.</summary>
    private void EndCalls(string why)
    {
        foreach (var call in _pending.Values.Select(pending => pending.Call).OfType<Call>())
            End(call, call.ChangesNothing ? Refusal(AisStatus.BadHandle, why) : Refusal(AisStatus.Timeout, why + Doubt));
        foreach (var call in _toAskAgain.Concat(_ready))
            End(call, Refusal(ClosedStatus, why));
    }

    /// <summary>The next session does it, in its place among the calls that were not sent yet.</summary>
    private void AskAgain(Call call)
    {
        call.SentIn = 0;
        _toAskAgain.Add(call);
    }

    private void Expire(Call call) => End(call, call.SentIn == 0
        ? Refusal(_refusal == AisStatus.Version ? _refusal : AisStatus.TryAgain, $"it was not sent before its deadline: {WhyNotSent(call)}")
        : Refusal(AisStatus.Timeout, "no answer before the deadline" + Doubt));

    private string WhyNotSent(Call call) =>
        _phase != Phase.Connected ? $"not connected, {_whyNotConnected}"
        : _handles.Find(call.Handle)?.Phase == HandlePhase.Detached ? "its checkpoint is being attached again"
        : _protocolDueAt is not null && call.Command is SessionProtocol.Open ? $"{HostName} has not yet told the protocol of its cluster"
        : _fence is not null ? "the hosts have not yet confirmed the end of its previous session"
        : $"{_pending.Count} requests are on their way, at most {OutstandingMax}";

    /// <summary>Remembers how far a handle's changes went, so that none of them is put behind one that was made after it. Reads have no order.</summary>
    private void Executed(Call call, SessionProtocol.Answer answer)
    {
        if (!call.ChangesNothing && answer.Status != AisStatus.TryAgain && _handles.Find(call.Handle) is { } handle)
            handle.LastExecuted = Math.Max(handle.LastExecuted, call.RequestId);
        End(call, answer);
    }

    private void End(Call call, SessionProtocol.Answer answer)
    {
        if (call.IsAnswered)
            return;
        _deadlines.Remove(call);
        _changesUnderWay -= call.IsRead ? 0 : 1;
        call.Answer(answer);
    }

    private static SessionProtocol.Answer Refusal(AisStatus status, string reason) => new(0, status, reason);
}
